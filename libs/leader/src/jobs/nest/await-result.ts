import { fromEvent, isObservable, lastValueFrom, takeUntil } from 'rxjs';
import type { JobRun } from '../job-views.js';

/**
 * Waits for what a job's method has returned. An Observable does its work only while it has a subscriber, so it is
 * subscribed to until it completes. If the run's signal is aborted first, this function throws the signal's reason.
 */
export async function awaitResult(returned: unknown, run: JobRun): Promise<void> {
  const result = await returned;
  if (!isObservable(result)) return;
  const { signal } = run;
  signal.throwIfAborted();
  await lastValueFrom(result.pipe(takeUntil(fromEvent(signal, 'abort'))), { defaultValue: undefined });
  signal.throwIfAborted();
}
