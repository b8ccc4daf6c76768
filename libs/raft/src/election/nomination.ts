import type { ReplicaId, Term } from '../ids.js';
import type { RaftState } from '../state.js';
import { abortTransfer } from '../leadership/transfer.js';
import { startPreVote } from './campaign.js';
import { leaderContactReason } from './votes.js';

/**
 * A hint from an external failure detector is accepted only after this many heartbeat intervals without a message from
 * the leader. Such a detector is slower than the heartbeats of a live leader.
 */
const missedHeartbeatsMin = 2;

/**
 * Handles an external hint that the leader is dead. The replica accepts the hint only if it has not received a recent
 * message from the leader either. An incorrect hint causes at most an election. Even that requires a quorum of replicas
 * to accept the hint, because the campaign that follows starts with a pre-vote.
 */
export function forgetLeader(raft: RaftState, observedTerm: Term): void {
  const rejection = hintRejection(raft, observedTerm);
  if (rejection === undefined) forget(raft);
  else raft.trace({ kind: 'nominationRefused', term: raft.term, why: rejection });
}

/**
 * Handles an external request to replace a dead leader: checks it as `forgetLeader` does, then starts a campaign. At
 * most one is accepted per election timeout, so that a flood of requests cannot cause a flood of campaigns.
 */
export function nominate(raft: RaftState, observedTerm: Term): void {
  const rejection = hintRejection(raft, observedTerm) ?? campaignBlocker(raft);
  if (rejection !== undefined) {
    raft.trace({ kind: 'nominationRefused', term: raft.term, why: rejection });
    return;
  }
  forget(raft);
  raft.election.nominatedAt = raft.now;
  // Reset the retry backoff, so that the rejections of earlier campaigns do not delay the retries of this one.
  raft.election.forgetRefusals();
  startPreVote(raft, `nominated after term ${observedTerm}`);
}

/** Handles the driver's hint that the process of `peer` has exited, because its port refuses connections. */
export function peerGone(raft: RaftState, peer: ReplicaId): void {
  if (raft.leadership !== undefined) {
    raft.leadership.followerOf(peer)?.processGone();
    if (raft.leadership.transfer?.target === peer) abortTransfer(raft, 'its process is gone');
    return;
  }
  if (raft.election.wasLastLeaderContact(peer)) raft.election.releaseLeader();
  const isLeaderElect = raft.leader === undefined && raft.votedFor === peer;
  if (raft.leader !== undefined && raft.leader !== peer) return;
  const isNew = raft.election.peerGone(raft.now, { peer, term: raft.term });
  // If the dead peer is not the leader but the candidate that this replica voted for, react only to the first report. A
  // campaign sends requests to that peer too, and each refused connection would otherwise restart the campaign.
  if (raft.leader !== peer && !(isLeaderElect && isNew)) return;
  forget(raft);
  raft.election.campaignByRank(raft.now, peer);
}

function hintRejection(raft: RaftState, observedTerm: Term): string | undefined {
  if (observedTerm < raft.term)
    return `the observation is from term ${observedTerm}, but this replica is in term ${raft.term}`;
  if (raft.role === 'leader') return 'this replica leads';
  const leaderAliveMs = missedHeartbeatsMin * raft.options.heartbeatIntervalMs;
  if (raft.election.hadLeaderContactWithin(raft.now, leaderAliveMs))
    return `${leaderContactReason(raft)} less than ${leaderAliveMs} ms ago`;
  return undefined;
}

function campaignBlocker(raft: RaftState): string | undefined {
  if (raft.role === 'candidate') return 'its election is already in progress';
  if (!raft.mayCampaign) return 'this replica is not a voter';
  if (raft.election.isInStartWait(raft.now)) return 'it is waiting for a replica with a higher priority to start';
  const waitMs = raft.election.nominatedAt + raft.options.electionTimeoutMinMs - raft.now;
  return waitMs > 0 ? `nominated less than ${raft.options.electionTimeoutMinMs} ms ago` : undefined;
}

function forget(raft: RaftState): void {
  raft.election.releaseLeader();
  if (raft.leader === undefined) return;
  raft.trace({ kind: 'leaderForgotten', term: raft.term, leader: raft.leader });
  raft.leader = undefined;
  raft.election.lostLeader(raft.now);
}
