import type { CacheWaits, LocalStore } from '@toystore/lab';
import { pause } from '../pause.js';

/** The poll interval. If a catalog is killed, its measurements since the last poll are lost. */
const pollEveryMs = 250;

type Polled = Pick<LocalStore, 'cacheWaits'>;

/**
 * Runs a workload, and polls the catalog during and after it for how long sales waited for caches. The figures reset
 * with each catalog process, so the last reading of each process is kept.
 */
export async function watchingCacheWaits<T>(
  store: Polled,
  run: () => Promise<T>,
): Promise<{ readonly result: T; readonly readings: readonly CacheWaits[] }> {
  const over = new AbortController();
  const [ran, watched] = await Promise.allSettled([run().finally(() => over.abort()), watch(store, over.signal)]);
  if (ran.status === 'rejected') throw ran.reason;
  if (watched.status === 'rejected') throw watched.reason;
  return { result: ran.value, readings: watched.value };
}

async function watch(store: Polled, over: AbortSignal): Promise<readonly CacheWaits[]> {
  const lastOf = new Map<number, CacheWaits>();
  const poll = async (): Promise<void> => {
    const reading = await store.cacheWaits();
    if (reading !== undefined) lastOf.set(reading.pid, reading);
  };
  while (!over.aborted) {
    await poll();
    await pause(pollEveryMs, over);
  }
  await poll();
  return [...lastOf.values()];
}
