import { IndeterminateError, JobRefusedError, UnknownJobError } from '../../primitives/errors/leader-errors.js';
import type { Election } from '../election/election.js';
import type { GroupReplica } from '../runtime/group-replica.js';
import type { JobsEntry, StoredRow } from './core/job-record.js';
import type { JobAnswer, JobReceipt, JobRequest } from './core/job-request.js';
import { JobScheduler, type RunnableJob } from './job-scheduler.js';
import type { JobEnded, JobRow, JobRun, JobStatus } from './job-views.js';
import { encodeJobsEntry } from './jobs-entry.js';
import { showHistory, showJob, showRow } from './show-job.js';

export interface ObservedRun extends JobRun {
  readonly job: string;
  readonly recorded: boolean;
  readonly trace?: StoredRow['trace'];
}

export interface JobObserver {
  /** Wraps each call of a job's method, and makes `call` at once. */
  around?(run: ObservedRun, call: () => Promise<unknown>): Promise<unknown>;
  /** An attempt has ended in this process. */
  ended?(ended: JobEnded): void;
  /** A final row is committed. Only the leader that wrote it is told, and nobody when the log is replayed. */
  recorded?(job: string, row: JobRow): void;
}

/** The recorded jobs of a group on one replica: its copy of the record, and a scheduler while it leads. */
export class GroupJobs {
  private readonly declared = new Map<string, RunnableJob>();
  private readonly observers: JobObserver[] = [];
  private scheduler: JobScheduler | undefined;

  constructor(
    private readonly replica: () => GroupReplica | undefined,
    private readonly group: string,
    private readonly election: Pick<Election, 'isLeader'>,
  ) {}

  declare(name: string, job: RunnableJob): void {
    this.declared.set(name, job);
  }

  get declaresAny(): boolean {
    return this.declared.size > 0;
  }

  declares(name: string): boolean {
    return this.declared.has(name);
  }

  /** Whether this process or the record has the job. */
  knows(name: string): boolean {
    return this.declares(name) || this.replica()?.state.jobs.jobs.has(name) === true;
  }

  /** Whether this process has a job that the record has not. */
  get hasUnrecorded(): boolean {
    return [...this.declared.keys()].some((name) => this.replica()?.state.jobs.jobs.has(name) !== true);
  }

  /** From this replica's copy, by name. */
  list(): readonly JobStatus[] {
    return [...(this.replica()?.state.jobs.jobs ?? [])]
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, job]) => ({ group: this.group, name, ...showJob(job) }));
  }

  /** From this replica's copy. */
  history(name: string): readonly JobRow[] {
    const job = this.replica()?.state.jobs.jobs.get(name);
    return job === undefined ? [] : showHistory(job);
  }

  observe(observer: JobObserver): void {
    this.observers.push(observer);
  }

  /** Calls a job's method within the observers. */
  observed(run: ObservedRun, call: () => Promise<unknown>): Promise<unknown> {
    return this.observers.reduce((inner, observer) => () => observer.around?.(run, inner) ?? inner(), call)();
  }

  /** Notifies the observers that an attempt has ended in this process. */
  attemptEnded(ended: Omit<JobEnded, 'group'>): void {
    for (const observer of this.observers) observer.ended?.({ group: this.group, ...ended });
  }

  /** This replica leads in `term`, with current state. To be called again when a job has changed. */
  lead(term: number): void {
    const replica = this.replica();
    if (replica === undefined || !this.leads(term) || this.declared.size + replica.state.jobs.jobs.size === 0) return;
    this.statusChanged();
    this.scheduler ??= new JobScheduler({
      term,
      instance: replica.config.nodeId,
      clock: replica.ports.clock,
      ledger: replica.state.jobs,
      jobs: this.declared,
      append: (entry, over) => void this.append(replica, entry).then(over, over),
      holdsLease: () => this.election.isLeader(),
      recorded: (job, row) => this.observers.forEach((observer) => observer.recorded?.(job, showRow(row))),
    });
    this.scheduler.wake();
  }

  statusChanged(): void {
    const { scheduler } = this;
    if (scheduler === undefined || this.leads(scheduler.term)) return;
    this.scheduler = undefined;
    scheduler.end();
  }

  /** Resolves when all that has happened is recorded, or the term is over; undefined where nothing can be recorded. */
  flush(): Promise<void> | undefined {
    const { scheduler } = this;
    if (scheduler === undefined || this.replica()?.storeCondition === 'full') return undefined;
    return new Promise((resolve) => scheduler.flush(resolve));
  }

  /** On the leader. @throws NotLeaderError, UnknownJobError, JobRefusedError, IndeterminateError */
  async take(replica: GroupReplica, request: JobRequest, timeoutMs: number): Promise<JobReceipt> {
    const { scheduler } = this;
    if (scheduler === undefined && replica.leadership.isServing) throw new UnknownJobError(request.job);
    if (scheduler === undefined || replica.storeCondition === 'full') throw replica.notLeader();
    const { clock } = replica.ports;
    const answer = await new Promise<JobAnswer>((resolve) => {
      const timer = clock.setTimer(clock.now() + timeoutMs, () => resolve({ kind: 'indeterminate' }));
      scheduler.request(request, (given) => {
        timer.cancel();
        resolve(given);
      });
    });
    if (answer.kind === 'recorded')
      return { index: replica.state.appliedIndex, dueAt: answer.dueAt, replayed: answer.replayed };
    if (answer.kind === 'indeterminate')
      throw new IndeterminateError(0, scheduler.term, this.leads(scheduler.term) ? 'deadlinePassed' : 'leadershipLost');
    if (answer.why === 'notLeader') throw replica.notLeader();
    throw answer.why === 'unknown' ? new UnknownJobError(request.job) : new JobRefusedError(request.job, answer.why);
  }

  private leads(term: number): boolean {
    const status = this.replica()?.status;
    return status?.role === 'leader' && status.term === term;
  }

  private async append(replica: GroupReplica, entry: JobsEntry): Promise<void> {
    if (replica.storeCondition === 'full') return;
    const deadline = replica.ports.clock.now() + replica.config.limits.deadlineMs;
    const { running, flights } = replica;
    const { id, outcome } = flights.begin(undefined, deadline, { isInternal: true });
    running.submit({ kind: 'propose', proposals: [{ id, data: encodeJobsEntry(entry), kind: 'noop' }] });
    await outcome;
  }
}
