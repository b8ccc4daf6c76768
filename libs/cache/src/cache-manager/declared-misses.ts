import type { CacheKey } from '../core/cache-key.js';
import { currentDeclaredReads } from '../serving/declared-read.js';

/** Counts the misses in each run of a cached method or `wrap` function that no `set` has followed yet. */
export class DeclaredMisses {
  private readonly byRun = new WeakMap<object, Map<CacheKey, number>>();

  add(key: CacheKey): void {
    for (const run of currentDeclaredReads()) {
      const counts = this.byRun.get(run) ?? new Map<CacheKey, number>();
      this.byRun.set(run, counts.set(key, (counts.get(key) ?? 0) + 1));
    }
  }

  /** Matches a `set` with a miss in the same run. Returns false if there is none, so that the `set` may be a write. */
  take(key: CacheKey): boolean {
    let isMatched = false;
    for (const run of currentDeclaredReads()) {
      const counts = this.byRun.get(run);
      const count = counts?.get(key) ?? 0;
      if (count > 0) counts?.set(key, count - 1);
      isMatched ||= count > 0;
    }
    return isMatched;
  }
}
