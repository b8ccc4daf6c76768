import { detailBytesOf, dropDetails } from './failure-details.js';
import {
  type AppliedRequests,
  type EntryId,
  type JobChange,
  type JobCoverage,
  type JobState,
  type JobsEntry,
  type RequestPosition,
  type StoredRow,
  bytesOf,
} from './job-record.js';
import type { JobResponse } from './job-request.js';
import { evictableOffsetOf } from './last-outcome.js';
import { recordName, targetOf } from './record-name.js';
import { type Span, spanFrom } from './run-spans.js';

/** The size limit for the run history of all jobs of a group. It is needed because every snapshot contains it. */
const historyBytesMax = 16 * 2 ** 20;
/** Added to the job history's size limit for each schedule created at runtime, so that each keeps its newest rows. */
const bytesPerSchedule = 1024;
/**
 * The job history is trimmed to this share of its size limit. Trimming visits every job, so it frees extra space in
 * order to run rarely.
 */
const trimmedShare = 0.9;
/** Failure details have their own limit, so that they evict no row. */
const allDetailBytesMax = 4 * 2 ** 20;
const keysMax = 10_000;
/**
 * How many stored batches of job requests (see `RequestLog`) have their responses remembered. A caller collects its
 * responses as soon as its batch is applied.
 */
const resultsMax = 1024;
/**
 * The name of a fake job, which no real job can have. Snapshots use an idempotency key of this job to store how far the
 * queue of requests to the scheduler (`RequestLog`) has been applied.
 */
export const positionRecord = recordName({ job: '', id: '' });

export interface RecordedJob {
  readonly state: JobState;
  /** The finished and missed runs, in the order in which they got their final outcome. */
  readonly history: readonly StoredRow[];
}

interface LedgerJob {
  state: JobState;
  history: StoredRow[];
  bytes: number;
}

export interface JobsSnapshot {
  readonly term: number;
  readonly sequence: number;
  readonly jobs: readonly (RecordedJob & { readonly name: string })[];
  readonly keys: readonly (readonly [keyAndJob: string, dueAt: number])[];
  readonly coverage?: JobCoverage | undefined;
}

/** The replicated record of a group's jobs. It only stores the leaders' decisions, and never reads a clock. */
export class JobLedger {
  private readonly ledgerJobs = new Map<string, LedgerJob>();
  private keys = new Map<string, number>();
  private position = { term: 0, sequence: 0 };
  private bytes = 0;
  private detailBytes = 0;
  private schedules = 0;
  private readonly active = new Set<string>();
  private dataBytes = 0;
  private published: JobCoverage | undefined;
  private requestsApplied: RequestPosition | undefined;
  /**
   * The responses to the job requests stored in the `RequestLog`, by batch id. Snapshots omit them, because only a live
   * process awaits them.
   */
  private readonly results = new Map<string, readonly JobResponse[]>();

  get jobs(): ReadonlyMap<string, RecordedJob> {
    return this.ledgerJobs;
  }

  /** The record names of the schedules that have a due time or an unfinished run left. */
  get activeSchedules(): ReadonlySet<string> {
    return this.active;
  }

  /** The total size of the data of the `activeSchedules`. */
  get activeDataBytes(): number {
    return this.dataBytes;
  }

  /** The jobs and handlers that are recorded, or that the newest leader knows of. */
  get names(): readonly string[] {
    const { has = [], lacks = [] } = this.published ?? {};
    return [...[...this.ledgerJobs.keys()].filter((name) => targetOf(name).id === undefined), ...has, ...lacks];
  }

  get hasHandler(): boolean {
    for (const { state } of this.ledgerJobs.values()) if (state.isHandler) return true;
    return false;
  }

  /** The jobs that the leader of the newest term can and cannot run, as it has published them. */
  get coverage(): JobCoverage | undefined {
    return this.published;
  }

