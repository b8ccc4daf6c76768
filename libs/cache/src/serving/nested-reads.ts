import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import { beginRead, hasChanged, recordChange } from '../core/key-history.js';
import { baseTargetOf } from '../core/key-spelling.js';
import { mergedSource, noValue, type Fingerprint, type Source, type Sources } from '../core/sources.js';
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
  const target = baseTargetOf(key);
  const readAt = beginRead(runtime.state);
  add(load, target, { readAt, value: undefined });
  // The write has sent its only invalidation already, but may commit after this read.
  if (runtime.mode.isHeldOff(key)) recordChange(runtime.state, key);
  return (entry) => {
    if (entry === undefined) return add(load, target, { readAt, value: noValue });
    innermost.read(runtime, entry);
    innermost.inheritTtl(entry.dependentTtlMs);
    add(load, target, { readAt, value: entry.kind === 'value' ? entry.value.fingerprint : {} });
    // The entry was current when this read began, so its own reads count from then at the earliest.
    for (const [source, read] of entry.sources ?? [])
      add(load, source, { readAt: Math.max(readAt, read.readAt), value: read.value });
  };
}

/** Adds the reads of a load that has produced no entry to the load that called it, which may use its result or error. */
export function inheritSources(runtime: CacheRuntime, sources: Sources | undefined): void {
  const load = currentLoadFor(runtime);
  for (const [key, source] of sources ?? []) add(load, key, source);
}

/** Runs a `set`. A calling load that has missed the key once depends on the new value instead of being outdated by it. */
export function fillSource(runtime: CacheRuntime, key: CacheKey, value: Fingerprint, set: () => void): void {
  const { state } = runtime;
  const sources = currentLoadFor(runtime)?.sources;
  const missed = sources?.get(baseTargetOf(key));
  const isCurrent = missed?.value === noValue && !hasChanged(state.history, key, missed.readAt, value.digest);
  set();
  if (isCurrent) sources?.set(baseTargetOf(key), { readAt: beginRead(state), value, missedAt: missed.readAt });
}

function add(load: LoadScope | undefined, key: CacheKey, source: Source): void {
  // The rules for a load's own key are more precise, because they compare versions.
  if (load?.isFor(load.cache, key) === false) load.sources.set(key, mergedSource(load.sources.get(key), source));
}
