import type { CacheKey } from '../core/cache-key.js';
import { differingSetsOf } from '../core/key-history.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { currentLoad, currentWrite } from '../serving/call-context.js';
import type { AwaitedSets } from './awaited-sets.js';
import type { Read } from './reads-in-context.js';

const keysMax = 1_000;
/** This many different values in a row are more than a write and a slow load explain. */
const differingSetsMin = 6;

/**
 * Handles values that differ on every load, such as those with a timestamp. Overlapping loads of such a value outdate
 * each other, so steady traffic would never store one. Misses therefore wait until one load has run alone.
 */
export class ContendedKeys {
  private readonly keys = new LruSlots<CacheKey, { readonly sinceMs: number; readonly loadMs: number }>(keysMax);

  constructor(
    private readonly runtime: CacheRuntime,
    private readonly sets: AwaitedSets,
  ) {}

  /** Call this after a `set` that follows a miss. `isLocal` means that it has not notified other instances. */
  loaded({ key, startedMs }: Read, { isCurrent, isLocal }: Readonly<Record<'isCurrent' | 'isLocal', boolean>>): void {
    const { state, scheduler, advice, instances } = this.runtime;
    const now = scheduler.now();
    const known = this.keys.peek(key);
    if (known !== undefined && startedMs > known.sinceMs) return void this.keys.delete(key);
    if (differingSetsOf(state.history, key) < differingSetsMin) return;
    if (!isCurrent || (instances !== undefined && !isLocal)) advice.differingSets(key);
    if (!isCurrent)
      this.keys.set(key, { sinceMs: known?.sinceMs ?? now, loadMs: Math.max(known?.loadMs ?? 1, now - startedMs) });
  }

  /** Returns a pause after which a `get` that began at `startedMs` reads again, or undefined if it may miss now. */
  pauseFor(key: CacheKey, startedMs: number): Promise<void> | undefined {
    const { scheduler, config } = this.runtime;
    const loadMs = this.keys.peek(key)?.loadMs;
    // A load has a time limit, and a write may hold a lock that the other callers need.
    if (loadMs === undefined || currentLoad() !== undefined || currentWrite(this.runtime) !== undefined)
      return undefined;
    const now = scheduler.now();
    const isLoading = this.sets.missesOf(key).some((miss) => now - miss.startedMs < 2 * loadMs);
    if (!isLoading || now - startedMs >= Math.min(4 * loadMs, config.fillTimeoutMs)) return undefined;
    const pauseMs = Math.ceil(Math.min(loadMs, config.fillTimeoutMs) / 8);
    // The scheduler's timers would let a script exit while it waits.
    const keepAlive = setTimeout(() => undefined, config.fillTimeoutMs);
    return new Promise((resolve) => scheduler.after(pauseMs, () => resolve(clearTimeout(keepAlive))));
  }
}
