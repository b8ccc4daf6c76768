import type { Scheduler } from '../calls/scheduler.js';
import { baseOf, collectionOf, wholeCollection, type CacheKey } from '../core/cache-key.js';
import type { HoldOff } from './messages.js';

/** Keys under which nothing may be cached for a moment: they were invalidated ahead of a commit. */
export class HoldOffs {
  /** In the order in which they began. */
  private readonly endsAt = new Map<CacheKey, number>();

  /** @param clock A clock that is never fast. */
  constructor(private readonly clock: Pick<Scheduler, 'now'>) {}

  add({ key, ms }: HoldOff): void {
    this.prune();
    const endsAt = Math.max(this.endsAt.get(key) ?? -Infinity, this.clock.now() + ms);
    this.endsAt.delete(key);
    this.endsAt.set(key, endsAt);
  }

  /** What is left of the hold-offs of these keys; by default, of all. */
  remaining(keys: readonly CacheKey[] = [...this.endsAt.keys()]): readonly HoldOff[] {
    const now = this.clock.now();
    return keys.map((key) => ({ key, ms: (this.endsAt.get(key) ?? now) - now })).filter(({ ms }) => ms > 0);
  }

  covers(key: CacheKey): boolean {
    if (this.endsAt.size === 0) return false;
    this.prune();
    return this.remaining([key, baseOf(key), wholeCollection(collectionOf(key))]).length > 0;
  }

  private prune(): void {
    const now = this.clock.now();
    for (const [key, endsAt] of this.endsAt) {
      if (endsAt > now) return;
      this.endsAt.delete(key);
    }
  }
}
