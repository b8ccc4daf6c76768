import { JobLedger, type JobsEntry, type Schedule, type StoredRow, targetOf } from '@quorumkit/leader/internal/testing';
import { isDeepStrictEqual } from 'node:util';
import { GuaranteeViolation, assertionsOn } from './guarantee-violation.js';
import { type JobPlan, type PlannedJob, clocksGoBackAt } from './job-plan.js';
import { type Boot, OwnershipChecks } from './ownership-checks.js';
import { ProgressChecks } from './progress-checks.js';
import { ScheduleChecks } from './schedule-checks.js';
import { brokenId, isOneOffId } from './schedule-plan.js';

export interface Call {
  readonly name: string;
  readonly run: StoredRow;
  readonly data: string | undefined;
  /**
   * The simulation's global time of the call. All times in this file are global times, except those in the job
   * history's rows, which come from a leader's clock.
   */
  readonly at: number;
  readonly boot: Boot;
  hasReturned: boolean;
  hasSettled?: boolean;
  abortedBy?: 'timeout' | 'revoked';
}

/** What the simulation observed of one job or schedule. The stored job records are checked against this. */
interface Expected {
  readonly job: PlannedJob;
  readonly calls: Call[];
  readonly schedules: { readonly from: number; readonly schedule: Schedule }[];
  readonly acknowledgedKeys: Set<string>;
  readonly pauses: Span[];
  /** The end of the last term whose leader ran this job without recording its runs in the job history. */
  unrecordedAt?: number;
}

interface Span {
  readonly from: number;
  until: number;
}

/**
 * Compares the job records with what really happened. It computes due times arithmetically, independently of the
 * calendar code.
 */
export class JobChecks {
  /** The job records of an ideal member that applies every log entry immediately. */
  readonly ledger = new JobLedger();
  readonly ownership: OwnershipChecks;
  readonly progress: ProgressChecks;
  readonly schedules = new ScheduleChecks(this.ledger);
  /** True once a member without the job history has led. An idempotency key may then start a second manual run. */
  mayForgetKeys = false;
  /** A second copy of the job records in `ledger`, which keeps all history rows regardless of `historyMax`. */
  private readonly everything = new JobLedger();
  private readonly expectations = new Map<string, Expected>();

  constructor(private readonly plan: JobPlan) {
    this.ownership = new OwnershipChecks(plan, this.ledger);
    this.progress = new ProgressChecks(plan, this.ledger);
    for (const { name } of plan.jobs) this.expectation(name);
  }

  committed(term: number, entry: JobsEntry | undefined, now: number): void {
    const changes = entry === undefined || this.ledger.hasApplied(entry) ? [] : entry.changes;
    for (const [name, { state }] of entry === undefined ? this.ledger.jobs : [])
      if (state.ranUnrecorded) this.expectation(name).unrecordedAt = now;
    for (const change of changes) {
      this.ownership.committed(change);
      this.schedules.committed(change, { hasHistory: !this.mayForgetKeys });
    }
    this.ledger.apply(term, entry);
    const unlimited = entry?.changes.map((each) => ({
      ...each,
      state: each.state && { ...each.state, historyMax: 1e6 },
    }));
    this.everything.apply(term, entry && { ...entry, changes: unlimited ?? [] });
    for (const { name, state } of changes) {
      const expectation = this.expectation(name);
      if (state !== null && !isDeepStrictEqual(expectation.schedules.at(-1)?.schedule, state.schedule))
        expectation.schedules.push({ from: state.settledAt, schedule: state.schedule });
    }
  }

  acknowledged(name: string, key: string): void {
    this.expectation(name).acknowledgedKeys.add(key);
  }

  /** Records a period in which a job was paused, from the response to the pause request until the resume request. */
  paused(name: string, span: Span): void {
    this.expectation(name).pauses.push(span);
  }

