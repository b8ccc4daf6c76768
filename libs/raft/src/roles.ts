import type { ReplicaId, Term } from './ids.js';
import { invariant } from './invariant.js';
import type { RaftState } from './state.js';

/**
 * Makes the replica a follower, because it has seen a newer term or a leader, or because it may no longer lead. Pending
 * reads and a pending leadership transfer fail here, because nothing would complete them afterwards.
 */
export function becomeFollower(
  raft: RaftState,
  to: { readonly term: Term; readonly leader: ReplicaId | undefined; readonly why: string },
): void {
  const wasPassive = raft.role === 'follower' || raft.role === 'learner';
  if (to.term > raft.term) raft.setHardState({ term: to.term, votedFor: undefined });
  abandonLeadership(raft, to.why);
  raft.campaign = undefined;
  raft.role = raft.passiveRole;
  raft.leader = to.leader;
  if (to.leader === undefined) raft.election.lostLeader(raft.now);
  else raft.takeoverPatience.leaderIs(to.leader, raft.now);
  // A newer term alone does not restart the election timer. Otherwise, competing candidates could keep each other from
  // ever starting an election.
  if (!wasPassive) raft.election.restart(raft.now);
  raft.trace({ kind: 'becameFollower', term: raft.term, leader: to.leader, why: to.why });
}

export function adoptReportedTerm(raft: RaftState, from: ReplicaId, term: Term): void {
  becomeFollower(raft, { term, leader: undefined, why: `${from} reported the newer term ${term}` });
}

function abandonLeadership(raft: RaftState, why: string): void {
  const { leadership } = raft;
  if (leadership === undefined) return;
  raft.leadership = undefined;
  for (const id of leadership.reads.takeAll()) raft.out.resolveRead({ id, index: undefined, term: raft.term });
  if (leadership.transfer !== undefined) {
    raft.trace({ kind: 'transferAborted', term: raft.term, target: leadership.transfer.target, why });
  }
}

/**
 * Handles a request from the leader of the current term, or of a newer term, which then becomes the current term. A
 * candidate that receives such a request becomes a follower (Raft §5.2).
 */
export function followLeader(raft: RaftState, leader: ReplicaId, term: Term): void {
  const { election } = raft;
  invariant(
    raft.role !== 'leader' || term > raft.term,
    () => `a term must have only one leader: ${raft.id} leads term ${raft.term}, but ${leader} also claims to lead it`,
  );
  // The request was still in flight when the leader's process exited. The caller processes it, but it must not make
  // this replica wait a full election timeout for a dead leader.
  if (term === raft.term && election.isGone(raft.now, { peer: leader, term })) return;
  if (raft.role !== raft.passiveRole || raft.leader !== leader || term > raft.term) {
    becomeFollower(raft, { term, leader, why: 'a message arrived from a leader' });
  }
  election.recordLeaderContact(raft.now, leader);
}
