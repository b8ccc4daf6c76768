import type { CacheKey } from './cache-key.js';
import { hasChanged, type KeyHistory } from './key-history.js';

/** Identifies a cached value without retaining it. The digest is computed only when a `set` needs it. */
export interface Fingerprint {
  digest?: string | undefined;
}

/** The result of a read that has missed or failed. The load uses a substitute, which equals no cached value. */
export const noValue: Fingerprint = Object.freeze({});

/** A load's read of another key. */
export interface Source {
  /** The tick of `RecentChanges` at which the read started. */
  readonly readAt: number;
  /** Undefined while the read is in flight. */
  readonly value: Fingerprint | undefined;
  /** If the load's own `set` has replaced a miss with `value`, the tick at which that miss started. */
  readonly missedAt?: number | undefined;
}

/** The keys that a load has read, directly or through other entries, by their invalidation targets. */
export type Sources = ReadonlyMap<CacheKey, Source>;

/**
 * Combines two reads of one key. If they returned different values, the result equals no value. The same applies to two
 * misses, because a `set` in the load shows what only one of them was replaced with. The other may be an absence.
 */
export function mergedSource(one: Source | undefined, other: Source): Source {
  if (one === undefined) return other;
  const readAt = Math.min(one.readAt, other.readAt);
  const { missedAt } = one;
  if (other.value === noValue && one.value !== undefined)
    return { readAt: Math.min(readAt, missedAt ?? Infinity), value: {} };
  const value = one.value ?? other.value;
  const isSame = other.value === undefined || other.value === value || hasDigest(other.value, value?.digest);
  return { readAt, value: isSame ? value : {}, missedAt };
}

export function hasDigest(value: Fingerprint | undefined, digest: string | undefined): boolean {
  return digest !== undefined && value?.digest === digest;
}

/**
 * Returns the time of the earliest read whose key has changed since, or `Infinity`. The load's result is new enough
 * only for callers that arrived before that time.
 */
export function outdatedFrom(history: KeyHistory, sources: Sources | undefined): number {
  let earliest = Infinity;
  for (const [key, { readAt, value }] of sources ?? [])
    if (readAt < earliest && hasChanged(history, key, readAt, value?.digest)) earliest = readAt;
  return earliest;
}
