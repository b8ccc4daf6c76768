import type { CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import { remove } from '../core/held-entries.js';
import { variantsOf } from '../core/held-variants.js';
import { isHit } from '../core/look-up.js';
import { setVariantOf, type StoredKey } from '../core/stored-key.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, currentWrite } from './call-context.js';
import { callerContext } from './callers.js';
import { beginNestedRead } from './nested-reads.js';
import { digestOf } from './response/digest.js';
import type { Audience, Payload } from './response/payload.js';

export interface Found {
  readonly key: CacheKey;
  readonly entry: Entry<Payload>;
}

/**
 * Returns the key under which `set` stores a value. Writes to a followed database do not invalidate such a value, so it
 * then has its own entry, which routes and `wrap` never serve.
 */
export function slotOf({ mode }: CacheRuntime, key: StoredKey): StoredKey {
  return mode.learnsOfWritesLate ? setVariantOf(key) : key;
}

/**
 * Reads a key for `get`, which neither loads nor waits.
 *
 * @param isShared - True if other callers may receive the result too, as with cache-manager's `wrap`.
 */
export function readDirectly(runtime: CacheRuntime, key: StoredKey, { isShared = false } = {}): Found | undefined {
  const endRead = beginNestedRead(runtime, key);
  const slot = slotOf(runtime, key);
  const own = hitUnder(runtime, slot) ?? (slot === key ? undefined : hitUnder(runtime, key));
  // A load's result goes to other callers too, so it must not be built from the response to this one.
  if (endRead === undefined) return own ?? responseForCaller(runtime, key, isShared);
  if (own?.key === slot) runtime.mode.readUnfollowed();
  endRead(own?.entry);
  return own;
}

/** Returns the entry under exactly this key, if a caller that cannot wait may receive it. */
export function hitUnder(runtime: CacheRuntime, key: CacheKey): Found | undefined {
  const { state, scheduler, mode } = runtime;
  const entry = heldUnder(state, key);
  if (entry === undefined || currentWrite(runtime) !== undefined || mode.needsConfirmation(entry)) return undefined;
  return isHit(state, entry, scheduler.now(), currentLoad()?.minimumFor(runtime, undefined))
    ? { key, entry }
    : undefined;
}

/**
 * Removes the responses that a missed `get` has withheld. Its caller may conclude that there is nothing to invalidate,
 * as in `if (await get(key)) await del(key)`. Entries that an owner or a database invalidates do not depend on that.
 */
export function removeWithheld(runtime: CacheRuntime, keys: Iterable<CacheKey>): void {
  const { state, mode } = runtime;
  if (currentLoad() !== undefined) return;
  for (const key of [...keys]) {
    const entry = heldUnder(state, key);
    if (entry && mode.comparable(entry.version) === undefined && !mode.needsConfirmation(entry)) remove(state, key);
  }
}

/** Returns the variants of the key that routes with the `key` option share between clients. */
export function responsesUnder({ state }: CacheRuntime, key: CacheKey): ReadonlyMap<CacheKey, Audience> {
  const responses = new Map<CacheKey, Audience>();
  for (const variant of variantsOf(state.heldVariants, key)) {
    const entry = heldUnder(state, variant);
    if (entry?.kind === 'value' && entry.value.audience !== undefined) responses.set(variant, entry.value.audience);
  }
  return responses;
}

/** Finds the response that a route would serve to the caller's request. If several qualify, they must be equal. */
function responseForCaller(runtime: CacheRuntime, key: StoredKey, isShared: boolean): Found | undefined {
  const responses = responsesUnder(runtime, key);
  if (responses.size === 0 || !runtime.callers.areKnown) return undefined;
  const caller = callerContext.getStore()?.caller;
  const callers = caller === undefined ? runtime.callers.possible() : [caller];
  const isForOne = caller !== undefined && !isShared;
  const [first, ...others] = [...responses]
    .filter(
      ([, audience]) =>
        (isForOne || audience.isGeneric()) && callers.every(({ request }) => audience.includes(request)),
    )
    .flatMap(([variant]) => hitUnder(runtime, variant) ?? []);
  const digest = (found?: Found) => found?.entry.kind === 'value' && digestOf(found.entry.value, found.entry.groups);
  return others.every((other) => digest(other) !== undefined && digest(other) === digest(first)) ? first : undefined;
}
