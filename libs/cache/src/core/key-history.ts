import { collectionOf, isGroup, wholeCollection, type CacheKey } from './cache-key.js';
import { baseTargetOf } from './key-spelling.js';
import { nextTick, type RecentChanges } from './recent-changes.js';

const keysMax = 20_000;

/**
 * Records when each key last changed, for the loads that build on its value. Unlike `RecentChanges`, whose ticks it
 * uses, it includes versioned invalidations.
 */
export interface KeyHistory {
  /** Changes before the first read affect no reader, so none are recorded until then. */
  hasReaders: boolean;
  /** Every key counts as changed at this tick. It rises when the cache is emptied or a change is forgotten. */
  everythingAt: number;
  readonly byTarget: Map<CacheKey, number>;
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

export function recordChange({ history, changes }: WithHistory, key: CacheKey): void {
  if (!history.hasReaders) return;
  const { byTarget } = history;
  const target = baseTargetOf(key);
  byTarget.delete(target);
  byTarget.set(target, nextTick(changes));
  if (byTarget.size <= keysMax) return;
  // Half of the changes are forgotten together, because finding the first key of a map is slow after many deletions.
  for (const [oldest, at] of byTarget) {
    if (byTarget.size <= keysMax / 2) break;
    byTarget.delete(oldest);
    history.everythingAt = Math.max(history.everythingAt, at);
  }
}

/** Whether the key or its collection has changed after the tick. */
export function hasChanged({ byTarget, everythingAt }: KeyHistory, key: CacheKey, readAt: number): boolean {
  const collectionAt = isGroup(key) ? undefined : byTarget.get(wholeCollection(collectionOf(key)));
  return Math.max(everythingAt, collectionAt ?? 0, byTarget.get(baseTargetOf(key)) ?? 0) > readAt;
}
