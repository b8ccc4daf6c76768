import type { Scheduler } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import { targetOf } from '../core/key-spelling.js';
import { keysCovering } from '../core/stored-key.js';
import type { HoldOff } from './messages.js';

/**
 * Tracks hold-offs. A hold-off is a short period in which nothing may be cached under a key, because the key was
 * invalidated before its write committed.
 */
export class HoldOffs {
  private readonly endsAt = new Map<CacheKey, number>();

  /**
   * @param clock - A clock that never runs fast.
   * @param ended - Called when a key's no-caching period is found to have ended. The write to that key may have
   * committed at any time up to that call.
   */
  constructor(
    private readonly clock: Pick<Scheduler, 'now'>,
    private readonly ended?: (key: CacheKey) => void,
  ) {}

  add({ key, ms }: HoldOff): void {
    this.prune();
    const endsAt = Math.max(this.endsAt.get(key) ?? -Infinity, this.clock.now() + ms);
    this.endsAt.set(key, endsAt);
  }

  /** Returns which of the given keys (by default, all) must not be cached now, and for how much longer. */
  remaining(keys: readonly CacheKey[] = [...this.endsAt.keys()]): readonly HoldOff[] {
    const now = this.clock.now();
    return keys.map((key) => ({ key, ms: (this.endsAt.get(key) ?? now) - now })).filter(({ ms }) => ms > 0);
  }

  /** Finds only the hold-offs that were added under their `targetOf`, as those of a lease holder are. */
  covers(key: CacheKey): boolean {
    if (this.endsAt.size === 0) return false;
    this.prune();
    return keysCovering(key).some((each) => this.endsAt.has(targetOf(each)));
  }

  prune(): void {
    if (this.endsAt.size < 1) return;
    const now = this.clock.now();
    for (const [key, endsAt] of this.endsAt) {
      if (endsAt > now) continue;
      this.endsAt.delete(key);
      this.ended?.(key);
    }
  }
}
