import {
  JobLedger,
  type JobRequest,
  type JobResponse,
  type JobsEntry,
  recordName,
  runningRowOf,
  type StartedAttempt,
  type StoredBatch,
  type StoredRow,
  targetOf,
} from '@quorumkit/leader/internal/testing';
import { GuaranteeViolation, assertionsOn } from './guarantee-violation.js';
import { type DueTime, type Period, RequestModel, timesOf } from './request-model.js';

const cronStepMsMax = 2000;

/** A stored batch, with the time at which it was really stored. Its `storedAt` comes from the caller's clock. */
export type TimedBatch = StoredBatch & { readonly at: number };

/** Compares what leaders make of the stored requests with the `RequestModel`. */
export class RequestChecks {
  /** The job records of an ideal member that applies every log entry immediately. */
  readonly ledger = new JobLedger();
  /** The periods in which a leader was neither dead nor frozen. */
  readonly awake: Period[] = [];
  readonly calls: (StartedAttempt & { readonly at: number })[] = [];
  /** The number of batches that have been applied. The model includes exactly these. */
  applied = 0;
  private readonly model = new RequestModel();
  private storedBeforeTerm = 0;
  private lastKillAt = 0;
  /** For each entry, how many batches were stored before it was committed. */
  private readonly storedBefore = new Map<string, number>();
  /** The schedules for which a running attempt settled a due time ahead of a request, which then took effect later. */
  private readonly delayed = new Set<string>();

  constructor(private readonly stored: readonly TimedBatch[]) {}

  committed(term: number, entry: JobsEntry | undefined, now: number): void {
    const { stored, ledger } = this;
    if (entry === undefined) [this.storedBeforeTerm, this.lastKillAt] = [stored.length, now];
    else this.storedBefore.set(`${term}.${entry.sequence}`, stored.length);
    for (const { name, state, rows } of entry?.changes ?? []) {
      const wasRunning = runningRowOf(ledger.jobs.get(name)?.state) !== undefined;
      const isAhead = ({ dueAt, outcome }: StoredRow): boolean =>
        outcome === 'missed' && dueAt > (stored[this.applied]?.at ?? Infinity);
      if (wasRunning && rows.some(isAhead)) this.delayed.add(name);
      const isEarly = !wasRunning && runningRowOf(state) !== undefined && this.applied < this.storedBeforeTerm;
      check(!isEarly, `${name} started before the requests of earlier terms were applied`);
    }
    ledger.apply(term, entry);
    for (const { id, answers: responses } of entry?.requests?.results ?? []) {
      const batch = stored[this.applied++];
      check(id === batch?.id, `${id} was applied instead of ${batch?.id}`);
      for (const [offset, request] of batch.requests.entries()) this.decided(request, responses[offset], batch.at);
    }
  }

  called(call: StartedAttempt, at: number): void {
    const { name, row, data } = call;
    const { id } = targetOf(name);
    const { model } = this;
    const must = assertionsOn(name, row);
    const { term, sequence } = row.ownership?.start ?? {};
    const ahead = this.storedBefore.get(`${term}.${sequence}`) ?? Infinity;
    must(this.applied >= ahead, 'Requests First', 'was called before the requests ahead of its start were applied');
    const current = model.current(id);
    must(current !== undefined, 'Requests First', 'was called although it was unscheduled');
    must(!model.isPaused(id), 'Requests First', 'was called although it was paused');
    must(!model.isCancelled(id, row), 'Requests First', 'was called although it was cancelled');
    const isRepeated = this.calls.some((each) => each.name === name && isSameRun(each.row, row));
    must(row.attempt === 1 && !isRepeated, 'Attempts', 'was not called as its first and only attempt');
    this.calls.push({ ...call, at });
    if (row.key !== undefined || current === undefined) return;
    const isDue = timesOf(current.schedule, { from: row.dueAt - 1, until: row.dueAt }).includes(row.dueAt);
    must(isDue && data === current.data, 'Requests First', 'was called although its schedule was replaced');
    must(row.dueAt <= at, 'In Time', 'was called early');
  }

