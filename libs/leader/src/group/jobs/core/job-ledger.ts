import { type JobChange, type JobState, type JobsEntry, type StoredRow, bytesOf } from './job-record.js';

/** Of all jobs of a group: the history is in every snapshot. */
const historyBytesMax = 16 * 2 ** 20;
const keysMax = 10_000;

export interface RecordedJob {
  readonly state: JobState;
  /** In the order in which the rows became final. */
  readonly history: readonly StoredRow[];
}

interface KeptJob {
  state: JobState;
  history: StoredRow[];
  bytes: number;
}

export interface JobsSnapshot {
  readonly term: number;
  readonly previousTerm: number;
  readonly sequence: number;
  readonly jobs: readonly (RecordedJob & { readonly name: string })[];
  readonly keys: readonly (readonly [keyAndJob: string, dueAt: number])[];
}

/** The replicated record of a group's jobs. It stores what leaders have decided, and knows no clock. */
export class JobLedger {
  private readonly kept = new Map<string, KeptJob>();
  private keys = new Map<string, number>();
  private position = { term: 0, previousTerm: 0, sequence: 0 };
  private bytes = 0;

  get jobs(): ReadonlyMap<string, RecordedJob> {
    return this.kept;
  }

  /** The term before the newest among those that have an entry in the log. No leader in between has served. */
  get previousTerm(): number {
    return this.position.previousTerm;
  }

  hasApplied({ term, sequence }: JobsEntry): boolean {
    return term === this.position.term && sequence <= this.position.sequence;
  }

  /** The due time of the run that was asked for under a key. */
  dueAtOf({ job, key }: { readonly job: string; readonly key: string }): number | undefined {
    return this.keys.get(`${key} ${job}`);
  }

  /** To be called for every `noop` of the log, as each term begins with one. `entry` is what it says about jobs. */
  apply(term: number, entry: JobsEntry | undefined): void {
    if (term !== this.position.term) this.position = { term, previousTerm: this.position.term, sequence: 0 };
    if (entry?.term !== term || this.hasApplied(entry)) return;
    this.position.sequence = entry.sequence;
    for (const change of entry.changes) this.change(change);
    while (this.bytes > historyBytesMax)
      this.dropOldest([...this.kept.values()].reduce((most, job) => (job.bytes > most.bytes ? job : most)));
  }

  /** Undefined for a group without recorded jobs. Valid until the next `apply`. */
  snapshot(): JobsSnapshot | undefined {
    if (this.kept.size === 0) return undefined;
    const jobs = [...this.kept].map(([name, { state, history }]) => ({ name, state, history }));
    return { ...this.position, jobs, keys: [...this.keys] };
  }

  restore(snapshot: JobsSnapshot | undefined): void {
    const { term = 0, previousTerm = 0, sequence = 0, jobs = [], keys = [] } = snapshot ?? {};
    this.position = { term, previousTerm, sequence };
    this.keys = new Map(keys);
    this.kept.clear();
    this.bytes = 0;
    for (const { name, state, history } of jobs) this.replaceHistory(this.keep(name, state), [...history]);
  }

  private change({ name, state, rows, withdrawAfter }: JobChange): void {
    if (state === null) {
      this.bytes -= this.kept.get(name)?.bytes ?? 0;
      this.kept.delete(name);
      return;
    }
    const job = this.keep(name, state);
    if (withdrawAfter !== undefined) this.replaceHistory(job, withoutMissedAfter(withdrawAfter, job.history));
    job.history.push(...rows);
    this.account(job, bytesOf(rows));
    while (job.history.length > state.historyMax) this.dropOldest(job);
    for (const { key, dueAt } of [...rows, ...state.open])
      if (key !== undefined) this.keys.set(`${key} ${name}`, dueAt);
    while (this.keys.size > keysMax) this.keys.delete(this.keys.keys().next().value as string);
  }

  private keep(name: string, state: JobState): KeptJob {
    const job = this.kept.get(name) ?? { state, history: [], bytes: 0 };
    job.state = state;
    this.kept.set(name, job);
    return job;
  }

  private replaceHistory(job: KeptJob, history: StoredRow[]): void {
    job.history = history;
    this.account(job, bytesOf(history) - job.bytes);
  }

  private dropOldest(job: KeptJob): void {
    this.account(job, -bytesOf(job.history.splice(0, 1)));
  }

  private account(job: KeptJob, bytes: number): void {
    job.bytes += bytes;
    this.bytes += bytes;
  }
}

function withoutMissedAfter(instant: number, history: readonly StoredRow[]): StoredRow[] {
  return history
    .filter(({ outcome, key, dueAt }) => outcome !== 'missed' || key !== undefined || dueAt <= instant)
    .map((row) => ((row.lastDueAt ?? instant) > instant ? { ...row, lastDueAt: instant, count: undefined } : row));
}
