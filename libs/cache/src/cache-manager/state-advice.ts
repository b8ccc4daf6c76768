import type { CacheKey } from '../core/cache-key.js';
import { beginRead, hasChanged } from '../core/key-history.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';

const keysMax = 10_000;

interface StoredValue {
  readonly value: unknown;
  readonly expiresMs: number;
  readonly followsRead: boolean;
}

/**
 * Warns if the application seems to keep state in the cache. A value looks like state if it is a flag, a number or a
 * string, or if no miss precedes it. That affects only the warning.
 */
export class StateAdvice {
  private readonly expected = new LruSlots<CacheKey, { readonly untilMs: number; readonly setAt: number }>(keysMax);

  constructor(private readonly runtime: CacheRuntime) {}

  stored(key: CacheKey, { value, expiresMs, followsRead }: StoredValue): void {
    const { state, mode, advice } = this.runtime;
    const isScalar = ['boolean', 'number', 'string'].includes(typeof value);
    if (isScalar && !followsRead && mode.hasOtherWriters) advice.stateInBridge('is not visible to other instances');
    if (isScalar || !followsRead) this.expected.set(key, { untilMs: expiresMs, setAt: beginRead(state) });
  }

  missed(key: CacheKey): void {
    const { state, scheduler, advice } = this.runtime;
    const expected = this.expected.peek(key);
    if (expected === undefined || scheduler.now() >= expected.untilMs || hasChanged(state.history, key, expected.setAt))
      return;
    advice.stateInBridge(
      "is gone, although its TTL has not passed and it was not invalidated. The cache's capacity, ttlMs and maxTtlMs apply to it",
    );
  }
}
