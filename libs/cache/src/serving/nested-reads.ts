import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import { beginRead } from '../core/key-history.js';
import { baseTargetOf } from '../core/key-spelling.js';
import type { Sources } from '../core/sources.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, currentLoadFor, type LoadScope } from './call-context.js';
import type { Payload } from './response/payload.js';

/** Completes a read inside a load, with the entry that it has returned, if any. */
export type EndRead = (entry: Entry<Payload> | undefined) => void;

/**
 * Makes the load that the calling code belongs to, if any, depend on the key. A miss or an error counts too, because the
 * load then uses a substitute, which a write to the key outdates just the same.
 */
export function beginNestedRead(runtime: CacheRuntime, key: CacheKey): EndRead | undefined {
  const innermost = currentLoad();
  if (innermost === undefined) return undefined;
  const load = currentLoadFor(runtime);
  const readAt = beginRead(runtime.state);
  add(load, baseTargetOf(key), readAt);
  return (entry) => {
    if (entry === undefined) return;
    innermost.read(runtime, entry);
    inheritExpiry(runtime, entry.freshUntil, innermost);
    // The entry was current when this read began, so its own reads count from then at the earliest.
    for (const [source, sourceReadAt] of entry.sources ?? []) add(load, source, Math.max(readAt, sourceReadAt));
  };
}

/** Adds the reads of a load that has produced no entry to the load that called it, which may use its result or error. */
export function inheritSources(runtime: CacheRuntime, sources: Sources | undefined): void {
  const load = currentLoadFor(runtime);
  for (const [key, readAt] of sources ?? []) add(load, key, readAt);
}

/** Lets a load's result expire by this time on the clock of `runtime`. The load may be for a cache with another clock. */
export function inheritExpiry({ scheduler }: CacheRuntime, expiresAt: number, load = currentLoad()): void {
  if (load === undefined) return;
  const clock = (load.cache as CacheRuntime).scheduler;
  const at = clock === scheduler ? expiresAt : expiresAt - scheduler.now() + clock.now();
  if (at < load.expiresAt) load.expiresAt = at;
}

function add(load: LoadScope | undefined, key: CacheKey, readAt: number): void {
  // The rules for a load's own key are more precise, because they compare versions.
  if (load?.isFor(load.cache, key) === false)
    load.sources.set(key, Math.min(load.sources.get(key) ?? Infinity, readAt));
}