  called(call: Call, caller: { readonly leads: boolean }): void {
    const { name, run } = call;
    const { job, calls, unrecordedAt = 0 } = this.expectation(name);
    const state = this.ledger.jobs.get(name)?.state;
    const must = assertionsOn(name, run);
    const isWithin = ({ from, until }: Span): boolean => run.dueAt > from && run.dueAt < until;
    must(caller.leads, 'Recorded Start', 'was called by a process that does not serve as leader');
    must(state?.open.includes(run) === true, 'Recorded Start', 'was called without a committed start');
    must(!state?.paused && !this.ledger.jobs.get(job.name)?.state.paused, 'Paused', 'was called while it was paused');
    this.ownership.called(call);
    this.schedules.called(call);
    must(run.attempt <= job.policy.retries + 1, 'Attempts', 'is one attempt too many');
    const isRepeated = calls.some((each) => isSameRun(each.run, run) && each.run.attempt >= run.attempt);
    must(!isRepeated, 'Attempts', 'was called twice');
    if (run.key === undefined) {
      const isOneOff = isOneOffId(targetOf(name).id);
      const last = isOneOff ? 0 : (calls.findLast((each) => each.run.key === undefined)?.run.dueAt ?? 0);
      must(this.plan.clocks === 'years off' || last <= run.dueAt, 'Attempts', 'was retried after a later time had run');
      must(run.attempt > 1 || run.dueAt > unrecordedAt, 'Attempts', 'may have run without a record');
      const wasPaused =
        this.plan.clocks === 'exact' && [job.name, name].some((each) => this.expectation(each).pauses.some(isWithin));
      must(!wasPaused || isOneOff, 'Paused', 'was caught up after a pause');
      const lateMs = (run.startedAt ?? 0) - run.dueAt;
      const heldUntil = Math.max(state?.heldUntil ?? 0, this.ledger.jobs.get(job.name)?.state.heldUntil ?? 0);
      const heldMs = Math.max(0, heldUntil - run.dueAt);
      const lateMsMax = job.handler?.alwaysRunsOnce ? Infinity : job.policy.lateMsMax + heldMs;
      const isEarly = lateMs < 0 && this.plan.clocks === 'exact';
      must(run.attempt > 1 || (!isEarly && lateMs <= lateMsMax), 'In Time', `was ${lateMs} ms late`);
    }
    calls.push(call);
  }

  agrees(member: string, ledger: JobLedger, { hasHistory }: { readonly hasHistory: boolean }): void {
    for (const [name, { state, history }] of this.ledger.jobs) {
      const own = ledger.jobs.get(name);
      // A member that lost its job records learns of a schedule only when it changes. A schedule without due times
      // never changes, so it may be missing.
      if (own === undefined && !hasHistory && targetOf(name).id !== undefined) continue;
      const isEqual = (one: unknown, other: unknown): boolean =>
        one === other || JSON.stringify(one) === JSON.stringify(other);
      const hasRows = (): boolean =>
        own?.history.length === history.length && history.every((row, at) => isEqual(row, own.history[at]));
      if (!isEqual(own?.state, state) || (hasHistory && !hasRows()))
        throw new GuaranteeViolation('Agreement', `${member} has another record of job ${name}`);
    }
  }

  /**
   * Runs the final checks, and returns the number of runs in the job history for each outcome or skip reason.
   *
   * @param calm - The period in which there were no faults and no job was paused.
   */
  atRest(calm: Span): Record<string, number> {
    const counts: Record<string, number> = {};
    this.schedules.atRest();
    for (const [name, expectation] of this.expectations) {
      const { id } = targetOf(name);
      if (id === brokenId) continue;
      const { state, history = [] } = this.everything.jobs.get(name) ?? {};
      for (const row of state?.open ?? []) assertionsOn(name, row)(false, 'One Outcome', 'has no final outcome');
      if (isOneOffId(id)) checkOnce(name, state?.schedule, history);
      else checkDueTimes(expectation, history, calm.until);
      // Normally each job must have run since the faults ended. If a job blocks its process, or schedules compete for a
      // concurrency limit, it is enough that any job has run.
      const isHindered = this.plan.jobs.some(({ blocks }) => blocks);
      const runs =
        expectation.job.handler === undefined && !isHindered ? [expectation] : [...this.expectations.values()];
      const hasRun = runs.some(({ calls }) => calls.some(({ at }) => at >= calm.from));
      if (nextDueTime(expectation, calm.from) < calm.until && !hasRun)
        throw new GuaranteeViolation('In Time', `job ${name} has not run since the faults ended`);
      for (const row of history) {
        if (!isOneOffId(id) || row === history.findLast((each) => isSameRun(each, row))) checkOutcome(expectation, row);
        counts[row.reason ?? row.outcome] = (counts[row.reason ?? row.outcome] ?? 0) + 1;
      }
      for (const key of expectation.acknowledgedKeys) {
        const { length } = history.filter((row) => row.key === key);
        if (length === 0 || (length > 1 && !this.mayForgetKeys))
          throw new GuaranteeViolation('Once a Key', `job ${name} has ${length} runs for ${key}`);
      }
    }
    return counts;
  }

