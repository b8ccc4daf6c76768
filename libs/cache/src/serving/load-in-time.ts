import { abandonFill, releaseFill } from '../core/abandoned-fill.js';
import { failFill } from '../core/coherent-cache.js';
import type { FillTicket } from '../core/fill-ticket.js';
import { listedKeyOf } from '../core/stored-key.js';
import { FillTimeoutError } from './cache-errors.js';
import type { CacheRuntime } from './cache-runtime.js';
import { performLoad, type PerformedLoad, type RequestedLoad } from './perform-load.js';
import { UnshareableResponse } from './response/unshareable-response.js';

const neverAborted = new AbortController().signal;

/**
 * Runs a load for at most `fillTimeoutMs`, if that is set, and settles its ticket if it fails.
 *
 * @param ticket - Undefined for a load that bypasses the cache.
 */
export async function loadInTime(
  runtime: CacheRuntime,
  ticket: FillTicket | undefined,
  request: RequestedLoad,
): Promise<PerformedLoad> {
  const { state, scheduler, config, counters } = runtime;
  const abort = new AbortController();
  let cancel = () => {};
  const timeout = new Promise<never>((_resolve, reject) => {
    const { fillTimeoutMs } = config;
    if (fillTimeoutMs === undefined) return;
    cancel = scheduler.after(fillTimeoutMs, () => {
      const error = new FillTimeoutError(listedKeyOf(request.key), fillTimeoutMs);
      reject(error);
      abort.abort(error);
    });
  });
  let loading: Promise<unknown> | undefined;
  try {
    const loaded = performLoad(runtime, request, request.how.ignoresSignal === true ? neverAborted : abort.signal);
    loading = loaded;
    return await Promise.race([loaded, timeout]);
  } catch (error) {
    if (!(error instanceof UnshareableResponse)) counters.loadErrors += 1;
    if (ticket === undefined) throw error;
    if (abort.signal.aborted && loading !== undefined) abandon(runtime, ticket, loading);
    else failFill(state, ticket);
    throw error;
  } finally {
    cancel();
  }
}

/** Counts a timed-out load towards `fillsInFlightMax` until it ends, because it may ignore its abort signal. */
function abandon({ state }: CacheRuntime, ticket: FillTicket, loading: Promise<unknown>): void {
  abandonFill(state, ticket);
  const release = () => releaseFill(state);
  void loading.then(release, release);
}
