import type { JobLedger } from './job-ledger.js';

/** The limits of the schedules that are created at run time, which every instance holds in memory. */
export interface ScheduleLimit {
  /** The maximum number of schedules that have a due time or an unfinished run, and the total size of their data. */
  readonly count: number;
  readonly dataBytes: number;
  /** How many finished schedules are kept. */
  readonly retained: number;
}

export const dataBytesMax = 4096;
const usualCount = 20_000;

/** @param count - The option `schedulesMax`. */
export function scheduleLimitOf(count: number | undefined, { isOnPostgres = false } = {}): ScheduleLimit {
  if (count === undefined && isOnPostgres) return { count: 250_000, dataBytes: 128 * 2 ** 20, retained: usualCount };
  return { count: count ?? usualCount, dataBytes: Infinity, retained: count ?? usualCount };
}

/** Returns the share of the limit that is used, or would be with `more` schedules of the largest size. */
export function usedShareOf({ activeSchedules, activeDataBytes }: JobLedger, limit: ScheduleLimit, more = 0): number {
  return Math.max(
    (activeSchedules.size + more) / limit.count,
    (activeDataBytes + more * dataBytesMax) / limit.dataBytes,
  );
}