  private expectation(name: string): Expected {
    const job = this.plan.jobs.find((each) => each.name === targetOf(name).job) as PlannedJob;
    return this.expectations.getOrInsert(name, {
      job,
      calls: [],
      schedules: [],
      acknowledgedKeys: new Set(),
      pauses: [],
    });
  }
}

/** Checks that a one-off run has further history rows only if it was missed and then scheduled again. */
function checkOnce(name: string, schedule: Schedule | undefined, history: readonly StoredRow[]): void {
  const rows = history.filter(({ key }) => key === undefined);
  if (schedule?.kind === 'once' && schedule.at > 0 && !rows.some(({ dueAt }) => dueAt === schedule.at))
    throw new GuaranteeViolation('One Outcome', `${name} has no row`);
  for (const row of rows.filter(({ outcome }) => outcome !== 'missed'))
    assertionsOn(name, row)(rows.findLast(({ dueAt }) => dueAt === row.dueAt) === row, 'One Outcome', 'has two rows');
}

function checkDueTimes(expectation: Expected, history: readonly StoredRow[], through: number): void {
  const rows = history.filter(({ key }) => key === undefined).sort((one, other) => one.dueAt - other.dueAt);
  const begin = expectation.schedules[0]?.from ?? 0;
  let covered = -Infinity;
  const noGapBefore = (instant: number): void => {
    const due = nextDueTime(expectation, Math.max(begin, covered));
    if (due < Math.min(instant, through))
      throw new GuaranteeViolation(
        'One Outcome',
        `${new Date(due).toISOString()} of job ${expectation.job.name} has no row`,
      );
  };
  for (const row of rows) {
    const must = assertionsOn(expectation.job.name, row);
    must(row.dueAt > covered, 'One Outcome', 'has two rows');
    must(nextDueTime(expectation, row.dueAt - 1) === row.dueAt, 'One Outcome', 'was never due');
    noGapBefore(row.dueAt);
    covered = row.lastDueAt ?? row.dueAt;
    if (row.count === undefined) continue;
    must(row.count <= 1000, 'In Time', `held the leader up while it counted ${row.count} times`);
    const stepMs = nextDueTime(expectation, row.dueAt) - row.dueAt;
    must(covered === row.dueAt + (row.count - 1) * stepMs, 'One Outcome', `does not stand for ${row.count} times`);
  }
  noGapBefore(Infinity);
}

function checkOutcome({ job, calls }: Expected, row: StoredRow): void {
  const must = assertionsOn(job.name, row);
  const through = row.lastDueAt ?? row.dueAt;
  const last = calls.findLast(({ run }) => run.key === row.key && run.dueAt >= row.dueAt && run.dueAt <= through);
  must((last?.run.attempt ?? 0) <= row.attempt, 'True Outcome', 'was called more often than its row records');
  if (row.outcome === 'done')
    must(last?.run.attempt === row.attempt && last.hasReturned, 'True Outcome', 'is done, and no such call returned');
}

function nextDueTime({ schedules }: Expected, after: number): number {
  for (const [offset, { from, schedule }] of schedules.entries()) {
    if (schedule.kind === 'once') continue;
    const [seconds = '', , hours] = schedule.kind === 'cron' ? schedule.expression.split(' ') : [];
    const [anchor, stepMs] =
      schedule.kind === 'interval' ? [from, schedule.everyMs] : [0, 1000 * Number(seconds.slice(2))];
    const since = offset === 0 ? after : Math.max(after, from);
    const due = anchor + stepMs * Math.ceil((since + 1 - anchor) / stepMs);
    if (due <= (schedules[offset + 1]?.from ?? Infinity) && (hours !== '2' || due < clocksGoBackAt)) return due;
  }
  return Infinity;
}

function isSameRun(one: StoredRow, other: StoredRow): boolean {
  return one.dueAt === other.dueAt && one.key === other.key;
}
