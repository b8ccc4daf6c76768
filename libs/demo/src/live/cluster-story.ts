import type { CacheView, ClusterView, MemberView } from '@toystore/contracts';

export type Tone = 'plain' | 'good' | 'warn' | 'bad';

export interface ClusterEvent {
  readonly tone: Tone;
  readonly text: string;
}

/** A member is reported as unresponsive only after this many consecutive polls without a response. */
const missedViewsMin = 2;

/**
 * Derives the dashboard's events by comparing consecutive polls of the cluster's status. It misses a change that is
 * undone between two polls. Sales and cache hits are too frequent to report.
 */
export class ClusterStory {
  private before: ClusterView | undefined;
  /** The members that were reported as down: `gone` refuses connections, and `silent` does not respond in time. */
  private readonly lost = new Map<string, 'gone' | 'silent'>();
  /** The number of consecutive polls to which each member has not responded. */
  private readonly missed = new Map<string, number>();
  /** The members that have missed entries, and have not yet been reported as caught up. */
  private readonly behind = new Set<string>();
  /** The last log index that each member has reported with an open log. */
  private readonly logIndexes = new Map<string, number>();
  /** The catalog's last known epoch (leader term). Polls omit it while the frontend's cache is not subscribed. */
  private epoch: number | null = null;

  /** Compares the polled cluster status with the previous one, and returns the changes as events in display order. */
  next(view: ClusterView): readonly ClusterEvent[] {
    const before = this.before;
    this.before = view;
    const epochBefore = this.epoch;
    this.epoch = view.cache.epoch ?? epochBefore;
    return [
      ...(before === undefined ? [first(view)] : []),
      ...this.members(before?.replicas ?? view.replicas, view.replicas),
      ...this.members(before?.catalog ?? view.catalog, view.catalog),
      ...(before === undefined ? [] : leaderNews(before, view)),
      ...(before === undefined ? [] : cacheNews(before.cache, view.cache, epochBefore)),
    ];
  }

  private members(before: readonly MemberView[], now: readonly MemberView[]): ClusterEvent[] {
    const left = before.filter(({ id }) => now.every((member) => member.id !== id));
    for (const { id } of left) this.forget(id);
    return [
      ...left.map(({ id }): ClusterEvent => ({ tone: 'plain', text: `${id} is no longer a member.` })),
      ...now.flatMap((member) => {
        const earlier = before.find(({ id }) => id === member.id);
        return earlier === undefined
          ? [{ tone: 'plain' as const, text: `${member.id} has joined as a ${member.kind}.` }]
          : [
              ...this.responsiveEvents(member, now),
              ...this.catchUpEvents(member, now, before),
              ...states(earlier, member),
            ];
      }),
    ];
  }

  private forget(id: string): void {
    this.lost.delete(id);
    this.missed.delete(id);
    this.behind.delete(id);
    this.logIndexes.delete(id);
  }

  private responsiveEvents(now: MemberView, group: readonly MemberView[]): ClusterEvent[] {
    const { id, answer } = now;
    const missed = answer === 'silent' ? (this.missed.get(id) ?? 0) + 1 : 0;
    this.missed.set(id, missed);
    if (answer === 'status') return this.present(now, group);
    const reported = this.lost.get(id);
    // Skip repeats and short timeouts. A member already reported as dead is not reported again as unresponsive.
    if (reported === 'gone' || reported === answer || (answer === 'silent' && missed < missedViewsMin)) return [];
    this.lost.set(id, answer);
    return [
      answer === 'gone'
        ? { tone: 'bad', text: `${id} is down: it refuses connections.` }
        : { tone: 'bad', text: `${id} does not respond: it is paused, partitioned from this frontend, or failing.` },
    ];
  }

  private present(now: MemberView, group: readonly MemberView[]): ClusterEvent[] {
    const { id } = now;
    if (!this.lost.delete(id)) return [];
    const behind = entriesBehind(now, group);
    // A restarted member often receives what it missed before the next poll, so its earlier index decides.
    const others = group.filter((member) => member !== now);
    if (behind > 0 || (this.logIndexes.get(id) ?? 0) < commitIndexOf(others)) this.behind.add(id);
    return [{ tone: 'good', text: `${id} is back${behind > 0 ? `, ${entries(behind)} behind` : ''}.` }];
  }

