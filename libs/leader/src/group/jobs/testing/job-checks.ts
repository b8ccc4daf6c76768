import { isDeepStrictEqual } from 'node:util';
import type { Schedule } from '../calendar/schedule.js';
import { JobLedger } from '../core/job-ledger.js';
import type { JobsEntry, StoredRow } from '../core/job-record.js';
import { type JobPlan, type PlannedJob, clocksGoBackAt } from './job-plan.js';

export class BrokenPromise extends Error {
  constructor(
    readonly promise: string,
    detail: string,
  ) {
    super(detail);
  }
}

export interface Call {
  readonly run: StoredRow;
  /** By the true time, as all times here that are not of a row. */
  readonly at: number;
  hasReturned: boolean;
}

/** What has really happened to one job. */
interface Truth {
  readonly job: PlannedJob;
  readonly calls: Call[];
  readonly schedules: { readonly from: number; readonly schedule: Schedule }[];
  readonly acknowledgedKeys: Set<string>;
  readonly pauses: Span[];
}

interface Span {
  readonly from: number;
  until: number;
}

/** Compares the record with what happened. Due times are worked out here by arithmetic, without the calendar. */
export class JobChecks {
  /** Of a member that has applied every entry at once. */
  readonly ledger = new JobLedger();
  /** In which an earlier release ran the jobs. */
  readonly unrecorded: Span[] = [];
  /** A member has led that began with the snapshot of an earlier release. */
  mayForgetKeys = false;
  private readonly truths: ReadonlyMap<string, Truth>;

  constructor(private readonly plan: JobPlan) {
    this.truths = new Map(
      plan.jobs.map((job) => [job.name, { job, calls: [], schedules: [], acknowledgedKeys: new Set(), pauses: [] }]),
    );
  }

  committed(term: number, entry: JobsEntry | undefined): void {
    this.ledger.apply(term, entry);
    for (const { name, state } of entry?.changes ?? []) {
      const { schedules } = this.truth(name);
      if (state !== null && !isDeepStrictEqual(schedules.at(-1)?.schedule, state.schedule))
        schedules.push({ from: state.settledAt, schedule: state.schedule });
    }
  }

  acknowledged(name: string, key: string): void {
    this.truth(name).acknowledgedKeys.add(key);
  }

  /** From a pause's answer until a resume is asked for. */
  paused(name: string, span: Span): void {
    this.truth(name).pauses.push(span);
  }

  called(name: string, call: Call, caller: { readonly leads: boolean; readonly isBusy: boolean }): void {
    const { job, calls, pauses } = this.truth(name);
    const { run } = call;
    const state = this.ledger.jobs.get(name)?.state;
    const must = demandsOn(name, run);
    const isWithin = ({ from, until }: Span): boolean => run.dueAt > from && run.dueAt < until;
    must(caller.leads, 'Recorded Start', 'was called by a process that does not serve as leader');
    must(state?.open.includes(run) === true, 'Recorded Start', 'was called without a committed start');
    must(state?.paused === false, 'Paused', 'was called while its job was paused');
    must(!caller.isBusy, 'No Overlap', 'was called while the last call went on');
    must(run.attempt <= job.policy.retries + 1, 'Attempts', 'is one attempt too many');
    const isRepeated = calls.some((each) => isSameRun(each.run, run) && each.run.attempt >= run.attempt);
    must(!isRepeated, 'Attempts', 'was called twice');
    if (run.key === undefined) {
      const last = calls.findLast((each) => each.run.key === undefined)?.run.dueAt ?? 0;
      must(this.plan.clocks === 'years off' || last <= run.dueAt, 'Attempts', 'was retried after a later time had run');
      must(!this.unrecorded.some(isWithin), 'Attempts', 'had been run by an earlier release');
      must(this.plan.clocks !== 'exact' || !pauses.some(isWithin), 'Paused', 'was caught up after a pause');
      const lateMs = (run.startedAt ?? 0) - run.dueAt;
      must(run.attempt > 1 || (lateMs >= 0 && lateMs <= job.policy.lateMsMax), 'In Time', `was ${lateMs} ms late`);
    }
    calls.push(call);
  }

  /** A leader hands over, and none of its methods runs. */
  handedOver(term: number): void {
    for (const [name, { state }] of this.ledger.jobs)
      for (const row of state.term === term ? state.open : [])
        demandsOn(name, row)(row.outcome !== 'running', 'True Outcome', 'had ended, and was left to be interrupted');
  }

