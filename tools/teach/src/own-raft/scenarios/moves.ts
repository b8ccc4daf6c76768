// Steps shared by the scenarios that test a student's Raft. They allow no-ops, batching and any nextIndex backtracking.
import type { AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply } from '../starter/raft-node.js';
import type { Group, Sent } from './group.js';
import { electionTimeoutMs } from './machine.js';

/** A node must start an election within two election timeouts. This limit is twice that, for tolerance. */
export const electionStartMsMax = 4 * electionTimeoutMs;
/** The round trips allowed for a catch-up, in addition to those that depend on the length of the log. */
const spareExchanges = 60;

/** Lets only this node's time pass, and returns whether it has started an election. */
export function timesOut(group: Group, id: string): boolean {
  const node = group.node(id);
  const term = node.currentTerm;
  group.takeAll(id);
  return group.tickUntil(id, electionStartMsMax, () => node.currentTerm > term);
}

export function campaign(group: Group, id: string): void {
  if (!timesOut(group, id)) group.blocked(`${id} does not start an election`);
}

export function voteRequest(group: Group, candidate: string, voter: string): Sent<RequestVote> {
  return group.take(candidate, voter, 'RequestVote') ?? group.blocked(`${candidate} sends no RequestVote to ${voter}`);
}

/** Delivers the candidate's RequestVote to `voter`, and returns the reply without delivering it. */
export function requestVote(group: Group, candidate: string, voter: string): Sent<RequestVoteReply> | undefined {
  return group.request(voteRequest(group, candidate, voter));
}

export function isGrant(reply: Sent<RequestVoteReply> | undefined): reply is Sent<RequestVoteReply> {
  return reply?.message.voteGranted === true;
}

/** Delivers a RequestVote, which `voter` must grant. Returns the reply without delivering it to the candidate. */
export function vote(group: Group, candidate: string, voter: string): Sent<RequestVoteReply> {
  const reply = requestVote(group, candidate, voter);
  return isGrant(reply) ? reply : group.blocked(`${voter} does not vote for ${candidate}`);
}

/** Makes node `id` the leader with the votes of `voters` only. It may need several elections to exceed their terms. */
export function elect(group: Group, id: string, ...voters: readonly string[]): void {
  const node = group.node(id);
  const highest = Math.max(node.currentTerm, ...voters.map((voter) => group.node(voter).currentTerm));
  while (node.currentTerm <= highest) campaign(group, id);
  for (const voter of voters) group.deliver(vote(group, id, voter));
  awaitLeadership(group, id);
}

/** Advances a node's clock until it is the leader, because a student's code may count votes only on a timer tick. */
export function awaitLeadership(group: Group, id: string): void {
  if (!group.tickUntil(id, 20, () => group.node(id).role === 'leader'))
    group.blocked(`${id} does not become the leader`);
}

export function appendRequest(group: Group, leader: string, follower: string): Sent<AppendEntries> {
  const sent = group.take(leader, follower, 'AppendEntries', electionTimeoutMs / 2);
  return sent ?? group.blocked(`${leader} sends no AppendEntries to ${follower}`);
}

/**
 * Builds the AppendEntries request with the leader's entries from index `after + 1` to `through`, as the leader would
 * send it with another `nextIndex`.
 */
export function requestFor(
  group: Group,
  template: Sent<AppendEntries>,
  after: number,
  through: number,
): Sent<AppendEntries> {
  const { log, commitIndex } = group.node(template.from);
  const entries = log.slice(after, through).map(({ term, command }) => ({ term, command }));
  const prevLogTerm = log[after - 1]?.term ?? 0;
  return group.variant(template, { prevLogIndex: after, prevLogTerm, entries, leaderCommit: commitIndex });
}

export function isSuccess(reply: Sent<AppendEntriesReply> | undefined): reply is Sent<AppendEntriesReply> {
  return reply?.message.success === true;
}

/** Exchanges messages until the follower confirms the leader's whole log. Returns that reply without delivering it. */
export function tryToCatchUp(group: Group, leader: string, follower: string): Sent<AppendEntriesReply> | undefined {
  // A leader may backtrack by one entry per rejection, and then send one entry per message.
  const exchangesMax = spareExchanges + 2 * group.node(leader).log.length;
  for (let exchange = 0; exchange < exchangesMax; exchange++) {
    const reply = group.request(appendRequest(group, leader, follower));
    if (isSuccess(reply) && reply.message.matchIndex >= group.node(leader).log.length) return reply;
    if (reply !== undefined) group.deliver(reply);
  }
  return undefined;
}

export function confirmation(group: Group, leader: string, follower: string): Sent<AppendEntriesReply> {
  return tryToCatchUp(group, leader, follower) ?? group.blocked(`${follower} does not catch up with ${leader}`);
}

export function replicate(group: Group, leader: string, ...followers: readonly string[]): void {
  for (const follower of followers) group.deliver(confirmation(group, leader, follower));
}

/** Whether leader `id` commits `index`. Advances its clock, because a student's code may commit only on a tick. */
export function commits(group: Group, id: string, index: number): boolean {
  return group.tickUntil(id, 30, () => group.node(id).commitIndex >= index);
}

export function hasLogOf(group: Group, id: string, leader: string): boolean {
  const [own, wanted] = [group.node(id).log, group.node(leader).log];
  return (
    own.length === wanted.length &&
    wanted.every(({ term, command }, at) => own[at]?.term === term && own[at].command === command)
  );
}
