import type { MemberReply, MemberStatus } from '../wire/calls/member-status.js';

export interface ElectionView {
  readonly voters: readonly { readonly id: string; readonly priority: number }[];
  /** The replies by member id. A member that has not replied yet has no entry. Replies from non-voters are ignored. */
  readonly replies: ReadonlyMap<string, MemberReply>;
  /** The lowest term whose leader the directory may accept. */
  readonly newestTerm: number;
  /**
   * Two heartbeat intervals of the group, in ms. A replica that has had contact with its leader within this time
   * considers the leader alive, so it would reject a request to start an election.
   */
  readonly leaderAliveMs: number;
  /** The longest round trip among the replies, in ms. On such links, a healthy leader's quorum contact is that old. */
  readonly roundTripMs?: number;
}

export type LeaderDecision =
  | {
      readonly kind: 'adopt';
      readonly leader: string;
      readonly term: number;
      /** The members that do not follow this leader yet. */ readonly unaware: readonly string[];
    }
  /** There is no leader. The directory should ask the candidates, in the given order, to start an election. */
  | {
      readonly kind: 'nominate';
      readonly candidates: readonly string[];
      readonly observedTerm: number;
      readonly reachable: readonly string[];
    }
  | { readonly kind: 'wait'; readonly why: string };

/**
 * Decides from the members' replies whether the directory adopts a leader, nominates a candidate or waits.
 *
 * A leader is adopted if it reports itself as the leader and a majority of *all* voters follows it in its term. If a
 * server stores the group's log, no majority is required.
 *
 * A candidate is nominated only if a majority is able to vote and has lost contact with the leader. Among the members
 * whose log is recent enough to win, the one with the highest priority is preferred. The votes still decide the
 * election. This function only determines which member should request them, and when.
 */
export function decideLeader(view: ElectionView): LeaderDecision {
  const statuses = view.voters
    .flatMap(({ id }) => statusIn(view.replies.get(id)))
    .filter(({ role }) => role !== 'stopped');
  // If a database stores the log, the database determines the leader, so one running member is enough.
  const isOnServer = statuses.some(({ sharesLog }) => sharesLog === true);
  const majority = isOnServer ? 1 : Math.floor(view.voters.length / 2) + 1;
  const newest = Math.max(view.newestTerm, 0, ...statuses.map(({ term }) => term));

  const claimant = statuses
    .filter(({ role, term }) => role === 'leader' && term >= view.newestTerm)
    .sort((left, right) => right.term - left.term)[0];
  if (claimant !== undefined) {
    const following = statuses.filter(({ term, leader }) => term === claimant.term && leader === claimant.id);
    const hasQuorumContact = claimant.leaderContactAgeMs < Math.max(view.leaderAliveMs, view.roundTripMs ?? 0);
    if (following.length >= majority && hasQuorumContact && claimant.inOffice) {
      const unaware = statuses.filter((status) => !following.includes(status)).map(({ id }) => id);
      return { kind: 'adopt', leader: claimant.id, term: claimant.term, unaware };
    }
    if (hasQuorumContact && following.length >= majority)
      return { kind: 'wait', why: `${claimant.id} leads in term ${claimant.term} but is not serving yet` };
    if (hasQuorumContact)
      return {
        kind: 'wait',
        why: `${claimant.id} leads in term ${claimant.term}, but only ${following.length} of the ${majority} required members follow it so far`,
      };
  }
  if (statuses.length < majority)
    return { kind: 'wait', why: `only ${statuses.length} of the ${majority} required members respond` };

  const leaderless = statuses.filter((status) => !hasLeaderContact(status, view.leaderAliveMs));
  if (leaderless.length < majority)
    return {
      kind: 'wait',
      why: `only ${leaderless.length} of the ${majority} required members have lost contact with the leader`,
    };
  if (isOnServer && leaderless.length < statuses.length)
    return { kind: 'wait', why: `${statuses.length - leaderless.length} members are still in contact with a leader` };
  if (statuses.every(({ obstacle }) => obstacle?.kind === 'logServer'))
    return { kind: 'wait', why: 'the log server is unreachable or does not accept writes' };
  const campaigning = statuses.find(({ role, term }) => role === 'candidate' && term === newest);
  if (campaigning !== undefined)
    return { kind: 'wait', why: `${campaigning.id} is campaigning in term ${campaigning.term}` };

  const priorities = new Map(view.voters.map(({ id, priority }) => [id, priority]));
  const candidates = leaderless
    .filter((candidate) => candidate.role !== 'learner')
    .filter((candidate) => leaderless.filter((voter) => compareLogs(voter, candidate) <= 0).length >= majority)
    .sort(
      (left, right) =>
        (priorities.get(right.id) ?? 0) - (priorities.get(left.id) ?? 0) ||
        compareLogs(right, left) ||
        (left.id < right.id ? -1 : 1),
    )
    .map(({ id }) => id);
  if (candidates.length === 0) return { kind: 'wait', why: 'no reachable member could win an election' };
  return { kind: 'nominate', candidates, observedTerm: newest, reachable: statuses.map(({ id }) => id) };
}

function statusIn(reply: MemberReply | undefined): readonly MemberStatus[] {
  return reply?.kind === 'status' ? [reply.status] : [];
}

/**
 * Whether the member has had recent contact with a leader. This is false for a leader that has lost contact with its
 * quorum, because that leader would vote for a successor.
 */
function hasLeaderContact({ leader, leaderContactAgeMs }: MemberStatus, leaderAliveMs: number): boolean {
  return leader !== undefined && leaderContactAgeMs < leaderAliveMs;
}

/** Compares how up to date two logs are (Raft §5.4.1). The later last term wins, and then the longer log. */
function compareLogs(left: MemberStatus, right: MemberStatus): number {
  return left.lastLogTerm - right.lastLogTerm || left.lastLogIndex - right.lastLogIndex;
}
