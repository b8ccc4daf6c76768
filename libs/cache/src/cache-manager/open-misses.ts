import type { CacheKey } from '../core/cache-key.js';
import type { Read } from './reads-in-context.js';

/** Many misses are never followed by a `set`. Beyond this number, the older half is forgotten. */
const missesMax = 20_000;

/** Misses that a `set` may still follow, in the order in which they happened. */
export class OpenMisses {
  private readonly all = new Set<Read>();
  private readonly byKey = new Map<CacheKey, Set<Read>>();
  /** For each batch of forgotten misses, one that is as old as its first and expires with its last. */
  private forgotten: Pick<Read, 'readAt' | 'startedMs'>[] = [];

  /** @param lifetimeMs - The time after which no `set` is expected any more. */
  constructor(private readonly lifetimeMs = Infinity) {}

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
    this.forgotten = this.unexpired([...this.forgotten, batch], miss.startedMs);
  }

  delete(miss: Read): boolean {
    const others = this.byKey.get(miss.key);
    if (others?.delete(miss) === true && others.size === 0) this.byKey.delete(miss.key);
    return this.all.delete(miss);
  }

  of(key: CacheKey, now: number): readonly Read[] {
    return this.unexpired([...(this.byKey.get(key) ?? [])], now);
  }

  /** Returns the time of the earliest miss that may be of this key, or `Infinity`. */
  earliest(key: CacheKey, now: number): number {
    const misses = [...this.of(key, now), ...this.unexpired(this.forgotten, now)];
    return misses.reduce((earliest, { readAt }) => Math.min(earliest, readAt), Infinity);
  }

  private unexpired<Miss extends Pick<Read, 'startedMs'>>(misses: readonly Miss[], now: number): Miss[] {
    return misses.filter(({ startedMs }) => now - startedMs <= this.lifetimeMs);
  }
}