  /** Returns which jobs the given term's leader can and cannot run, or undefined until it has published that. */
  coverageIn(term: number): JobCoverage | undefined {
    return term === this.position.term ? this.published : undefined;
  }

  hasApplied({ term, sequence }: EntryId): boolean {
    return term === this.position.term && sequence <= this.position.sequence;
  }

  /** Returns true if the entry has been applied, or can no longer be applied because its term is over. */
  hasPassed(entry: EntryId): boolean {
    return entry.term < this.position.term || this.hasApplied(entry);
  }

  /** Returns the due time of the run that was requested with the given idempotency key. */
  dueAtOf({ job, key }: { readonly job: string; readonly key: string }): number | undefined {
    return this.keys.get(`${key} ${job}`);
  }

  /** Returns how far the queue of requests to the scheduler (`RequestLog`) with this id has been applied, or 0. */
  lastAppliedSlot(log: string): number {
    return this.requestsApplied?.log === log ? this.requestsApplied.slot : 0;
  }

  /** Returns the responses to one batch of requests to the scheduler, if that batch was applied recently. */
  resultsOf(slotId: string): readonly JobResponse[] | undefined {
    return this.results.get(slotId);
  }

  /**
   * Call this method for every `noop` entry of the log, because each term begins with one. `entry` is its job data, if
   * it has any.
   */
  apply(term: number, entry: JobsEntry | undefined): void {
    if (term !== this.position.term) {
      this.position = { term, sequence: 0 };
      this.published = undefined;
    }
    if (entry?.term !== term || this.hasApplied(entry)) return;
    this.position.sequence = entry.sequence;
    for (const change of entry.changes) this.change(change);
    this.published = entry.coverage ?? this.published;
    if (entry.requests !== undefined) this.noteApplied(entry.requests);
    const bytesMax = historyBytesMax + this.schedules * bytesPerSchedule;
    if (this.bytes > bytesMax) this.trimTo(bytesMax * trimmedShare);
    if (this.detailBytes <= allDetailBytesMax) return;
    const histories = [...this.ledgerJobs.values()].map(({ history }) => history);
    this.detailBytes -= dropDetails(histories, this.detailBytes - allDetailBytesMax * trimmedShare);
  }

  /** Returns undefined for a group without recorded jobs. The result is valid only until the next call of `apply`. */
  snapshot(): JobsSnapshot | undefined {
    const { requestsApplied: applied } = this;
    if (this.ledgerJobs.size === 0 && this.published === undefined && applied === undefined) return undefined;
    const jobs = [...this.ledgerJobs].map(([name, { state, history }]) => ({ name, state, history }));
    const position = applied === undefined ? [] : [[`${applied.log} ${positionRecord}`, applied.slot] as const];
    return { ...this.position, jobs, keys: [...this.keys, ...position], coverage: this.published };
  }

  restore(snapshot: JobsSnapshot | undefined): void {
    const { term = 0, sequence = 0, jobs = [], keys = [] } = snapshot ?? {};
    this.position = { term, sequence };
    const isPosition = ([key]: JobsSnapshot['keys'][number]): boolean => key.endsWith(` ${positionRecord}`);
    const [key, slot = 0] = keys.findLast(isPosition) ?? [];
    this.requestsApplied = key === undefined ? undefined : { log: key.split(' ', 1)[0] as string, slot };
    this.keys = new Map(keys.filter((each) => !isPosition(each)));
    this.ledgerJobs.clear();
    this.bytes = 0;
    this.detailBytes = 0;
    this.schedules = 0;
    this.active.clear();
    this.dataBytes = 0;
    this.published = snapshot?.coverage;
    for (const { name, state, history } of jobs) this.replaceHistory(this.keep(name, state), [...history]);
  }

  private noteApplied({ log, slot, results }: AppliedRequests): void {
    this.requestsApplied = { log, slot };
    for (const { id, answers: responses } of results) this.results.set(id, responses);
    while (this.results.size > resultsMax) this.results.delete(this.results.keys().next().value as string);
  }

