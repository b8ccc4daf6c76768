import { collectionOf, isGroup, wholeCollection, type CacheKey } from './cache-key.js';
import { baseTargetOf } from './key-spelling.js';
import { nextTick, type RecentChanges } from './recent-changes.js';

const keysMax = 20_000;

/** The latest invalidation or `set` of a key. Times are ticks of `RecentChanges`. */
interface LastChange {
  readonly at: number;
  /** The digest of the value, if the change was a `set`. */
  readonly digest: string | undefined;
  /** The time of the latest change that did not have this digest. */
  readonly otherAt: number;
  /** How many calls of `set` in a row have each had another value than the call before. */
  readonly differingSets: number;
}

/**
 * Records when each key last changed, for code that has read it: a load that builds on its value, or a caller that has
 * missed it and will call `set`. Unlike `RecentChanges`, it includes versioned invalidations and the values of `set`.
 */
export interface KeyHistory {
  /** Changes before the first read affect no reader, so none are recorded until then. */
  hasReaders: boolean;
  /** Every key counts as changed at this tick. It rises when the cache is emptied or a change is forgotten. */
  everythingAt: number;
  readonly byTarget: Map<CacheKey, LastChange>;
}

interface WithHistory {
  readonly history: KeyHistory;
  readonly changes: RecentChanges;
}

export function emptyHistory(): KeyHistory {
  return { hasReaders: false, everythingAt: 0, byTarget: new Map() };
}

/** Returns the time of a read that starts now. */
export function beginRead({ history, changes }: WithHistory): number {
  history.hasReaders = true;
  return nextTick(changes);
}

export function recordChange({ history, changes }: WithHistory, key: CacheKey, digest?: string): void {
  if (!history.hasReaders) return;
  const { byTarget } = history;
  const target = baseTargetOf(key);
  const last = byTarget.get(target);
  const differingSets = digest === undefined || digest === last?.digest ? 0 : (last?.differingSets ?? 0) + 1;
  byTarget.delete(target);
  byTarget.set(target, { at: nextTick(changes), digest, otherAt: differedAt(last, digest), differingSets });
  if (byTarget.size <= keysMax) return;
  // Half of the changes are forgotten together, because finding the first key of a map is slow after many deletions.
  for (const [oldest, { at }] of byTarget) {
    if (byTarget.size <= keysMax / 2) break;
    byTarget.delete(oldest);
    history.everythingAt = Math.max(history.everythingAt, at);
  }
}

/** Whether the key or its collection has changed after the tick. A `set` of the value with `digest` is no change. */
export function hasChanged(history: KeyHistory, key: CacheKey, readAt: number, digest?: string): boolean {
  const { byTarget, everythingAt } = history;
  const collection = isGroup(key) ? undefined : byTarget.get(wholeCollection(collectionOf(key)));
  return Math.max(everythingAt, collection?.at ?? 0, differedAt(byTarget.get(baseTargetOf(key)), digest)) > readAt;
}

export function differingSetsOf({ byTarget }: KeyHistory, key: CacheKey): number {
  return byTarget.get(baseTargetOf(key))?.differingSets ?? 0;
}

function differedAt(last: LastChange | undefined, digest: string | undefined): number {
  return digest !== undefined && digest === last?.digest ? last.otherAt : (last?.at ?? 0);
}