  agrees(member: string, ledger: JobLedger, { hasHistory }: { readonly hasHistory: boolean }): void {
    for (const [name, { state, history }] of this.ledger.jobs) {
      const own = ledger.jobs.get(name);
      const isEqual = (one: unknown, other: unknown): boolean =>
        one === other || JSON.stringify(one) === JSON.stringify(other);
      const hasRows = (): boolean =>
        own?.history.length === history.length && history.every((row, at) => isEqual(row, own.history[at]));
      if (!isEqual(own?.state, state) || (hasHistory && !hasRows()))
        throw new BrokenPromise('Agreement', `${member} has another record of job ${name}`);
    }
  }

  /** @param calm when nothing went wrong, and no job was paused */
  atRest(calm: Span): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const [name, truth] of this.truths) {
      const { state, history = [] } = this.ledger.jobs.get(name) ?? {};
      for (const row of state?.open ?? []) demandsOn(name, row)(false, 'One Outcome', 'has no final outcome');
      if (nextDueTime(truth, calm.from) < calm.until && !truth.calls.some(({ at }) => at >= calm.from))
        throw new BrokenPromise('In Time', `job ${name} has not run since the faults ended`);
      checkDueTimes(truth, history, calm.until);
      for (const row of history) {
        checkOutcome(truth, row);
        counts[row.reason ?? row.outcome] = (counts[row.reason ?? row.outcome] ?? 0) + 1;
      }
      for (const key of truth.acknowledgedKeys) {
        const { length } = history.filter((row) => row.key === key);
        if (length === 0 || (length > 1 && !this.mayForgetKeys))
          throw new BrokenPromise('Once a Key', `job ${name} has ${length} runs for ${key}`);
      }
    }
    return counts;
  }

  private truth(name: string): Truth {
    return this.truths.get(name) as Truth;
  }
}

function checkDueTimes(truth: Truth, history: readonly StoredRow[], through: number): void {
  const rows = history.filter(({ key }) => key === undefined).sort((one, other) => one.dueAt - other.dueAt);
  const begin = truth.schedules[0]?.from ?? 0;
  let covered = -Infinity;
  const noGapBefore = (instant: number): void => {
    const due = nextDueTime(truth, Math.max(begin, covered));
    if (due < Math.min(instant, through))
      throw new BrokenPromise('One Outcome', `${new Date(due).toISOString()} of job ${truth.job.name} has no row`);
  };
  for (const row of rows) {
    const must = demandsOn(truth.job.name, row);
    must(row.dueAt > covered, 'One Outcome', 'has two rows');
    must(nextDueTime(truth, row.dueAt - 1) === row.dueAt, 'One Outcome', 'was never due');
    noGapBefore(row.dueAt);
    covered = row.lastDueAt ?? row.dueAt;
    if (row.count === undefined) continue;
    must(row.count <= 1000, 'In Time', `held the leader up while it counted ${row.count} times`);
    const stepMs = nextDueTime(truth, row.dueAt) - row.dueAt;
    must(covered === row.dueAt + (row.count - 1) * stepMs, 'One Outcome', `does not stand for ${row.count} times`);
  }
  noGapBefore(Infinity);
}

function checkOutcome({ job, calls }: Truth, row: StoredRow): void {
  const must = demandsOn(job.name, row);
  const through = row.lastDueAt ?? row.dueAt;
  const last = calls.findLast(({ run }) => run.key === row.key && run.dueAt >= row.dueAt && run.dueAt <= through);
  must((last?.run.attempt ?? 0) <= row.attempt, 'True Outcome', 'was called more often than its row says');
  if (row.outcome === 'done')
    must(last?.run.attempt === row.attempt && last.hasReturned, 'True Outcome', 'is done, and no such call returned');
}

function nextDueTime({ schedules }: Truth, after: number): number {
  for (const [offset, { from, schedule }] of schedules.entries()) {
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

function demandsOn(job: string, { dueAt, key, attempt }: StoredRow) {
  return (holds: boolean, promise: string, otherwise: string): void => {
    if (holds) return;
    throw new BrokenPromise(
      promise,
      `${key ?? new Date(dueAt).toISOString()} of job ${job} (attempt ${attempt}) ${otherwise}`,
    );
  };
}
