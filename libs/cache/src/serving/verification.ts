import { Logger } from '@nestjs/common';

import { baseOf, type CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import { remove } from '../core/held-entries.js';
import { leaseInForce } from '../core/lease.js';
import type { CacheRuntime } from './cache-runtime.js';
import { compareResults, compareWithError, inconclusive, statusOf, type Comparison } from './difference.js';
import { hasReadOutdatedData, performLoad } from './perform-load.js';
import type { ReadRequest } from './read-request.js';
import type { Payload } from './response/payload.js';
import { destroyBody } from './response/streamed-body.js';
import { UnshareableResponse } from './response/unshareable-response.js';

/**
 * How long to wait before reporting that a cached value differs from a fresh load. If a write that has just committed
 * is the cause, its invalidation arrives or the cache's lease expires within this time.
 */
const invalidationMsMax = 3000;

const logger = new Logger('CoherentCache');

/** Decides at random whether to compare a cache hit with a fresh load (the `verify` option). */
export function isSampled({ config }: CacheRuntime): boolean {
  return config.verify > 0 && Math.random() < config.verify;
}

/** Reloads the value of a cache hit, and compares the two. */
export async function compareWithLoad(
  runtime: CacheRuntime,
  entry: Entry<Payload>,
  request: ReadRequest,
): Promise<Comparison> {
  const { key } = request;
  const { fillTimeoutMs } = runtime.config;
  const signal = fillTimeoutMs === undefined ? new AbortController().signal : AbortSignal.timeout(fillTimeoutMs);
  const comparison = await performLoad(runtime, request, signal).then(
    // A load that read outdated data may be older than the entry.
    (fresh) => (hasReadOutdatedData(fresh, runtime) ? inconclusive : compareResults(entry, fresh)),
    (error: unknown) => {
      if (error instanceof UnshareableResponse) destroyBody(error.result);
      if (needsHandlerNext(error, request) && heldUnder(runtime.state, key) === entry) remove(runtime.state, key);
      return compareWithError(error);
    },
  );
  runtime.counters.verified += 1;
  return comparison;
}

/** Whether the error of a reload leaves the entry in doubt, so that the next request must run the handler. */
function needsHandlerNext(error: unknown, { terms }: ReadRequest): boolean {
  // A handler that ended the response itself may have sent a redirect.
  if (error instanceof UnshareableResponse) return error.because === 'ended';
  // The entry is meant to be served while its load fails.
  if ((terms.keep?.staleIfErrorMs ?? 0) > 0) return false;
  // An exception filter may turn an error without a status into a 4xx.
  return statusOf(error) === undefined;
}

/**
 * Loads the value of a hit again, and reports a difference that no invalidation explains. It rejects only if
 * `onMismatch` throws.
 */
export async function verify(runtime: CacheRuntime, entry: Entry<Payload>, request: ReadRequest): Promise<void> {
  const comparison = await compareWithLoad(runtime, entry, request);
  if (comparison.kind !== 'different') return;
  const report = (): void => reportMismatch(runtime, entry, request.key, comparison.path);
  const mayBeInvalidatedSoon = runtime.mode.hasOtherWriters || runtime.writesInFlight > 0;
  if (!mayBeInvalidatedSoon) return report();
  setTimeout(() => {
    try {
      report();
    } catch (error) {
      logger.error(`onMismatch failed: ${String(error)}`);
    }
  }, invalidationMsMax).unref();
}

/** Removes and reports an entry that differs from a fresh load at `path`, unless it can no longer be served anyway. */
function reportMismatch(runtime: CacheRuntime, entry: Entry<Payload>, key: CacheKey, path: string): void {
  const { config, state, counters, scheduler } = runtime;
  const isStillServed = heldUnder(state, key) === entry && leaseInForce(state.lease, scheduler.now());
  if (!isStillServed) return;
  remove(state, key);
  counters.mismatches += 1;
  logger.error(
    `The cached value of ${JSON.stringify(baseOf(key))} differs from a fresh load${path === '' ? '' : ` at ${path}`}, although nothing was invalidated. ` +
      'Either a write does not invalidate this key, or the value depends on something outside the key, such as the caller, or it changes by itself, as a timestamp does. The entry was removed',
  );
  config.onMismatch?.({ key: baseOf(key), path });
}
