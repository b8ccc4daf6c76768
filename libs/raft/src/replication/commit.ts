import type { LogIndex } from '../ids.js';
import type { RaftState } from '../state.js';
import type { Leadership } from '../state/leadership.js';
import { commitKnownTo } from './heartbeat.js';

/**
 * Advances the commit index (Raft §5.3, §5.4.2). An entry of the leader's own term is committed when a majority has it
 * on disk, and all earlier entries are committed with it. Figure 8 shows how an entry of an older term can be
 * overwritten even though a majority has it. The leader's disk counts like that of any other voter, so a commit does
 * not have to wait for it (dissertation §10.2.1).
 */
export function advanceCommit(raft: RaftState, leadership: Leadership): void {
  const index = leadership.quorumOf(raft.durability.durableIndex, (follower) => follower.matchIndex) as LogIndex;
  if (index > raft.commitIndex && raft.log.termAt(index) === raft.term) commit(raft, leadership, index);
  armCommitNotice(raft, leadership);
}

function commit(raft: RaftState, leadership: Leadership, index: LogIndex): void {
  for (let at = raft.commitIndex + 1; at <= index; at += 1) {
    leadership.uncommittedBytes -= raft.log.entryAt(at)?.data.byteLength ?? 0;
  }
  raft.commitThrough(index);
  if (leadership.committedInTerm) return;
  leadership.committedInTerm = true;
  raft.trace({ kind: 'committedInTerm', term: raft.term, index });
}

function armCommitNotice(raft: RaftState, leadership: Leadership): void {
  if (leadership.commitNoticeAt !== Number.POSITIVE_INFINITY) return;
  const hasLaggingFollower = leadership.followers.some((follower) => follower.commitSent < commitKnownTo(raft, follower));
  if (hasLaggingFollower) leadership.commitNoticeAt = raft.now + raft.options.commitNoticeDelayMs;
}
