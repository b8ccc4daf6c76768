import type { CacheView, ClusterView, ExplanationView, MemberView, Serving } from '@toystore/contracts';
import { entries, entriesBehind, isOpen } from './cluster-story.js';

export interface MemberBadge {
  readonly badge: string;
  readonly tone: 'leads' | 'follows' | 'campaigns' | 'dead';
}

const notOpen: MemberBadge = { badge: 'not open', tone: 'campaigns' };

const roles: Readonly<Record<string, MemberBadge>> = {
  leader: { badge: 'leader', tone: 'leads' },
  follower: { badge: 'follower', tone: 'follows' },
  learner: { badge: 'learner', tone: 'follows' },
  candidate: { badge: 'candidate', tone: 'campaigns' },
  preCandidate: { badge: 'pre-candidate', tone: 'campaigns' },
};

export function badgeOf({ answer, role }: MemberView): MemberBadge {
  if (answer === 'gone') return { badge: 'down', tone: 'dead' };
  if (answer === 'silent') return { badge: 'no response', tone: 'dead' };
  if (role === null || role === 'stopped') return notOpen;
  return roles[role] ?? { badge: role, tone: 'campaigns' };
}

const logServerMessage = 'the log server is unreachable or rejects writes';

/** Returns the details that are shown below a member's name. */
export function memberFacts(member: MemberView, group: readonly MemberView[]): readonly string[] {
  const { answer, priority, kind, term, leader, role, isDiskFull, isLogServerAway } = member;
  if (answer === 'gone') return ['Connection refused: stopped or partitioned.'];
  if (answer === 'silent') return ['No valid response: paused, partitioned or failing.'];
  const ofServer = isLogServerAway ? [logServerMessage] : [];
  if (!isOpen(member)) return ['Its log is not open.', ...ofServer];
  const behind = entriesBehind(member, group);
  return [
    `term ${term ?? '?'}`,
    `priority ${priority}`,
    ...(kind === 'voter' ? [] : [kind]),
    ...(role === 'leader' ? [] : [leader === null ? 'knows no leader' : `follows ${leader}`]),
    ...(behind > 0 ? [`${entries(behind)} behind`] : []),
    ...(isDiskFull ? ['its disk is full'] : []),
    ...ofServer,
  ];
}

export function logFacts({ lastLogIndex, commitIndex, appliedIndex }: MemberView): readonly string[] {
  return [
    ...(lastLogIndex === null ? [] : [`log ${lastLogIndex}`]),
    ...(commitIndex === null ? [] : [`committed ${commitIndex}`]),
    ...(appliedIndex === null ? [] : [`applied ${appliedIndex}`]),
  ];
}

export function leaderLine({ frontend, leader, replicas }: ClusterView): string {
  const responding = replicas.filter(({ answer }) => answer === 'status');
  if (responding.length > 0 && responding.every(({ isLogServerAway }) => isLogServerAway))
    return `Orders wait: ${logServerMessage}`;
  if (leader === null) return `${frontend} knows no leader: its orders wait`;
  if (replicas.some(({ id, answer }) => id === leader.id && answer === 'silent'))
    return `${leader.id} does not respond: orders may wait`;
  // The frontend's `leader` may be outdated, so report no leader if that replica itself reports another role.
  if (replicas.some(({ id, role }) => id === leader.id && role !== 'leader')) return 'No leader: orders wait';
  return `${leader.id} leads in term ${leader.term}`;
}

export function leaseLine({ isLeaseInForce, leaseRemainingMs }: CacheView): string {
  return isLeaseInForce
    ? `Lease expires in ${seconds(leaseRemainingMs)} unless renewed`
    : 'No lease: every request goes to the catalog';
}

/** Returns the text that explains to the user what it means that the cache has, or lacks, a valid lease. */
export function leaseExplanation({ isLeaseInForce, epoch }: CacheView): string {
  return isLeaseInForce
    ? `This cache holds a lease from the catalog (epoch ${epoch ?? '?'}). Until the lease expires, the catalog notifies this cache of every sale before the sale is acknowledged.`
    : 'This cache holds no lease from the catalog, so it may have missed an invalidation.';
}

const servingLabels: Readonly<Record<Serving, string>> = {
  hit: 'A request would be a hit.',
  'negative-hit': 'A request would get a cached “not found” response.',
  'stale-hit': 'A request would be a hit, and the toy would be reloaded.',
  join: 'A request would wait for the load that is in flight.',
  load: 'A request would be a miss.',
  pass: 'A request would bypass the cache and go to the catalog.',
};

export function servingLine({ wouldServe, because }: ExplanationView): string {
  return `${servingLabels[wouldServe]} ${because}`;
}

/** Formats an elapsed time in the largest suitable unit. */
export function ago(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms / 100) / 10} s`;
  if (ms < 90_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 90 * 60_000) return `${Math.round(ms / 60_000)} min`;
  return `${Math.round(ms / 3_600_000)} h`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
