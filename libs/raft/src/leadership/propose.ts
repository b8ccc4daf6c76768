import type { RejectionReason } from '../effect.js';
import type { Entry } from '../entry.js';
import type { LogIndex } from '../ids.js';
import type { Proposal } from '../input.js';
import type { RaftState } from '../state.js';

/**
 * Appends proposals to the leader's log (Raft §5.3). The same step sends the entries to the followers and to the
 * leader's own disk, in parallel.
 */
export function propose(raft: RaftState, proposals: readonly Proposal[]): void {
  const entries: Entry[] = [];
  for (const proposal of proposals) {
    const rejection = rejectionOf(raft, proposal);
    if (rejection !== undefined) {
      raft.out.reject({ id: proposal.id, reason: rejection, leader: raft.leader, term: raft.term });
      continue;
    }
    const index = (raft.log.lastIndex + entries.length + 1) as LogIndex;
    entries.push({ index, term: raft.term, kind: proposal.kind ?? 'command', data: proposal.data });
    if (raft.leadership !== undefined) raft.leadership.uncommittedBytes += proposal.data.byteLength;
    raft.out.accept({ id: proposal.id, index, term: raft.term });
  }
  if (entries.length > 0) raft.appendEntries(entries);
}

function rejectionOf(raft: RaftState, proposal: Proposal): RejectionReason | undefined {
  const { leadership } = raft;
  if (leadership === undefined) return 'notLeader';
  if (leadership.transfer !== undefined) return 'transferring';
  // A proposal that exceeds `maxUncommittedBytes` is accepted when no other data is uncommitted. Otherwise, it could
  // never be accepted.
  const bytes = leadership.uncommittedBytes;
  const fits = bytes === 0 || bytes + proposal.data.byteLength <= raft.options.maxUncommittedBytes;
  return fits ? undefined : 'backpressure';
}
