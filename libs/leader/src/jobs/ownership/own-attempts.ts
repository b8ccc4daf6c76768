import type { Clock, Timer } from '../../primitives/clock.js';
import type { DeclaredJob } from '../core/decide-job.js';
import type { AttemptEnd } from '../core/job-draft.js';
import type { JobLedger } from '../core/job-ledger.js';
import { type AttemptOwner, type EntryId, type Ownership, type StoredRow, runningRowOf } from '../core/job-record.js';
import { describeLostStart } from './attempt-messages.js';
import { type AttemptId, type ReportedEnd, isClosed, keyOf, rowOf } from './attempt-report.js';
import { willRetry } from './retry-forecast.js';

/** How many recorded outcomes are remembered, to be reported again if the server loses them. */
const closedMax = 1000;

/** A job attempt whose start is committed to the replicated log. */
export interface StartedAttempt {
  /** The key of the job or schedule in the replicated job records. See `recordName`. */
  readonly name: string;
  readonly row: StoredRow;
  /** The schedule's payload, as JSON. */
  readonly data: string | undefined;
}

export interface AttemptAbort {
  /** `revoked`: the attempt was cancelled, or a leader has recorded it as interrupted. */
  readonly kind: 'timeout' | 'revoked';
  readonly why: string;
}

export type CallEnd = Omit<AttemptEnd, 'endedAt'>;

export interface RunnableJob extends DeclaredJob {
  /** True while the job's method is running because of `fireOnTick()`. Such a call is not recorded in the history. */
  readonly isFired?: boolean;
  /**
   * Calls the job's method. Returns a function that aborts the `AbortSignal` passed to that method.
   *
   * @param willRetry - Returns whether another attempt follows if this one ends now in the given way.
   */
  call(
    attempt: StartedAttempt,
    settled: (end: CallEnd) => void,
    willRetry: (end: CallEnd) => boolean,
  ): (abort: AttemptAbort) => void;
}

interface OwnAttemptsPorts {
  readonly clock: Clock;
  readonly ledger: JobLedger;
  readonly owner: AttemptOwner;
  warn(text: string): void;
  /** Called when a job attempt has ended, or when the job's method finally settles after a timeout. */
  changed(name: string): void;
  /** Called when an attempt has ended and a leader has recorded a different outcome for it, in either order. */
  outcomeIgnored(row: StoredRow, end: ReportedEnd): void;
}

interface Attempt extends AttemptId {
  start: EntryId;
  row: StoredRow;
  /** Set while the scheduler may start the attempt's run again, which restores the record that the server lost. */
  awaitsRecord?: boolean;
  end?: ReportedEnd;
  abort?: ((abort: AttemptAbort) => void) | undefined;
  timeout?: Timer;
  hasTimedOut?: true;
}

/** Tracks each job attempt that this process started until its method settles, even after leadership is lost. */
export class OwnAttempts {
  /** Attempts whose method has not settled, by name. */
  private readonly busy = new Map<string, Attempt>();
  /** Job attempts whose outcome is not in the replicated job records yet. */
  private readonly open = new Map<string, Attempt>();
  /** The latest attempts whose outcome was recorded, oldest first. */
  private readonly closed = new Map<string, Attempt>();
  /** Attempts whose start the server has lost, by name. */
  private readonly orphans = new Map<string, Attempt>();
  private suspended = false;

  constructor(private ports: OwnAttemptsPorts) {}

  get isSuspended(): boolean {
    return this.suspended;
  }

  get hasOpen(): boolean {
    return this.open.size > 0;
  }

  /** The outcomes of this process's job attempts that are not in the replicated job records yet. */
  get ends(): readonly ReportedEnd[] {
    return [...this.open.values()].flatMap(({ end }) => end ?? []);
  }

  isBusy(name: string): boolean {
    return this.busy.has(name) && this.busy.get(name)?.awaitsRecord !== true;
  }

  /** Whether a call of the method has timed out and has not settled. */
  isOverrunning(name: string): boolean {
    return this.busy.get(name)?.hasTimedOut === true;
  }

  endOf(name: string, start: EntryId): AttemptEnd | undefined {
    return this.open.get(keyOf({ name, start }))?.end;
  }

  start(job: RunnableJob, started: StartedAttempt): void {
    if (this.startOrphan(started)) return;
    const { clock } = this.ports;
    const attempt = this.add(started.name, started.row);
    this.busy.set(attempt.name, attempt);
    const { timeoutMs } = job.policy;
    if (timeoutMs !== undefined)
      attempt.timeout = clock.setTimer(clock.now() + timeoutMs, () => {
        const error = `The run timed out after ${timeoutMs} ms (timeoutMs).`;
        attempt.hasTimedOut = true;
        this.end(attempt, { outcome: 'failed', error });
        abort({ kind: 'timeout', why: error });
      });
    const settled = (end: CallEnd): void => {
      this.busy.delete(attempt.name);
      attempt.abort = undefined;
      if (attempt.end === undefined) this.end(attempt, end);
      else this.ports.changed(attempt.name);
    };
    const abort = job.call(started, settled, (end) => this.willRetry(job, attempt, end));
    attempt.abort = abort;
  }

  /**
   * Records that this process will not call the job's method, although the attempt's start may be committed. The next
   * leader starts the attempt again under the same number.
   */
  skip(name: string, row: StoredRow): void {
    this.end(this.add(name, row), { outcome: 'notCalled' });
  }

  /**
   * Marks all running attempts as interrupted, because the process is shutting down without waiting for their methods.
   */
  abandon(): void {
    const error = 'The process shut down before the method had finished.';
    for (const attempt of this.busy.values())
      if (attempt.end === undefined) this.end(attempt, { outcome: 'interrupted', error });
  }

