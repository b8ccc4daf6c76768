import { abandonFill, releaseFill } from '../core/abandoned-fill.js';
import { settleTicket } from '../core/coherent-cache.js';
import type { FillTicket } from '../core/fill-ticket.js';
import { listedKeyOf } from '../core/stored-key.js';
import { FillTimeoutError } from './cache-errors.js';
import type { CacheRuntime } from './cache-runtime.js';
import { performLoad, type PerformedLoad, type RequestedLoad } from './perform-load.js';
import { UnshareableResponse } from './response/unshareable-response.js';

const neverAborted = new AbortController().signal;

/** Ends a load whose caller has received another result, and may have released the resources that the load uses. */
export class SupersededError extends Error {
  override readonly message = 'An earlier load of this key has finished first.';
}

/**
 * Runs a load for at most `fillTimeoutMs`, if that is set, and settles its ticket if it fails.
 *
 * @param ticket - Undefined for a load that bypasses the cache.
 * @param superseded - The load is discarded if this resolves first.
 */
export async function loadInTime(
  runtime: CacheRuntime,
  ticket: FillTicket | undefined,
  request: RequestedLoad,
  superseded?: Promise<unknown>,
): Promise<PerformedLoad> {
  const { state, scheduler, config, counters } = runtime;
  const abort = new AbortController();
  const { fillTimeoutMs } = config;
  let stop: ((error: Error) => void) | undefined;
  const stopped = new Promise<never>((_resolve, reject) => {
    stop = (error) => {
      reject(error);
      abort.abort(error);
    };
  });
  const cancel =
    fillTimeoutMs === undefined
      ? undefined
      : scheduler.after(fillTimeoutMs, () => stop?.(new FillTimeoutError(listedKeyOf(request.key), fillTimeoutMs)));
  void superseded?.then(() => stop?.(new SupersededError()));
  // A route's method receives no signal, which is expensive to create.
  const loading = performLoad(runtime, request, request.terms.routeOptions === undefined ? abort.signal : neverAborted);
  try {
    return await Promise.race([loading, stopped]);
  } catch (error) {
    if (!(error instanceof UnshareableResponse || error instanceof SupersededError)) counters.loadErrors += 1;
    if (ticket === undefined) throw error;
    if (abort.signal.aborted) abandon(runtime, ticket, loading);
    else settleTicket(state, ticket);
    throw error;
  } finally {
    cancel?.();
    stop = undefined;
  }
}

/** Counts an aborted load towards `fillsInFlightMax` until it ends, because it may ignore its abort signal. */
function abandon({ state }: CacheRuntime, ticket: FillTicket, loading: Promise<unknown>): void {
  abandonFill(state, ticket);
  const release = () => releaseFill(state);
  void loading.then(release, release);
}
