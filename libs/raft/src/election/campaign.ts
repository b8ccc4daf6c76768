import type { ReplicaId, Term } from '../ids.js';
import { invariant } from '../invariant.js';
import { becomeLeader } from '../leadership/become-leader.js';
import type { PreVoteResponse, VoteResponse } from '../message.js';
import { adoptReportedTerm } from '../roles.js';
import type { RaftState } from '../state.js';
import type { Campaign } from '../state/campaign.js';
import { hasLiveLeader } from './votes.js';

/**
 * How many heartbeat intervals a candidate waits for the remaining voters after the first rejection. A voter that has
 * not responded by then may be down, like the leader.
 */
const heartbeatsAfterRejection = 2;

/** Starts a pre-vote, which checks whether this replica could win an election without changing any replica's term. */
export function startPreVote(raft: RaftState, why: string): void {
  invariant(
    raft.role !== 'leader' && raft.mayCampaign,
    () => `only a voter that is not the leader may campaign, not a ${raft.role}`,
  );
  if (raft.isVoter && raft.majority === 1) {
    startElection(raft, { why, leadershipTransfer: false });
    return;
  }
  raft.role = 'preCandidate';
  raft.leader = undefined;
  raft.election.leaderlessSince ??= raft.now;
  raft.campaign = newCampaign(raft, { kind: 'preVote', term: (raft.term + 1) as Term, why, leadershipTransfer: false });
  raft.trace({ kind: 'preVoteStarted', term: raft.campaign.term, why });
  requestPreVotes(raft, raft.campaign);
}

/**
 * Handles a tick on a replica that is not the leader. When a timeout expires, the replica resends its vote requests or
 * starts a pre-vote or election, so that a candidate without responses does not wait indefinitely.
 */
export function tickCampaign(raft: RaftState): void {
  const { campaign, election } = raft;
  if (campaign?.kind === 'vote' && raft.now >= campaign.resendAt) {
    if (raft.now >= campaign.waitUntil) giveUp(raft, campaign);
    requestVotes(raft, campaign);
  }
  if (raft.now < election.dueAt) return;
  if (campaign?.kind === 'vote' && !isOwnVoteDurable(raft)) {
    // No RequestVote is sent until the candidate's vote is on disk. Keep waiting, as a new election would stall too.
    election.restart(raft.now);
    return;
  }
  if (campaign === undefined) startPreVote(raft, 'no message from a leader arrived within the election timeout');
  else if (campaign.kind === 'vote') startPreVote(raft, `the election of term ${campaign.term} had no winner`);
  else if (hasPreVoteMajority(raft, campaign)) startElection(raft, campaign);
  else requestPreVotes(raft, campaign);
}

export function campaignDeadline(raft: RaftState): number {
  return Math.min(
    raft.election.dueAt,
    raft.campaign?.kind === 'vote' ? raft.campaign.resendAt : Number.POSITIVE_INFINITY,
  );
}

/**
 * Increments the term and votes for this replica (Raft §5.2). The RequestVote messages are sent only when the term and
 * vote are durable.
 */
export function startElection(
  raft: RaftState,
  reason: { readonly why: string; readonly leadershipTransfer: boolean },
): void {
  const term = (raft.term + 1) as Term;
  raft.setHardState({ term, votedFor: raft.id });
  raft.role = 'candidate';
  raft.leader = undefined;
  raft.election.leaderlessSince ??= raft.now;
  raft.election.restart(raft.now);
  if (reason.leadershipTransfer) raft.election.releaseLeader();
  raft.campaign = newCampaign(raft, {
    kind: 'vote',
    term,
    why: reason.why,
    leadershipTransfer: reason.leadershipTransfer,
  });
  raft.trace({ kind: 'electionStarted', term, why: reason.why });
  requestVotes(raft, raft.campaign);
}

/**
 * Adopts the newer term from a vote or pre-vote response. A leader may have appeared since the request was sent, so the
 * replica starts its next election early only if it has no live leader.
 */
function adoptNewerTerm(raft: RaftState, from: ReplicaId, term: Term): void {
  adoptReportedTerm(raft, from, term);
  if (!hasLiveLeader(raft)) raft.election.retrySoon(raft.now);
}

export function receivePreVote(raft: RaftState, from: ReplicaId, response: PreVoteResponse): void {
  const { campaign } = raft;
  if (response.term > raft.term) {
    adoptNewerTerm(raft, from, response.term);
    return;
  }
  if (campaign?.kind !== 'preVote' || !takeRequest(campaign, from, response.requestId)) {
    raft.drop(from, response, 'no pre-vote of this campaign is waiting for this response');
    return;
  }
  if (!response.granted) return;
  if (!raft.isFromVoter(from, response)) {
    raft.drop(from, response, 'its sender is not a voter, or has a different store than the configuration specifies');
    return;
  }
  campaign.granted.set(from, raft.now);
  if (!hasPreVoteMajority(raft, campaign)) return;
  if (raft.now < raft.election.deferUntil) raft.election.campaignAt = raft.election.deferUntil;
  else startElection(raft, campaign);
}

