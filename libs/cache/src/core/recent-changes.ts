import { isGroup, type CacheKey } from './cache-key.js';
import { targetOf } from './key-spelling.js';
import { keysCovering } from './stored-key.js';

/**
 * The maximum number of keys in each of the two maps of `RecentChanges`. When `newer` is full, it replaces `older`,
 * whose invalidations are forgotten. Every load that started before a forgotten invalidation counts as invalidated.
 */
const keysMax = 8192;

/**
 * Records when each key was last invalidated, for invalidations that carry no data version to compare. Requests and
 * invalidations take their times from one counter, `tick`. The cache can therefore check whether a key was invalidated
 * after the request that loads it arrived.
 */
export interface RecentChanges {
  tick: number;
  /** Every key counts as invalidated at this `tick`. It rises when the cache is emptied or `older` is discarded. */
  everythingAt: number;
  /** The `tick` of the latest invalidation of any group (entries that share a tag), or of the whole cache. */
  anyGroupAt: number;
  newer: Map<CacheKey, number>;
  older: Map<CacheKey, number>;
  /** The value of `tick` when the map `older` stopped receiving invalidations. */
  olderThrough: number;
}

export function noRecentChanges(): RecentChanges {
  return { tick: 0, everythingAt: 0, anyGroupAt: 0, newer: new Map(), older: new Map(), olderThrough: 0 };
}

export function nextTick(changes: RecentChanges): number {
  return ++changes.tick;
}

export function noteChange(changes: RecentChanges, key: CacheKey): void {
  if (changes.newer.size >= keysMax) {
    changes.everythingAt = Math.max(changes.everythingAt, changes.olderThrough);
    changes.older = changes.newer;
    changes.olderThrough = changes.tick;
    changes.newer = new Map();
  }
  changes.newer.set(targetOf(key), nextTick(changes));
  if (isGroup(key)) changes.anyGroupAt = changes.tick;
}

export function noteChangeOfEverything(changes: RecentChanges): void {
  changes.everythingAt = nextTick(changes);
  changes.anyGroupAt = changes.everythingAt;
}

/** Whether the key, its base key (for a variant) or its collection was invalidated after the tick `since`. */
export function keyChangedSince(changes: RecentChanges, since: number, key: CacheKey): boolean {
  if (changes.everythingAt > since) return true;
  return keysCovering(key).some((each) => changedAt(changes, each) > since);
}

export function groupChangedSince(changes: RecentChanges, since: number, groups: readonly CacheKey[]): boolean {
  if (changes.anyGroupAt <= since || groups.length === 0) return false;
  return changes.everythingAt > since || groups.some((group) => changedAt(changes, group) > since);
}

function changedAt({ newer, older }: RecentChanges, key: CacheKey): number {
  const target = targetOf(key);
  return newer.get(target) ?? older.get(target) ?? 0;
}
