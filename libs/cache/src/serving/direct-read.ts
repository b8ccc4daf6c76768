import type { CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import { isHit } from '../core/look-up.js';
import type { StoredKey } from '../core/stored-key.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, isInWrite } from './call-context.js';
import { beginNestedRead } from './nested-reads.js';
import type { Payload } from './response/payload.js';

/** Reads a key for `get`, which neither loads nor waits. */
export function readDirectly(runtime: CacheRuntime, key: StoredKey): Entry<Payload> | undefined {
  const entry = hitUnder(runtime, key);
  beginNestedRead(runtime, key)?.(entry);
  return entry;
}

/** Returns the entry under exactly this key, if a caller that cannot wait may receive it. */
export function hitUnder(runtime: CacheRuntime, key: CacheKey): Entry<Payload> | undefined {
  const { state, scheduler, mode } = runtime;
  const entry = heldUnder(state, key);
  if (entry === undefined || isInWrite(runtime) || mode.needsConfirmation(entry)) return undefined;
  return isHit(state, entry, scheduler.now(), currentLoad()?.minimumFor(runtime, undefined)) ? entry : undefined;
}
