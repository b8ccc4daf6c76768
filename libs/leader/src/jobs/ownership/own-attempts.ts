import type { Clock, Timer } from '../../primitives/clock.js';
import type { DeclaredJob } from '../core/decide-job.js';
import type { AttemptEnd } from '../core/job-draft.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { EntryId, Ownership, StoredRow } from '../core/job-record.js';
import { type AttemptId, type ReportedEnd, isClosed, keyOf, rowOf } from './attempt-report.js';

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
  /** Calls the job's method. Returns a function that aborts the `AbortSignal` passed to that method. */
  call(attempt: StartedAttempt, settled: (end: CallEnd) => void): (abort: AttemptAbort) => void;
}

interface OwnAttemptsPorts {
  readonly clock: Clock;
  readonly ledger: JobLedger;
  /** Called when a job attempt has ended, or when the job's method finally settles after a timeout. */
  changed(name: string): void;
  /** Called when an attempt has ended and a leader has recorded a different outcome for it, in either order. */
  outcomeIgnored(row: StoredRow, end: ReportedEnd): void;
}

interface Attempt extends AttemptId {
  readonly row: StoredRow;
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

  constructor(private readonly ports: OwnAttemptsPorts) {}

  get hasOpen(): boolean {
    return this.open.size > 0;
  }

  /** The outcomes of this process's job attempts that are not in the replicated job records yet. */
  get ends(): readonly ReportedEnd[] {
    return [...this.open.values()].flatMap(({ end }) => end ?? []);
  }

  isBusy(name: string): boolean {
    return this.busy.has(name);
  }

  /** Whether a call of the method has timed out and has not settled. */
  isOverrunning(name: string): boolean {
    return this.busy.get(name)?.hasTimedOut === true;
  }

  endOf(name: string, start: EntryId): AttemptEnd | undefined {
    return this.open.get(keyOf({ name, start }))?.end;
  }

  start(job: RunnableJob, started: StartedAttempt): void {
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
    const abort = job.call(started, (end) => {
      this.busy.delete(attempt.name);
      attempt.abort = undefined;
      if (attempt.end === undefined) this.end(attempt, end);
      else this.ports.changed(attempt.name);
    });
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

  ledgerChanged(): void {
    const { ledger } = this.ports;
    for (const [key, attempt] of this.open) {
      if (isClosed(attempt, ledger)) {
        this.open.delete(key);
        if (attempt.end === undefined) this.revoke(attempt, 'A leader has recorded the attempt as interrupted.');
        else if (this.isOverruled(attempt)) this.ports.outcomeIgnored(attempt.row, attempt.end);
      } else if (rowOf(attempt, ledger)?.ownership?.isCancelled) this.revoke(attempt, 'The run was cancelled.');
    }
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
    if (!this.open.has(keyOf(attempt)) && end.outcome !== 'interrupted') this.ports.outcomeIgnored(row, attempt.end);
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