  private catchUpEvents(now: MemberView, group: readonly MemberView[], before: readonly MemberView[]): ClusterEvent[] {
    const { id, lastLogIndex } = now;
    if (!isOpen(now) || lastLogIndex === null) return [];
    // Under load, a member is often a few entries behind. It has fallen behind if a whole poll later it still lacks them.
    const earlierIndex = this.logIndexes.get(id) ?? Infinity;
    if (Math.max(earlierIndex, lastLogIndex) < commitIndexOf(before)) this.behind.add(id);
    this.logIndexes.set(id, lastLogIndex);
    // Only a leader knows how many entries are committed.
    const isCaughtUp = entriesBehind(now, group) === 0 && group.some(({ role }) => role === 'leader');
    if (!isCaughtUp || !this.behind.delete(id)) return [];
    return [{ tone: 'good', text: `${id} has caught up to entry ${lastLogIndex}.` }];
  }
}

function commitIndexOf(group: readonly MemberView[]): number {
  return Math.max(0, ...group.map(({ commitIndex }) => commitIndex ?? 0));
}

/** Whether a member responds and has opened its log. Until then, its log indexes are meaningless. */
export function isOpen({ answer, role }: MemberView): boolean {
  return answer === 'status' && role !== 'stopped';
}

/** How many committed entries a member does not have yet, as far as any member of its group knows. */
export function entriesBehind(member: MemberView, group: readonly MemberView[]): number {
  if (!isOpen(member)) return 0;
  return Math.max(0, commitIndexOf(group) - (member.lastLogIndex ?? 0));
}

export function entries(count: number): string {
  return count === 1 ? '1 entry' : `${count} entries`;
}

function first({ frontend, leader }: ClusterView): ClusterEvent {
  return leader === null
    ? { tone: 'warn', text: `Watching through ${frontend}, which knows no leader.` }
    : { tone: 'plain', text: `Watching through ${frontend}. ${leader.id} leads in term ${leader.term}.` };
}

function states(before: MemberView, now: MemberView): ClusterEvent[] {
  if (now.answer !== 'status') return [];
  const news: ClusterEvent[] = [];
  if (now.kind !== before.kind) news.push({ tone: 'plain', text: `${now.id} is a ${now.kind} now.` });
  if (now.isDiskFull && !before.isDiskFull) news.push({ tone: 'bad', text: `The disk of ${now.id} is full.` });
  if (!now.isDiskFull && before.isDiskFull) news.push({ tone: 'good', text: `The disk of ${now.id} has space again.` });
  if (now.role === 'candidate' && before.role !== 'candidate')
    news.push({ tone: 'plain', text: `${now.id} starts an election in term ${now.term}.` });
  return news;
}

function leaderNews({ leader: before }: ClusterView, { frontend, leader: now }: ClusterView): ClusterEvent[] {
  if (now === null)
    return before === null ? [] : [{ tone: 'warn', text: `${frontend} knows no leader: its orders wait.` }];
  if (before !== null && before.id === now.id && before.term === now.term) return [];
  return [{ tone: 'good', text: `${now.id} leads in term ${now.term}.` }];
}

function cacheNews(before: CacheView, now: CacheView, epochBefore: number | null): ClusterEvent[] {
  const news: ClusterEvent[] = [];
  if (before.isLeaseInForce && !now.isLeaseInForce)
    news.push({ tone: 'warn', text: 'The cache has lost its lease: it serves nothing until the catalog renews it.' });
  if (now.epoch !== null && epochBefore !== null && now.epoch !== epochBefore)
    news.push({
      tone: 'plain',
      text: `The catalog restarted or failed over (epoch ${now.epoch}), so the cache was cleared.`,
    });
  if (!before.isLeaseInForce && now.isLeaseInForce) news.push({ tone: 'good', text: 'The cache has a lease again.' });
  return news;
}
