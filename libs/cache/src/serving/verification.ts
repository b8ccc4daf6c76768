import { isDeepStrictEqual } from 'node:util';

import { HttpException, Logger } from '@nestjs/common';

import { baseOf, type CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import type { LoadResult } from '../core/coherent-cache.js';
import { remove } from '../core/held-entries.js';
import { leaseInForce } from '../core/lease.js';
import { groupChangedSince } from '../core/recent-changes.js';
import type { CacheRuntime } from './cache-runtime.js';
import type { Payload } from './response/payload.js';

/**
 * How long to wait before reporting that a cached value differs from a fresh load. If a write that has just committed
 * is the cause, its invalidation arrives or the cache's lease expires within this time.
 */
const invalidationMsMax = 3000;

const logger = new Logger('CoherentCache');
const samples = new WeakMap<object, boolean>();

interface Hit {
  readonly key: CacheKey;
  readonly entry: Entry<Payload>;
  readonly load: () => Promise<LoadResult<Payload>>;
}

/**
 * Decides at random whether to compare a cache hit with a fresh load (the `verify` option).
 *
 * @param request - The decision is remembered for this request, so that the fast path and the interceptor agree.
 */
export function isSampled({ config }: CacheRuntime, request: object | undefined): boolean {
  if (config.verify === 0) return false;
  const isChosen = (request && samples.get(request)) ?? Math.random() < config.verify;
  if (request !== undefined) samples.set(request, isChosen);
  return isChosen;
}

/** Reloads the value of a cache hit, and returns the property path at which the two values first differ, if any. */
export async function compareWithLoad(runtime: CacheRuntime, { entry, load }: Hit): Promise<string | undefined> {
  const { changes } = runtime.state;
  // Skip the comparison if the reload read a table, for example in a guard, before that table's latest write. The
  // reloaded value is then older than the cached entry.
  const isOutdated = ({ groupsReadAt }: LoadResult<Payload>): boolean =>
    [...(groupsReadAt ?? [])].some(([group, tick]) => groupChangedSince(changes, tick, [group]));
  const path = await load().then(
    (fresh) => (isOutdated(fresh) ? undefined : differenceOf(entry, fresh)),
    // A 404 or 410 means that the row was deleted, which is a difference. Other failures reveal nothing about the data.
    (error: unknown) => (error instanceof HttpException && [404, 410].includes(error.getStatus()) ? '' : undefined),
  );
  runtime.counters.verified += 1;
  return path;
}

/**
 * Loads the value of a hit again, and reports a difference that no invalidation explains. It rejects only if
 * `onMismatch` throws.
 */
export async function verify(runtime: CacheRuntime, hit: Hit): Promise<void> {
  const { config, state, counters, scheduler } = runtime;
  const { key, entry } = hit;
  const path = await compareWithLoad(runtime, hit);
  if (path === undefined) return;
  const report = (): void => {
    if (heldUnder(state, key) !== entry || !leaseInForce(state.lease, scheduler.now())) return;
    remove(state, key);
    counters.mismatches += 1;
    logger.error(
      `The cached value of ${JSON.stringify(baseOf(key))} differs from a fresh load${path === '' ? '' : ` at ${path}`}, although nothing was invalidated. ` +
        'Either a write does not invalidate this key, or the value changes by itself, as a timestamp does. The entry was removed',
    );
    config.onMismatch?.({ key: baseOf(key), path });
  };
  const isAlone = [config.subscription, config.instances, config.database].every((source) => source === undefined);
  if (isAlone && runtime.writesInFlight === 0) return report();
  const reportLater = (): void => {
    try {
      report();
    } catch (error) {
      logger.error(`onMismatch failed: ${String(error)}`);
    }
  };
  setTimeout(reportLater, invalidationMsMax).unref();
}

function differenceOf(held: Entry<Payload>, fresh: LoadResult<Payload>): string | undefined {
  if (held.kind === 'absence' || fresh.kind === 'absence') return held.kind === fresh.kind ? undefined : '';
  if (held.value.response?.status !== fresh.value.response?.status) return '';
  return isDeepStrictEqual(held.value.held, fresh.value.held) ? undefined : pathTo(held.value.held, fresh.value.held);
}

/** Returns the path of the first difference. It omits the values, because they may be personal data. */
function pathTo(one: unknown, other: unknown): string {
  let path = '';
  for (let depth = 0; depth < 10 && isRecord(one) && isRecord(other); depth++) {
    const [left, right] = [one, other];
    const name = Object.keys({ ...left, ...right }).find((each) => !isDeepStrictEqual(left[each], right[each]));
    if (name === undefined) break;
    path += Array.isArray(left)
      ? `[${name}]`
      : `${path === '' ? '' : '.'}${JSON.stringify(name.slice(0, 50)).slice(1, -1)}`;
    [one, other] = [left[name], right[name]];
  }
  return path;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
