import type { ReplicaId } from '../ids.js';
import type { PreVoteRequest, VoteRequest } from '../message.js';
import { becomeFollower } from '../roles.js';
import type { RaftState } from '../state.js';

/**
 * Handles a PreVote request (dissertation §9.6). Granting it does not bind this replica or reset its state. In
 * particular, it must not reset the time of the last contact with the leader. Otherwise, a replica that keeps losing
 * pre-votes would make the others believe that a dead leader is alive.
 */
export function handlePreVote(raft: RaftState, from: ReplicaId, request: PreVoteRequest): void {
  const rejection = preVoteRejection(raft, request);
  if (rejection === undefined) raft.election.deferTo(raft.now, from);
  else if (isHoldingBackFor(raft, request)) campaignInsteadOf(raft, from);
  if (rejection !== undefined)
    raft.trace({ kind: 'voteRefused', term: request.term, candidate: from, why: `pre-vote: ${rejection}` });
  raft.sendImmediately(from, {
    kind: 'preVoteResponse',
    requestId: request.requestId,
    term: raft.term,
    granted: rejection === undefined,
  });
}

/**
 * Returns whether this replica is a leaderless voter whose log is more up to date than the candidate's. The candidate
 * cannot get this replica's vote, so this replica should start its own campaign instead of waiting for it.
 */
function isHoldingBackFor(raft: RaftState, request: PreVoteRequest): boolean {
  const isLeaderless = raft.role === 'follower' && raft.leader === undefined && !hasLiveLeader(raft);
  if (!raft.isVoter || raft.hasLostStore) return false;
  return isLeaderless && request.term > raft.term && !raft.log.isUpToDate(request);
}

/**
 * Stops waiting for a candidate that is ahead in priority order, because its log is behind. If this replica is still in
 * its `priorityWaitMs` after a start, the candidate has only missed the end of the log before the group stopped. It may
 * then take over as soon as it has caught up, without the usual wait of `priorityTakeoverStableMs`.
 */
function campaignInsteadOf({ election, takeoverPatience, now }: RaftState, candidate: ReplicaId): void {
  if (election.isInStartWait(now)) takeoverPatience.waive(candidate, now);
  election.endStartWait();
  election.waitNoLonger(now, candidate);
}

function preVoteRejection(raft: RaftState, request: PreVoteRequest): string | undefined {
  if (request.term <= raft.term) return `this replica is already in term ${raft.term}`;
  if (raft.hasLostStore) return storeLost;
  if (hasLiveLeader(raft)) return leaderContactReason(raft);
  return logRejection(raft, request);
}

/**
 * Handles a RequestVote request (Raft §5.2, §5.4.1; dissertation §4.2.3). The response is sent when the vote is
 * durable.
 *
 * This replica does not check whether it is a voter, because a candidate sends requests only to the voters in its own
 * configuration. This replica's log may not contain that configuration yet, and the new group might have no majority
 * without its vote.
 */
export function handleVote(raft: RaftState, from: ReplicaId, request: VoteRequest): void {
  // While a leader is live, ignore the candidate's newer term too, because adopting it would depose that leader.
  const sticks = !request.leadershipTransfer && hasLiveLeader(raft);
  if (request.leadershipTransfer && request.term > raft.term) raft.election.releaseLeader();
  if (request.term > raft.term && !sticks) {
    becomeFollower(raft, { term: request.term, leader: undefined, why: `${from} has started an election` });
  }
  const rejection = sticks ? leaderContactReason(raft) : voteRejection(raft, from, request);
  if (rejection === undefined) {
    // Abandon this replica's own pre-vote. It could otherwise succeed after this vote, and depose the newly elected
    // leader.
    if (raft.campaign !== undefined)
      becomeFollower(raft, { term: raft.term, leader: undefined, why: `it votes for ${from}` });
    raft.setHardState({ term: raft.term, votedFor: from });
    raft.election.restart(raft.now);
    raft.trace({ kind: 'voteGranted', term: raft.term, candidate: from });
  } else {
    raft.trace({ kind: 'voteRefused', term: request.term, candidate: from, why: rejection });
  }
  raft.send(from, {
    kind: 'voteResponse',
    requestId: request.requestId,
    term: raft.term,
    granted: rejection === undefined,
  });
}

function voteRejection(raft: RaftState, from: ReplicaId, request: VoteRequest): string | undefined {
  if (request.term < raft.term) return `this replica is already in term ${raft.term}`;
  if (raft.hasLostStore) return storeLost;
  if (raft.votedFor !== undefined && raft.votedFor !== from) return `this term's vote went to ${raft.votedFor}`;
  if (raft.votedFor === undefined && raft.leader !== undefined) return `this term's leader is ${raft.leader}`;
  return logRejection(raft, request);
}

/**
 * A replica that has lost its disk state does not vote until it has rejoined. It may already have voted in this term,
 * and its new log lacks entries that the lost one had. Candidates would not count the vote anyway, because their
 * configuration still lists the id of the lost log store.
 */
const storeLost =
  'this store has not rejoined the group yet, and does not know the votes and entries of the lost store';

/** The election restriction (Raft §5.4.1): a candidate that may lack a committed entry must not become the leader. */
function logRejection(raft: RaftState, request: PreVoteRequest | VoteRequest): string | undefined {
  if (raft.log.isUpToDate(request)) return undefined;
  return `its log ends at ${request.lastLogIndex} (term ${request.lastLogTerm}), this one at ${raft.log.lastIndex} (term ${raft.log.lastTerm})`;
}

/** Explains why this replica considers a leader alive. Used to reject vote requests and reports of a dead leader. */
export function leaderContactReason(raft: RaftState): string {
  return raft.leader === undefined
    ? 'a message arrived from the leader of an earlier term'
    : `a message arrived from leader ${raft.leader}`;
}

/**
 * Returns whether this replica has received a message from a leader within the minimum election timeout, or is a leader
 * that was in contact with a quorum within that time. While this is true, the replica does not help to elect another
 * leader.
 *
 * The leader's lease depends on this rule. The rule therefore also protects a leader whose term has ended, until that
 * leader is known to be gone. For example, with the replicas A, B and C:
 *
 * 1. A leads term 1. B responds to it, so A holds a lease.
 * 2. C, which is partitioned from A, starts an election in term 2 and loses. B learns of term 2 from a response.
 * 3. If the new term released B from the rule, B and C could elect B while A still relies on its lease.
 */
export function hasLiveLeader(raft: RaftState): boolean {
  const { electionTimeoutMinMs } = raft.options;
  if (raft.leadership !== undefined) return raft.now - raft.leadership.quorumContactAt(raft.now) < electionTimeoutMinMs;
  return raft.election.hadLeaderContactWithin(raft.now, electionTimeoutMinMs);
}
