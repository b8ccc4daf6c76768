import type { JobLedger } from '../core/job-ledger.js';
import { type JobRequest, clockSkewMsMax } from '../core/job-request.js';
import { recordName } from '../core/record-name.js';

/** An `at` that is at most this old was taken from the clock for this call, so no run can have started for it. */
const freshMs = 10;
/** A run that is due later than this cannot have started, unless the clocks differ by more. */
const nearMs = 2000;

/** Decides which calls need not wait for the leader, because its result would neither reject them nor depend on when. */
export class CertainSchedules {
  /** The `at` of this process's calls for runs that are about due, which its ledger may not have yet. */
  private readonly recent = new Map<string, number>();

  constructor(private readonly ledger: JobLedger) {}

  /** Call it once for each request, at the time of the call. */
  isCertain(request: JobRequest, now: number): boolean {
    if (request.kind !== 'schedule') return false;
    const name = recordName(request);
    const at = request.schedule.kind === 'once' ? request.schedule.at : Infinity;
    const isTimeCertain = at > now + nearMs || this.isNew(`${at} ${name}`, at, now);
    const known = this.ledger.jobs.get(name)?.state;
    if (known === undefined) return isTimeCertain;
    // The effect on a run's retries depends on whether the leader sees the request or the attempt's end first.
    const isBusy = known.open.length > 0 || (known.nextDueAt ?? Infinity) <= now + nearMs;
    return isTimeCertain && !isBusy && (at > now + clockSkewMsMax || known.data === request.data);
  }

  private isNew(run: string, at: number, now: number): boolean {
    for (const [each, due] of this.recent) {
      if (due >= now - freshMs) break;
      this.recent.delete(each);
    }
    if (at < now - freshMs || this.recent.has(run)) return false;
    this.recent.set(run, at);
    return at <= now;
  }
}