  /** Call it when no schedule has a due time left. Due times are compared only if the callers' clocks are exact. */
  atRest({ isExact, now }: { readonly isExact: boolean; readonly now: number }): void {
    const { stored, model } = this;
    check(this.applied === stored.length, `only ${this.applied} of ${stored.length} slots were applied`);
    for (const id of model.ids) {
      const name = recordName({ job: 'h', id });
      const { state, history = [] } = this.ledger.jobs.get(name) ?? {};
      check(state?.data === model.current(id)?.data, `${name} does not have the data of its last request`);
      for (const row of state?.open ?? []) assertionsOn(name, row)(false, 'Progress', 'has no final outcome');
      for (const row of history) this.checkAttempts(name, row);
      if (isExact && !this.delayed.has(name)) this.checkDueTimes(id, model.dueTimesOf(id, now), history);
    }
  }

  private decided(request: JobRequest, response: JobResponse | undefined, at: number): void {
    const { kind, id } = request;
    if (response?.kind === 'invalid' && this.hasStarted(request)) return;
    const isAccepted = response?.kind === 'recorded' && !(kind === 'unschedule' && response.replayed);
    check(isAccepted === this.model.apply(request, at), `${kind} of ${id} has the result ${JSON.stringify(response)}`);
  }

  /** Whether the request schedules a one-off run that has started. Every batch has other data. */
  private hasStarted(request: JobRequest): boolean {
    if (request.kind !== 'schedule' || request.schedule.kind !== 'once') return false;
    const { at } = request.schedule;
    const { state, history = [] } = this.ledger.jobs.get(recordName(request)) ?? {};
    return [...history, ...(state?.open ?? [])].some(({ dueAt, key, attempt }) => dueAt === at && !key && attempt > 0);
  }

  private checkAttempts(name: string, row: StoredRow): void {
    const wasCalled = this.calls.some((each) => each.name === name && isSameRun(each.row, row));
    const wasKilled = row.outcome === 'interrupted' && (row.startedAt ?? 0) <= this.lastKillAt;
    const isTrue = wasKilled || row.attempt === Number(wasCalled);
    assertionsOn(name, row)(isTrue, 'True Outcome', `records ${row.attempt} attempts`);
  }

  private checkDueTimes(id: string, dueTimes: readonly DueTime[], history: readonly StoredRow[]): void {
    const name = recordName({ job: 'h', id });
    const rows = history.filter(({ key }) => key === undefined);
    for (const row of rows) {
      const wasDue = dueTimes.some(({ dueAt }) => dueAt === row.dueAt);
      assertionsOn(name, row)(wasDue, 'Stored Time', 'has a row, although it was not due by the stored requests');
    }
    for (const { dueAt, isDropped, replacedAt } of dueTimes) {
      const own = rows.filter((row) => row.dueAt <= dueAt && dueAt <= (row.lastDueAt ?? row.dueAt));
      const { reason, outcome } = own[0] ?? {};
      const must = assertionsOn(name, { dueAt, outcome: 'missed', attempt: 0 });
      must(own.length === 1, 'Stored Time', `was due by the stored requests, and has ${own.length} rows`);
      const isCancelled = reason === 'cancelled' && (replacedAt !== Infinity || this.model.isCancelled(id, { dueAt }));
      if (isCancelled) continue;
      if (isDropped) must(reason === 'paused', 'Stored Time', `was due during a pause, and is ${reason ?? outcome}`);
      else if (reason === 'paused')
        must(this.couldWait(id, dueAt, replacedAt), 'Stored Time', 'was dropped by a pause that it missed');
      else must(reason === undefined || id.startsWith('cron'), 'Progress', `was missed: ${reason}`);
    }
  }

  /**
   * Whether the run could have been waiting before the end of a later pause: because a leader was there to queue it, or
   * because a new schedule carried it over.
   */
  private couldWait(id: string, dueAt: number, replacedAt: number): boolean {
    const wasQueuedBy = (end: number): boolean =>
      (replacedAt <= end && (replacedAt < dueAt + cronStepMsMax || !id.startsWith('cron'))) ||
      this.awake.some(({ from, until }) => from <= end && until >= dueAt);
    return this.model.pausesOf(id).some(({ until }) => until >= dueAt && wasQueuedBy(until));
  }
}

function isSameRun(one: StoredRow, other: StoredRow): boolean {
  return one.dueAt === other.dueAt && one.key === other.key;
}

function check(holds: boolean, otherwise: string): asserts holds {
  if (!holds) throw new GuaranteeViolation('Stored Requests', otherwise);
}