  private change({ name, state, rows, withdrawAfter }: JobChange): void {
    if (state === null) {
      this.bytes -= this.ledgerJobs.get(name)?.bytes ?? 0;
      this.detailBytes -= detailBytesOf(this.ledgerJobs.get(name)?.history ?? []);
      this.deactivate(name);
      if (this.ledgerJobs.delete(name) && targetOf(name).id !== undefined) this.schedules--;
      return;
    }
    const job = this.keep(name, state);
    if (withdrawAfter !== undefined)
      this.replaceHistory(job, withoutMissedAfter(withdrawAfter, job.history, state.ran));
    job.history.push(...rows);
    this.account(job, rows, 1);
    while (job.history.length > state.historyMax && evictableOffsetOf(job.history) >= 0) this.dropOldest(job);
    for (const { key, dueAt } of [...rows, ...state.open])
      if (key !== undefined) this.keys.set(`${key} ${name}`, dueAt);
    while (this.keys.size > keysMax) this.keys.delete(this.keys.keys().next().value as string);
  }

  private keep(name: string, state: JobState): LedgerJob {
    const isSchedule = targetOf(name).id !== undefined;
    if (isSchedule && !this.ledgerJobs.has(name)) this.schedules++;
    this.deactivate(name);
    if (isSchedule && state.retiredAt === undefined) {
      this.active.add(name);
      this.dataBytes += dataBytesOf(state);
    }
    const job = this.ledgerJobs.get(name) ?? { state, history: [], bytes: 0 };
    job.state = state;
    this.ledgerJobs.set(name, job);
    return job;
  }

  private deactivate(name: string): void {
    if (this.active.delete(name)) this.dataBytes -= dataBytesOf(this.ledgerJobs.get(name)?.state);
  }

  /** Shortens the largest job histories to a common size, so that all histories together fit into `bytes`. */
  private trimTo(bytes: number): void {
    const jobs = [...this.ledgerJobs.values()].sort((one, other) => one.bytes - other.bytes);
    let left = bytes;
    let share = Infinity;
    for (const [offset, job] of jobs.entries()) {
      share = left / (jobs.length - offset);
      if (job.bytes > share) break;
      left -= job.bytes;
    }
    for (const job of jobs) while (job.bytes > share) this.dropOldest(job);
  }

  private replaceHistory(job: LedgerJob, history: StoredRow[]): void {
    this.account(job, job.history, -1);
    job.history = history;
    this.account(job, history, 1);
  }

  private dropOldest(job: LedgerJob): void {
    this.account(job, job.history.splice(Math.max(0, evictableOffsetOf(job.history)), 1), -1);
  }

  private account(job: LedgerJob, rows: readonly StoredRow[], sign: 1 | -1): void {
    const bytes = sign * bytesOf(rows);
    this.detailBytes += sign * detailBytesOf(rows);
    job.bytes += bytes;
    this.bytes += bytes;
  }
}

function dataBytesOf(state: JobState | undefined): number {
  return typeof state?.data === 'string' ? Buffer.byteLength(state.data) : 0;
}

/**
 * Removes the missed runs after `instant`, which a leader with a wrong clock recorded, from a job's history. Rows in
 * the time ranges that have already run (`ran`) stay, because those times never become due again.
 */
function withoutMissedAfter(instant: number, history: readonly StoredRow[], ran?: readonly Span[]): StoredRow[] {
  return history.flatMap((row) => {
    const { outcome, key, dueAt, lastDueAt = dueAt } = row;
    const isKept = (spanFrom(dueAt, ran)?.[0] ?? Infinity) <= dueAt;
    if (isKept || outcome !== 'missed' || key !== undefined || lastDueAt <= instant) return row;
    return dueAt > instant ? [] : { ...row, lastDueAt: instant, count: undefined };
  });
}
