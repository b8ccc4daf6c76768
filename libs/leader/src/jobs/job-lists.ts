import type { JobLedger, RecordedJob } from './core/job-ledger.js';
import type { JobState, StoredRow } from './core/job-record.js';
import { isDeliberateSkip, lastOutcomeOf } from './core/last-outcome.js';
import { type JobTarget, recordName, targetOf } from './core/record-name.js';
import { FirstItems } from './first-items.js';
import { type Conditions, conditionsOf, isListed } from './job-conditions.js';
import type { JobCondition, JobRow, JobStatus, WaitReason } from './job-views.js';
import { dateOf, showJob, showRow, showStatusRow } from './show-job.js';

export interface JobFilter {
  readonly name?: string | undefined;
  /** Text that the name, or `name / id` for a schedule, must contain. Case is ignored. */
  readonly search?: string | undefined;
  readonly only?: JobCondition | undefined;
}

export interface ScheduleSelection extends JobFilter {
  readonly offset?: number | undefined;
  readonly limit?: number | undefined;
  readonly isFailingFirst?: boolean;
}

interface Match {
  readonly name: string;
  readonly recorded: RecordedJob;
  readonly rank: number;
}

/**
 * The read-only queries of a group's job records at one instant. A group can have 200,000 records, so each query makes
 * one pass over them and builds a status only for those that it returns.
 */
export class JobLists {
  constructor(
    private readonly ledger: JobLedger,
    private readonly group: string,
    private readonly now: number,
  ) {}

  /** Returns each job's status, sorted by name. A `@LeaderJob` handler counts only schedules matching `search`. */
  summaries({ name: only, search }: Omit<JobFilter, 'only'> = {}): readonly JobStatus[] {
    const tallies = new Map<string, Tally>();
    const tallyOf = (job: string): Tally => tallies.getOrInsertComputed(job, () => new Tally());
    const jobs = this.scan({ name: only, search }, (job) => {
      const tally = tallyOf(job);
      return (name, recorded, conditions) => tally.add(name, recorded, conditions);
    });
    return jobs.sort(compare).map((job) => {
      const status = this.status({ job }) as JobStatus;
      const { isHandler, concurrency = null } = (this.ledger.jobs.get(job) as RecordedJob).state;
      return isHandler ? tallyOf(job).summarize(status, concurrency) : status;
    });
  }

  /** Returns a page of the matching schedules, sorted by name and id, and the number of matches on all pages. */
  schedules({ offset = 0, limit = Infinity, isFailingFirst = false, ...filter }: ScheduleSelection = {}): {
    readonly count: number;
    readonly page: readonly JobStatus[];
  } {
    const first = new FirstItems<Match>(
      limit === 0 ? 0 : offset + limit,
      (one, other) => one.rank - other.rank || compare(one.name, other.name),
    );
    let count = 0;
    this.scan(filter, () => (name, recorded, conditions) => {
      if (filter.only === undefined ? !isListed(recorded.state) : !conditions[filter.only]) return;
      count++;
      first.add({ name, recorded, rank: Number(isFailingFirst && !conditions.failing) });
    });
    const page = first.sorted(offset);
    return { count, page: page.map(({ name, recorded }) => this.show(targetOf(name), recorded)) };
  }

  /** Returns undefined if there is no such job or schedule. A handler's status lacks the summary of its schedules. */
  status(target: JobTarget): JobStatus | undefined {
    const recorded = this.ledger.jobs.get(recordName(target));
    const isShown = recorded !== undefined && (target.id === undefined || isListed(recorded.state));
    return isShown ? this.show(target, recorded) : undefined;
  }

  /** Returns a job's history, newest due time first. The history of a handler combines those of all its schedules. */
  history(target: JobTarget, limit = Infinity): readonly JobRow[] | undefined {
    const own = recordName(target);
    const recorded = this.ledger.jobs.get(own);
    if (recorded === undefined) return target.id === undefined ? [] : undefined;
    const newest = new FirstItems<{ row: StoredRow; name: string; order: number }>(
      limit,
      (one, other) => other.row.dueAt - one.row.dueAt || other.order - one.order,
    );
    const prefix = recordName({ job: target.job, id: '' });
    let order = 0;
    for (const [name, { state, history }] of recorded.state.isHandler ? this.ledger.jobs : [[own, recorded] as const]) {
      if (name !== own && !name.startsWith(prefix)) continue;
      for (const row of history) newest.add({ row, name, order: order++ });
      for (const row of state.open) newest.add({ row, name, order: order++ });
    }
    return newest.sorted().map(({ row, name }) => showRow(row, targetOf(name).id));
  }

  /** Whether a leader has recorded a manual run with this key. */
  hasRun(request: JobTarget & { readonly key: string }): boolean {
    return this.ledger.dueAtOf({ job: recordName(request), key: request.key }) !== undefined;
  }

  /** Returns the jobs that are in the log or declared by other instances, but that the leader's code lacks. */
  unassigned(): readonly string[] {
    const { jobs, coverage } = this.ledger;
    const names = new Set(coverage?.lacks);
    for (const [name, { state }] of jobs)
      if (state.absentSince !== undefined && targetOf(name).id === undefined) names.add(name);
    for (const name of coverage?.has ?? []) names.delete(name);
    return [...names].sort();
  }

