import {
  type JobChange,
  type JobLedger,
  type JobRequest,
  type JobsEntry,
  recordName,
  type Schedule,
  type StoredRow,
  targetOf,
} from '@quorumkit/leader/internal/testing';
import { assertionsOn } from './guarantee-violation.js';
import type { JobPlan, PlannedJob } from './job-plan.js';
import { hungId, isOneOffId } from './schedule-plan.js';

/**
 * Checks that runs are caught up and retried when they should be. A scheduler that does nothing would pass the other
 * checks.
 */
export class ProgressChecks {
  /** The simulation's global time from which there are no more faults. */
  calmFrom = Infinity;
  /** When a cancel, unschedule, reschedule, or pause without `hold` was last requested for each job or schedule. */
  private readonly stoppedAt = new Map<string, number>();
  /** The time that was last requested for each one-off schedule. */
  private readonly times = new Map<string, number>();
  /**
   * The one-off jobs that rescheduled themselves while running. Doing so cancels runs that have not started, but not
   * retries.
   */
  private readonly selfMoved = new Set<string>();
  private readonly seen = new WeakSet<JobsEntry>();

  constructor(
    private readonly plan: JobPlan,
    private readonly ledger: JobLedger,
  ) {}

  requested(request: JobRequest, now: number): void {
    const name = recordName(request);
    const { kind } = request;
    if (kind === 'cancel' || kind === 'unschedule' || (kind === 'pause' && !request.hold))
      this.stoppedAt.set(name, now);
    if (kind !== 'schedule' || request.schedule.kind !== 'once') return;
    const { at } = request.schedule;
    if (request.caller?.isRunning) this.selfMoved.add(name);
    else if (at !== (this.times.get(name) ?? at)) this.stoppedAt.set(name, now);
    this.times.set(name, at);
  }

  decided(entry: JobsEntry, now: number): void {
    if (this.seen.has(entry) || this.plan.clocks !== 'exact') return;
    this.seen.add(entry);
    for (const change of entry.changes) {
      const job = this.plan.jobs.find(({ name }) => name === targetOf(change.name).job) as PlannedJob;
      this.checkCatchUp(job, change, now);
      this.checkRetries(job, change, now);
      if (isOneOffId(targetOf(change.name).id)) this.checkOneOff(job, change);
    }
  }

  /**
   * Checks that every one-off job run has started, unless the simulation includes blocking or slow jobs, which could
   * delay it. Call it long after fault injection has ended.
   */
  calmEnded(): void {
    const { jobs } = this.plan;
    if (jobs.some(({ blocks, handler, runMsMax }) => blocks || (handler !== undefined && runMsMax > 800))) return;
    for (const [name, { state }] of this.ledger.jobs)
      for (const row of state.schedule.kind === 'once' && targetOf(name).id !== hungId ? state.open : [])
        assertionsOn(name, row)(row.attempt > 0, 'Progress', 'has never been given a slot');
  }

  private checkOneOff({ name: job, handler }: PlannedJob, { name, rows }: JobChange): void {
    const isStopped = this.stoppedAt.has(name) || this.stoppedAt.has(job);
    for (const row of rows) {
      const { reason } = row;
      const isLate = (reason === 'too late' || reason === 'no leader') && handler?.alwaysRunsOnce === false;
      const isEnded =
        reason === 'paused' ? isStopped : reason === 'cancelled' && (isStopped || this.selfMoved.has(name));
      assertionsOn(name, row)(reason === undefined || isLate || isEnded, 'Progress', `was missed: ${reason}`);
    }
  }

  private checkCatchUp({ policy }: PlannedJob, { name, state, rows }: JobChange, now: number): void {
    if (state === null || this.ledger.jobs.get(name)?.state.ranUnrecorded) return;
    const scheduled = [...rows, ...state.open].filter(({ key }) => key === undefined);
    for (const row of rows) {
      const dueAt = row.lastDueAt ?? row.dueAt;
      const isLost = isWithoutCause(row) && now - dueAt <= policy.catchUpMs;
      const isStillDue = matchesCron(state.schedule, dueAt, row.reason === 'no leader');
      const isSuperseded = scheduled.some((each) => each.dueAt > dueAt && !isWithoutCause(each));
      assertionsOn(name, row)(!isLost || !isStillDue || isSuperseded, 'Progress', 'was not caught up');
    }
  }

  private checkRetries(job: PlannedJob, { name, state, rows }: JobChange, now: number): void {
    const { retries, retryDelayMs, timeoutMs } = job.policy;
    if (state === null || (this.stoppedAt.get(job.name) ?? 0) >= this.calmFrom) return;
    for (const row of rows) {
      if (row.outcome === 'done' || row.outcome === 'missed' || row.attempt > retries) continue;
      const must = assertionsOn(name, row);
      const isSuperseded = row.key === undefined && state.settledAt > row.dueAt && !isOneOffId(targetOf(name).id);
      must(isSuperseded || this.stoppedAt.has(job.name) || this.stoppedAt.has(name), 'Progress', 'was not retried');
      const endedAt = row.endedAt ?? now;
      const couldStart =
        endedAt > this.calmFrom && job.handler === undefined && timeoutMs === undefined && !this.plan.isSlow;
      const isOverdue = now > endedAt + retryDelayMs + 1500 && !this.plan.jobs.some(({ blocks }) => blocks);
      must(!couldStart || !isOverdue, 'Progress', 'waited for its retry until the next due time');
    }
  }
}

function isWithoutCause({ reason }: StoredRow): boolean {
  return reason === 'no leader' || reason === 'another release or schedule led';
}

/**
 * Returns whether the instant matches an "every N seconds" cron expression, which is the form that the simulation
 * generates. For any other schedule, returns `otherwise`.
 */
function matchesCron(schedule: Schedule, instant: number, otherwise: boolean): boolean {
  const [, seconds] = (schedule.kind === 'cron' && /^\*\/(\d) \* \* /.exec(schedule.expression)) || [];
  return seconds === undefined ? otherwise : instant % (1000 * Number(seconds)) === 0;
}