export function receiveVote(raft: RaftState, from: ReplicaId, response: VoteResponse): void {
  const { campaign } = raft;
  if (response.term > raft.term) {
    adoptNewerTerm(raft, from, response.term);
    return;
  }
  if (campaign?.kind !== 'vote' || !takeRequest(campaign, from, response.requestId)) {
    raft.drop(from, response, 'no election of this term is waiting for this response');
    return;
  }
  // Request ids restart with each process, so the id may belong to a request from before the last restart, for an
  // earlier term. Only the term identifies the election in which a vote was granted.
  if (response.granted && response.term !== campaign.term) {
    raft.drop(from, response, `the vote is for term ${response.term}, but this election is for term ${campaign.term}`);
    return;
  }
  if (response.granted && !raft.isFromVoter(from, response)) {
    raft.drop(from, response, 'its sender is not a voter, or has a different store than the configuration specifies');
    return;
  }
  if (response.granted) {
    campaign.granted.set(from, raft.now);
    concludeElection(raft);
    return;
  }
  if (campaign.rejectedBy.size === 0)
    campaign.waitUntil = raft.now + heartbeatsAfterRejection * raft.options.heartbeatIntervalMs;
  const couldStillWin = canStillWin(raft, campaign);
  campaign.rejectedBy.add(from);
  if (couldStillWin && !canStillWin(raft, campaign)) giveUp(raft, campaign);
}

function canStillWin(raft: RaftState, { rejectedBy }: Campaign): boolean {
  return raft.voterPeers.length + ownVotes(raft) - rejectedBy.size >= raft.majority;
}

/**
 * Schedules the next campaign without waiting for a full election timeout. Votes that arrive in the meantime still
 * count.
 */
function giveUp(raft: RaftState, campaign: Campaign): void {
  campaign.waitUntil = Number.POSITIVE_INFINITY;
  raft.election.retrySoon(raft.now);
}

function takeRequest(campaign: Campaign, from: ReplicaId, requestId: number): boolean {
  return campaign.requests.get(requestId) === from && campaign.requests.delete(requestId);
}

/**
 * Counts the votes, and makes the candidate the leader if it has a majority. Its own vote counts only once it is
 * durable. Otherwise, after a restart, the replica could vote for another candidate or, in a group of one, lead the
 * same term again and write different entries at the indexes of lost ones.
 */
export function concludeElection(raft: RaftState): void {
  const { campaign } = raft;
  if (campaign?.kind !== 'vote') return;
  const own = isOwnVoteDurable(raft) ? ownVotes(raft) : 0;
  if (campaign.granted.size + own < raft.majority) return;
  becomeLeader(raft, own === 1 ? [raft.id, ...campaign.granted.keys()] : [...campaign.granted.keys()]);
}

/**
 * A replica that is being removed may be a candidate, but only the votes of voters in the current configuration count.
 */
function ownVotes(raft: RaftState): number {
  return raft.isVoter ? 1 : 0;
}

function isOwnVoteDurable(raft: RaftState): boolean {
  return raft.durability.isDurable(raft.durability.hardStateSequence);
}

function requestPreVotes(raft: RaftState, campaign: Campaign): void {
  for (const peer of raft.voterPeers) {
    if (isFreshlyGranted(raft, campaign, peer)) continue;
    const requestId = raft.nextRequestId();
    campaign.requests.set(requestId, peer);
    raft.sendImmediately(peer, {
      kind: 'preVoteRequest',
      requestId,
      term: campaign.term,
      lastLogIndex: raft.log.lastIndex,
      lastLogTerm: raft.log.lastTerm,
    });
  }
  forgetOldest(campaign.requests, raft.voterPeers.length * roundsRemembered);
  raft.election.retrySoon(raft.now);
}

function requestVotes(raft: RaftState, campaign: Campaign): void {
  campaign.resendAt = raft.now + raft.options.heartbeatIntervalMs;
  if (!isOwnVoteDurable(raft) && campaign.requests.size > 0) return;
  for (const peer of raft.voterPeers) {
    if (campaign.granted.has(peer) || campaign.rejectedBy.has(peer)) continue;
    const requestId = raft.nextRequestId();
    campaign.requests.set(requestId, peer);
    raft.send(peer, {
      kind: 'voteRequest',
      requestId,
      term: campaign.term,
      lastLogIndex: raft.log.lastIndex,
      lastLogTerm: raft.log.lastTerm,
      leadershipTransfer: campaign.leadershipTransfer,
    });
  }
  forgetOldest(campaign.requests, raft.voterPeers.length * roundsRemembered);
}

/**
 * How many rounds of vote requests are remembered. Responses to earlier rounds must still count when the network is
 * slower than the retries, but remembering every request would leak memory.
 */
const roundsRemembered = 16;

function forgetOldest(requests: Map<number, ReplicaId>, max: number): void {
  for (const requestId of requests.keys()) {
    if (requests.size <= max) return;
    requests.delete(requestId);
  }
}

function hasPreVoteMajority(raft: RaftState, campaign: Campaign): boolean {
  let votes = ownVotes(raft);
  for (const peer of raft.voterPeers) if (isFreshlyGranted(raft, campaign, peer)) votes += 1;
  return votes >= raft.majority;
}

/** A granted pre-vote expires after the minimum election timeout, because the peer may have found a leader since. */
function isFreshlyGranted(raft: RaftState, campaign: Campaign, peer: ReplicaId): boolean {
  const grantedAt = campaign.granted.get(peer);
  return grantedAt !== undefined && raft.now - grantedAt < raft.options.electionTimeoutMinMs;
}

function newCampaign(raft: RaftState, about: Pick<Campaign, 'kind' | 'term' | 'why' | 'leadershipTransfer'>): Campaign {
  return {
    ...about,
    requests: new Map(),
    granted: new Map(),
    rejectedBy: new Set(),
    resendAt: raft.now,
    waitUntil: Number.POSITIVE_INFINITY,
  };
}
