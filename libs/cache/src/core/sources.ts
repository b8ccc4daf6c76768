import type { CacheKey } from './cache-key.js';
import { hasChanged, type KeyHistory } from './key-history.js';

/**
 * The keys that a load has read, directly or through other entries, by their invalidation targets. Each has the tick of
 * `RecentChanges` at which its first read started.
 */
export type Sources = ReadonlyMap<CacheKey, number>;

/**
 * Returns the time of the earliest read whose key has changed since, or `Infinity`. The load's result is new enough
 * only for callers that arrived before that time.
 */
export function outdatedFrom(history: KeyHistory, sources: Sources | undefined): number {
  let earliest = Infinity;
  for (const [key, readAt] of sources ?? [])
    if (readAt < earliest && hasChanged(history, key, readAt)) earliest = readAt;
  return earliest;
}