  /** Ignores the ledger until `resume`, because the server has lost writes and a new replica reads the log again. */
  suspend(ports: OwnAttemptsPorts): void {
    this.ports = ports;
    this.suspended = true;
  }

  /** Matches the attempts with what the server still has. Call it when the ledger has caught up with the log. */
  resume(): void {
    if (!this.suspended) return;
    const { ledger, owner } = this.ports;
    const unmatched = new Map(this.open);
    this.open.clear();
    for (const [name, { state }] of ledger.jobs) {
      const row = runningRowOf(state);
      if (row?.ownership?.owner.bootId !== owner.bootId) continue;
      const key = keyOf({ name, start: row.ownership.start });
      const known = unmatched.get(key) ?? this.closed.get(key);
      unmatched.delete(key);
      if (known !== undefined) this.open.set(key, known);
      else if (!this.adopt(name, row))
        this.end(this.add(name, row), { outcome: 'interrupted', error: 'The server has lost the outcome.' });
    }
    for (const attempt of unmatched.values()) {
      if (attempt.end?.outcome === 'notCalled') continue;
      attempt.awaitsRecord = true;
      this.orphans.set(attempt.name, attempt);
      if (attempt.end !== undefined) this.ports.warn(describeLostStart(attempt.name, attempt.row, attempt.end.outcome));
    }
    this.suspended = false;
    for (const { name } of this.open.values()) this.ports.changed(name);
  }

  ledgerChanged(): void {
    if (this.suspended) return;
    const { ledger, owner } = this.ports;
    for (const orphan of this.orphans.values()) {
      const { bootId } = runningRowOf(ledger.jobs.get(orphan.name)?.state)?.ownership?.owner ?? owner;
      if (bootId !== owner.bootId)
        this.revoke(orphan, 'The server has lost the start of the attempt, and another process now runs the job.');
    }
    for (const [key, attempt] of this.open) {
      if (isClosed(attempt, ledger)) {
        this.close(key, attempt);
        if (attempt.end === undefined) this.revoke(attempt, 'A leader has recorded the attempt as interrupted.');
        else if (this.isOverruled(attempt)) this.ports.outcomeIgnored(attempt.row, attempt.end);
      } else if (rowOf(attempt, ledger)?.ownership?.isCancelled) this.revoke(attempt, 'The run was cancelled.');
    }
  }

  /** Handles a start for a job that has an orphan. Returns false if the method must be called as usual. */
  private startOrphan({ name, row }: StartedAttempt): boolean {
    const orphan = this.orphans.get(name);
    if (orphan === undefined) return false;
    if (this.adopt(name, row)) return true;
    orphan.awaitsRecord = false;
    if (!this.busy.has(name)) return false;
    this.skip(name, row);
    return true;
  }

  /** Makes `row` the record of the job's orphan if both belong to the same run, and returns whether they do. */
  private adopt(name: string, row: StoredRow): boolean {
    const orphan = this.orphans.get(name);
    if (orphan?.row.dueAt !== row.dueAt || orphan.row.key !== row.key || orphan.row.attempt < row.attempt) return false;
    const { start } = row.ownership as Ownership;
    Object.assign(orphan, { row, start, awaitsRecord: false, end: orphan.end && { ...orphan.end, start } });
    this.orphans.delete(name);
    this.open.set(keyOf(orphan), orphan);
    this.ports.changed(name);
    return true;
  }

  private willRetry({ policy }: RunnableJob, attempt: Attempt, callEnd: CallEnd): boolean {
    const end = attempt.end ?? { ...callEnd, endedAt: this.ports.clock.epochMs() };
    if (end.outcome === 'done') return false;
    const isRecordLost = this.suspended || this.orphans.get(attempt.name) === attempt;
    if (isRecordLost) return end.isFinal !== true && attempt.row.attempt <= policy.retries;
    return willRetry(attempt, end, this.ports.ledger);
  }

  private close(key: string, attempt: Attempt): void {
    this.open.delete(key);
    this.closed.set(key, attempt);
    if (this.closed.size > closedMax) this.closed.delete(this.closed.keys().next().value as string);
  }

  private add(name: string, row: StoredRow): Attempt {
    const attempt = { name, row, start: (row.ownership as Ownership).start };
    this.open.set(keyOf(attempt), attempt);
    return attempt;
  }

  private end(attempt: Attempt, end: CallEnd): void {
    const { name, start, row } = attempt;
    attempt.timeout?.cancel();
    attempt.end = { ...end, name, start, endedAt: this.ports.clock.epochMs() };
    if (this.orphans.get(name) === attempt) this.ports.warn(describeLostStart(name, row, end.outcome));
    else if (!this.open.has(keyOf(attempt)) && end.outcome !== 'interrupted')
      this.ports.outcomeIgnored(row, attempt.end);
    this.ports.changed(name);
  }

  private revoke(attempt: Attempt, why: string): void {
    const { abort } = attempt;
    attempt.abort = undefined;
    if (attempt.end === undefined) abort?.({ kind: 'revoked', why });
  }

  private isOverruled({ name, row, end }: Attempt): boolean {
    const { state, history = [] } = this.ports.ledger.jobs.get(name) ?? {};
    // A one-off run that was missed and scheduled again has several rows, of which the last one counts.
    const recorded = [...history, ...(state?.open ?? [])].findLast(
      ({ dueAt, key }) => dueAt === row.dueAt && key === row.key,
    );
    if (recorded === undefined || (end?.outcome !== 'done' && end?.outcome !== 'failed')) return false;
    return recorded.attempt === row.attempt ? recorded.outcome !== end.outcome : end.outcome === 'done';
  }
}
