import { type DeclaredJob, unknownCatchUpMs } from '../core/decide-job.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { JobChange } from '../core/job-record.js';
import { targetOf } from '../core/record-name.js';

/**
 * Implements the `pauseJobs` option: a leader with the option pauses every job once, before it decides anything else.
 *
 * The entry that pauses a job also marks its record, so a job that an operator has resumed stays resumed after a
 * failover or a restart. A leader without the option removes the marks, which makes the option work again next time.
 */
export class InitialPause {
  /** The jobs that this process, as leader, found already paused once by `pauseJobs`. It never pauses them again. */
  private readonly settled = new Set<string>();

  /**
   * @param mark - The value that marks a record as paused by `pauseJobs`, or undefined if that option is not set. It
   * differs between environments, so that the marks in a copy of another environment's database do not count.
   * @param announce - Called with the jobs that are about to be paused.
   */
  constructor(
    private readonly mark?: string,
    readonly announce: (names: readonly string[]) => void = () => undefined,
  ) {}

  /**
   * Returns the jobs and handlers that the `pauseJobs` option has yet to pause. Without that option, returns those
   * whose stored state still records such a pause (`initialPause`).
   */
  pendingOf(names: Iterable<string>, ledger: JobLedger, declared: ReadonlyMap<string, unknown>): readonly string[] {
    const pending = new Set<string>();
    for (const name of names) {
      const state = ledger.jobs.get(name)?.state;
      if (targetOf(name).id !== undefined || (state === undefined && !declared.has(name))) continue;
      if (state?.initialPause !== this.mark) pending.add(name);
      else if (this.mark !== undefined) this.settled.add(name);
    }
    return [...pending];
  }

  pauses(name: string): boolean {
    return this.mark !== undefined && !this.settled.has(name);
  }

  /** Sets or clears `initialPause` in a change to a job. That field records that `pauseJobs` has paused the job. */
  marked(name: string, change: JobChange | undefined, ledger: JobLedger): JobChange | undefined {
    const state = change === undefined ? ledger.jobs.get(name)?.state : change.state;
    return state == null ? change : { name, rows: [], ...change, state: { ...state, initialPause: this.mark } };
  }
}

/**
 * Returns a job as the initial pause decides it. That pause holds a run that is due, so with unlimited catch-up, a resume
 * would start a run that was missed long before the pause.
 */
export function withLimitedCatchUp(job: DeclaredJob | undefined): DeclaredJob | undefined {
  if (job?.policy.catchUpMs !== Infinity) return job;
  const { schedule, policy, handler, isStopped, servedMs } = job;
  return { schedule, handler, isStopped, servedMs, policy: { ...policy, catchUpMs: unknownCatchUpMs } };
}
