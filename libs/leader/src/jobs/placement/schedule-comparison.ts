import type { JobLedger } from '../core/job-ledger.js';
import type { JobCoverage } from '../core/job-record.js';
import type { Schedule } from '../calendar/schedule.js';
import { quoted } from '../quoted.js';
import { showSchedule } from '../show-job.js';
import type { JobDeclarations } from './job-declarations.js';

export interface CoverageWithSchedules extends JobCoverage {
  /** The schedules of the leader's jobs that have no record. Older log entries and snapshots do not have it. */
  readonly schedules?: readonly (readonly [name: string, schedule: Schedule])[];
}

/**
 * Runs on a follower, and warns if a job's schedule there differs from the leader's. It warns only once for each job,
 * because a deployment or `setTime` can cause a difference that is intended.
 */
export class ScheduleComparison {
  private readonly warnedOf = new Set<string>();
  private differing: ReadonlySet<string> = new Set();

  constructor(
    private readonly ledger: JobLedger,
    private readonly declarations: JobDeclarations,
    private readonly warn: (text: string) => void,
  ) {}

  /**
   * Call this method regularly. A difference must last for two calls, because instances that all call `setTime` do not
   * do so at the same instant.
   */
  compareWith(leader: string, term: number): void {
    const coverage: CoverageWithSchedules | undefined = this.ledger.coverageIn(term);
    const unrecorded = new Map(coverage?.schedules);
    const differing = new Set<string>();
    for (const [name, { schedule, handler }] of this.declarations.current) {
      const state = this.ledger.jobs.get(name)?.state;
      const isLeaders = state?.term === term && state.absentSince === undefined && state.isHandler !== true;
      const leaders = isLeaders ? state.schedule : unrecorded.get(name);
      if (leaders === undefined || handler !== undefined || this.warnedOf.has(name)) continue;
      const [own, other] = [describe(schedule), describe(leaders)];
      if (own === other) continue;
      differing.add(name);
      if (!this.differing.has(name)) continue;
      this.warnedOf.add(name);
      this.warn(
        `job ${quoted(name)} has the schedule ${own} on this instance, but ${other} on the leader ${leader}. ` +
          "The leader's schedule applies, so a change of leader can repeat or skip a run. " +
          'Unless a deployment is changing the schedule, give all instances the same one',
      );
    }
    this.differing = differing;
  }
}

function describe(given: Schedule): string {
  const { schedule, timeZone } = showSchedule(given);
  return timeZone === null ? quoted(schedule) : `${quoted(schedule)} (${timeZone})`;
}