  /** Calls `visitorOf(job)`'s callback for each matching schedule. Returns the names of the jobs and handlers. */
  private scan({ name: only, search = '' }: JobFilter, visitorOf: (job: string) => Visitor): string[] {
    const { ledger, now } = this;
    const jobs: string[] = [];
    const handlers = new Map<string, ScannedHandler>();
    const needle = search.toLowerCase();
    let handler: ScannedHandler | undefined;
    ledger.jobs.forEach((recorded, name) => {
      // The jobs page repeats this pass for each handler that it expands, so the other records must cost little.
      if (only !== undefined && !name.startsWith(only)) return;
      // Consecutive records usually belong to the same handler, so the name is parsed only when the prefix changes.
      if (handler === undefined || !name.startsWith(handler.prefix)) {
        const { job, id } = targetOf(name);
        if (job !== (only ?? job)) return;
        if (id === undefined) return void jobs.push(job);
        handler = handlers.get(job) ?? {
          prefix: recordName({ job, id: '' }),
          title: titleOf({ name: job, id: '' }),
          state: ledger.jobs.get(job)?.state,
          visit: visitorOf(job),
        };
        handlers.set(job, handler);
      }
      if (needle === '' || (handler.title + name.slice(handler.prefix.length)).toLowerCase().includes(needle))
        handler.visit(name, recorded, conditionsOf(recorded, handler.state, now));
    });
    return jobs;
  }

  private show(target: JobTarget, recorded: RecordedJob): JobStatus {
    const handler = target.id === undefined ? undefined : this.ledger.jobs.get(target.job)?.state;
    return showJob(target, recorded, { group: this.group, handler, now: this.now });
  }
}

type Visitor = (name: string, recorded: RecordedJob, conditions: Conditions) => void;

interface ScannedHandler {
  /** The common prefix of the record names of the handler's schedules. */
  readonly prefix: string;
  /** The common prefix of the titles (`name / id`) of the handler's schedules. */
  readonly title: string;
  readonly state: JobState | undefined;
  readonly visit: Visitor;
}

class Tally {
  private readonly counts = {
    total: 0,
    failing: 0,
    failedEarlier: 0,
    running: 0,
    waiting: 0,
    paused: 0,
    overrunning: 0,
  };
  private readonly waitingFor: Record<WaitReason, number> = { start: 0, timedOutCall: 0, retryDelay: 0, pause: 0 };
  private waitingSince: number | undefined;
  private nextDueAt: number | undefined;
  private lastSuccessAt: number | undefined;
  private last: { readonly row: StoredRow; readonly name: string } | undefined;

  add(name: string, { state, history }: RecordedJob, conditions: Conditions): void {
    const { counts } = this;
    if (isListed(state)) counts.total++;
    if (state.isOverrunning) counts.overrunning++;
    if (conditions.failing) counts.failing++;
    if (conditions.failedEarlier) counts.failedEarlier++;
    if (conditions.running) counts.running++;
    if (conditions.paused) counts.paused++;
    if (conditions.wait !== undefined) {
      const { reason, since } = conditions.wait;
      counts.waiting++;
      this.waitingFor[reason]++;
      const isIntended = reason === 'pause' || reason === 'retryDelay';
      if (!isIntended && since < (this.waitingSince ?? Infinity)) this.waitingSince = since;
    }
    const willRun = !state.paused && state.problem === undefined;
    if (willRun && state.nextDueAt !== null && state.nextDueAt < (this.nextDueAt ?? Infinity))
      this.nextDueAt = state.nextDueAt;
    const row = lastOutcomeOf(history);
    if (row !== undefined && (this.last === undefined || supersedes(row, this.last.row))) this.last = { row, name };
    if ((state.lastSuccessAt ?? -Infinity) > (this.lastSuccessAt ?? -Infinity))
      this.lastSuccessAt = state.lastSuccessAt;
  }

  summarize({ failing: _, ...handler }: JobStatus, concurrency: number | null): JobStatus {
    const { counts, waitingFor, last } = this;
    return {
      ...handler,
      nextDueAt: handler.isOnLeader ? dateOf(this.nextDueAt) : null,
      last: last === undefined ? null : showStatusRow(last.row, targetOf(last.name).id),
      lastSuccessAt: dateOf(this.lastSuccessAt),
      ...((counts.failing > 0 || handler.problem !== undefined) && { failing: true }),
      schedules: { ...counts, waitingFor, waitingSince: dateOf(this.waitingSince), concurrency },
    };
  }
}

export function titleOf({ name, id }: Pick<JobStatus, 'name' | 'id'>): string {
  return id === null ? name : `${name} / ${id}`;
}

export function isFound(job: Pick<JobStatus, 'name' | 'id'>, search: string): boolean {
  return titleOf(job).toLowerCase().includes(search.toLowerCase());
}

/** Whether a job is failing, paused, etc. A `@LeaderJob` handler matches if any of its schedules does. */
export function isIn({ schedules, failing, current, waiting, paused }: JobStatus, condition: JobCondition): boolean {
  const running = current?.outcome === 'running';
  const own = { failing: failing === true, failedEarlier: false, running, waiting: waiting !== undefined, paused };
  return own[condition] || (schedules?.[condition] ?? 0) > 0;
}

export function compare(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}

/** Whether `row` rather than `other` is the last outcome of a handler. The rows belong to two of its schedules. */
function supersedes(row: StoredRow, other: StoredRow): boolean {
  return isDeliberateSkip(row) === isDeliberateSkip(other) ? endOf(row) > endOf(other) : isDeliberateSkip(other);
}

function endOf({ endedAt, lastDueAt, dueAt }: StoredRow): number {
  return endedAt ?? lastDueAt ?? dueAt;
}
