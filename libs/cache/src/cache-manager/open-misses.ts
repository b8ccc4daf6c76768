import type { CacheKey } from '../core/cache-key.js';
import type { Read } from './reads-in-context.js';

/** Many misses are never followed by a `set`. Beyond this number, the older half is forgotten. */
const missesMax = 20_000;
const batchesMax = 100;

/** Misses that a `set` may still follow, in the order in which they happened. */
export class OpenMisses {
  private readonly all = new Set<Read>();
  private readonly byKey = new Map<CacheKey, Set<Read>>();
  /** For each batch of forgotten misses, the logical time of its first and the clock time of its last. */
  private forgotten: Pick<Read, 'readAt' | 'startedMs'>[] = [];

  [Symbol.iterator](): Iterator<Read> {
    return this.all.values();
  }

  add(miss: Read): void {
    this.all.add(miss);
    this.byKey.set(miss.key, (this.byKey.get(miss.key) ?? new Set<Read>()).add(miss));
    if (this.all.size <= missesMax) return;
    const older = [...this.all].slice(0, missesMax / 2);
    for (const each of older) this.delete(each);
    const batch = {
      readAt: Math.min(...older.map(({ readAt }) => readAt)),
      startedMs: (older.at(-1) as Read).startedMs,
    };
    this.forgotten = [...this.forgotten, batch].slice(-batchesMax);
  }

  delete(miss: Read): void {
    this.all.delete(miss);
    const others = this.byKey.get(miss.key);
    if (others?.delete(miss) === true && others.size === 0) this.byKey.delete(miss.key);
  }

  has(key: CacheKey): boolean {
    return this.byKey.has(key);
  }

  of(key: CacheKey): readonly Read[] {
    return [...(this.byKey.get(key) ?? [])];
  }

  /** Returns the logical time of the earliest miss since `sinceMs` that may be of this key, or `Infinity`. */
  earliest(key: CacheKey, sinceMs = -Infinity): number {
    return [...this.of(key), ...this.forgotten]
      .filter(({ startedMs }) => startedMs >= sinceMs)
      .reduce((earliest, { readAt }) => Math.min(earliest, readAt), Infinity);
  }
}
