import { isGroup, isWholeCollection, type CacheKey } from '../core/cache-key.js';
import type { InvalidateOutcome } from '../core/coherent-cache.js';

/**
 * How an invalidation arrived:
 *
 * - `delete`, `group`, `collection`: in its own call, for a key, a group or a collection.
 * - `heartbeat`: in the response to a heartbeat.
 * - `manual`: without a version.
 */
export const invalidationSources = ['delete', 'group', 'collection', 'heartbeat', 'manual'] as const;
export type InvalidationSource = (typeof invalidationSources)[number];

export const invalidationOutcomes = [
  'dropped',
  'raised',
  'unchanged',
] as const satisfies InvalidateOutcome['applied'][];
export type InvalidationOutcome = (typeof invalidationOutcomes)[number];

export class InvalidationTally {
  /** The number of invalidations that came from the service that owns the data, which excludes manual ones. */
  ofTheOwner = 0;
  private readonly counts = new Map<string, number>();

  add(source: InvalidationSource, outcome: InvalidationOutcome): void {
    const name = `${source} ${outcome}`;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    if (source !== 'manual') this.ofTheOwner += 1;
  }

  of(source: InvalidationSource, outcome: InvalidationOutcome): number {
    return this.counts.get(`${source} ${outcome}`) ?? 0;
  }
}

/** Classifies a directly sent invalidation by what it targets: one key, a group of keys or a whole collection. */
export function sourceOf(key: CacheKey): InvalidationSource {
  if (isGroup(key)) return 'group';
  return isWholeCollection(key) ? 'collection' : 'delete';
}
