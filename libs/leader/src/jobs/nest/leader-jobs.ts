import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import { Injectable } from '@nestjs/common';
import { type JobReceipt, type JobRequest, clockSkewMsMax } from '../core/job-request.js';
import type { JobRow, JobStatus, ListOptions, RequestedRun } from '../job-views.js';
import { listJobs } from '../list-jobs.js';
import { jobRequestProblem } from '../request-rules.js';
import type { OwnRequests } from '../requests/request-outbox.js';
import { type JobTransaction, TransactionCall } from '../requests/transaction-call.js';
import {
  InvalidJobRequestError,
  JobRefusedError,
  NoLeaderError,
  UnknownJobError,
} from '../../primitives/errors/leader-errors.js';
import { currentStorableTrace } from '../../primitives/tracing.js';
import type { HostedGroup } from '../../nest/hosting/hosted-group.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { type ScheduleOptions, instantOf, newZoneProblem, parseScheduleOptions } from './schedule-options.js';

/** How often `history` waits for a busy leader before it reports a schedule as unknown. */
const unknownScheduleWaitsMax = 6;

/** Selects the group of a job. */
export interface JobGroupOptions {
  /** The name of the job's group. It is required only if several groups have a job with the same name. */
  readonly group?: string | undefined;
}

/** Selects a job, or one schedule of a `@LeaderJob` handler. */
export interface JobTargetOptions extends JobGroupOptions {
  /** The id of one schedule of a `@LeaderJob` handler. */
  readonly id?: string | undefined;
}

/** The options of `LeaderJobs.pause`. */
export interface PauseOptions extends JobTargetOptions {
  /**
   * Whether the job's waiting runs, retries and one-off runs are kept during the pause, and start after `resume`. With
   * false, the pause drops them. Default: true.
   */
  readonly hold?: boolean | undefined;
}

/** The options of `LeaderJobs.run`. */
export interface RunOptions extends JobTargetOptions {
  /** An idempotency key. Requests with the same key result in one run. Default: a random UUID. */
  readonly key?: string | undefined;
  /** The due time that the method receives. Set it to repeat a missed or failed run. Default: the current time. */
  readonly dueAt?: Date | undefined;
}

/**
 * Lists and controls the recorded jobs of all groups. It works on every instance, not only on the leader.
 *
 * A read reflects every change that a leader recorded before it. If that cannot be confirmed within one second, the
 * read returns this instance's local copy instead.
 *
 * A method that changes a job resolves when the change is durable. It is safe to repeat the call after an
 * `IndeterminateError`, provided that a repeated `run` has the same `key`.
 *
 * The calls of one process take effect in the order in which it made them, even if it does not await each one. On
 * PostgreSQL, calls that concern different schedules have no order. Every method accepts the option `group`, which is
 * required if two groups have a job with the same name.
 *
 * On PostgreSQL and etcd, a request is stored on the server. It takes effect as of that time, and before the leader
 * calls the method for any start that it records later. The call waits for the leader's result. It resolves without one
 * if the group has had no leader for 1.5 s, if the leader has applied no request for 3 s, or at `limits.deadlineMs`. A
 * [slow database](docs/leader/server.md#a-slow-database) delays the call.
 *
 * On PostgreSQL, `schedule` usually resolves as soon as it is stored. It waits for the leader's result only if the run
 * may have started, or a limit is near. A read then waits for the leader to apply such calls, for up to 0.5 s, or 1.5 s
 * behind a pooler. `history` waits six times as long before it reports a schedule as unknown.
 *
 * Until a leader applies a stored request, `list` and `history` do not show it. If the leader then rejects it, the
 * leader logs a warning and increments `leader_job_requests_rejected_total`. At most 20,000 requests can wait,
 * and on PostgreSQL 2,000 more for each process, plus those of transactions.
 *
 * These rules apply when a leader reads a stored request late:
 *
 * - A `pause` and a `resume` drop only the due times between them, and the runs that were already waiting. A new cron
 *   schedule counts its due times from the call. The leader then catches up as after any downtime.
 * - If a request that was stored ahead of a recorded start postpones, removes, pauses or cancels that run, the leader
 *   withdraws the start, and the run uses no attempt. A request that is stored after the start may find the method
 *   running.
 * - The time of a request comes from the caller's clock. The leader keeps it between the job's last recorded time and
 *   its own present, so a wrong clock can shift the effect but cannot reorder requests.
 * - A due time that passed without a leader, before a pause with `hold: false`, is caught up only if the `resume` is
 *   stored too. Otherwise it is dropped.
 *
 * With embedded Raft, requests go to the leader's URL, and fail with `NoLeaderError` if there is no leader for 5 s.
 */
@Injectable()
export class LeaderJobs {
  /** The pending checks whether a job exists. Concurrent requests for a job share one, so they stay in order. */
  private readonly lookups = new Map<string, Promise<void>>();
  /** How many calls in transactions are waiting to find their group. Later ones must not overtake them. */
  private delayed = 0;
  private hasWarned = false;

  constructor(private readonly groups: LeaderGroups) {}

  /**
   * Lists the jobs, sorted by group, name and id, so that each handler is followed by its schedules. A job appears once
   * a leader has declared it.
   *
   * The options filter the list, or select one page of it:
   *
   * - `name` selects one job, or one handler and its schedules.
   * - `search` is text that the name or the schedule's id must contain, in any case.
   * - `only` is `failing`, `failedEarlier`, `running`, `waiting` or `paused`.
   * - With `schedules: false`, handlers are listed with their counts but without their schedules.
   * - `limit` and `offset` select a page of a list in which all jobs and handlers precede all schedules.
   */
  async list({ group, ...options }: JobGroupOptions & ListOptions = {}): Promise<readonly JobStatus[]> {
    const groups = this.groupsCalled(group);
    await catchUp(groups);
    return listJobs(
      groups.map(({ jobs }) => jobs.lists),
      options,
    );
  }

  /**
   * Returns a job's history, with the newest due time first. Without a `limit`, it returns all retained rows. For a
   * handler without an `id`, it returns the rows of all its schedules.
   *
   * @throws `UnknownJobError` if there is no such job or schedule.
   */
  async history(
    name: string,
    { limit, id, group }: JobTargetOptions & { readonly limit?: number | undefined } = {},
  ): Promise<readonly JobRow[]> {
    if (limit !== undefined && !(Number.isInteger(limit) && limit >= 1))
      throw new InvalidJobRequestError(`The limit must be a positive integer, got ${inspect(limit)}`);
    const groups = this.groupsCalled(group);
    for (let waits = 1; ; waits++) {
      const isSettled = await catchUp(groups);
      const rows = groupWith(name, groups).jobs.lists.history({ job: name, id }, limit);
      if (rows !== undefined) return rows;
      if (isSettled || waits === unknownScheduleWaitsMax) throw new UnknownJobError(name, { id });
    }
  }

  /**
   * Creates a schedule for a `@LeaderJob` handler, or replaces the schedule with the same id. The call is idempotent.
   * It replaces a run that has not started. A run that has started keeps its data through all its retries.
   *
   * If only `data` changes, a run that is due but has not started gets the new data. If `at` or `cron` changes, that
   * run is `missed` with the reason `cancelled`, unless its time matches the new `cron`. Such a change also cancels the
   * retries for which a one-off run is waiting. A recurring run keeps its retries until the next due time. A manual run
   * that has not started stays queued, and gets the new data unless that data belongs to a new `at`.
   *
   * A one-off run never starts twice, as long as its history is kept. Once it has started, a call with the same `id`
   * and `at` resolves if its `data` is equal, in any order of keys, and otherwise rejects. After a schedule has been
   * moved or removed, this comparison covers its latest eight runs. A `missed` run becomes due again, with the new data.
   *
   * A handler can schedule its own next step under the same `id`. If the attempt then fails, it keeps its retries. A
   * next step with `at` starts only after those retries have ended, so each retry can safely schedule it again.
   *
   * An instance that does not declare the handler can schedule it once an instance that declares it has led.
   *
   * On PostgreSQL, a rejection may come after the call has resolved. That happens if two instances use one `id` and `at`
   * within 10 ms of that time, if clocks differ by more than 2 s, if the handler is removed concurrently, or if the run
   * starts before `transaction` commits. The leader logs it, and records other data for a run that has started in the
   * history, with the reason `data came too late`.
   *
   * With `transaction`, the call resolves when it has inserted a row. If that statement fails, the transaction is
   * aborted. An error of the statement is rethrown as it is, unless it shows that the connection is the wrong one. A
   * call that must wait first, for example during startup, declares a cursor, and inserts only while that cursor exists.
   * One case is other data for a run that is due, which may have started: the call then reads the group's log, and
   * rejects with `NoLeaderError` if that takes more than a second.
   *
   * @throws `InvalidJobRequestError` if the options are invalid, or this one-off run has started with other data.
   * @throws `InvalidOptionsError` if `transaction` is in another database, or a role lacks a privilege for it.
   * @throws `UnknownJobError` if neither this instance nor the group knows the handler.
   * @throws `JobRefusedError` if the request cannot be carried out at present.
   * @throws `NoLeaderError` if neither a leader nor the log's server accepted the request. Nothing was changed.
   * @throws `IndeterminateError` if it is unknown whether the schedule was stored.
   *
   * @example
   * ```ts
   * await jobs.schedule('digest', { id: user.id, cron: '0 8 * * *', timeZone: 'Europe/Berlin' });
   * ```
   */
  async schedule(name: string, options: ScheduleOptions): Promise<void> {
    const { group, transaction } = options;
    const request = { kind: 'schedule', job: name, ...parseScheduleOptions(options) } as const;
    await (transaction === undefined ? this.request(request, group) : this.requestIn(transaction, request, group));
  }

  /**
   * Removes a schedule and its waiting runs. A running attempt may finish, but it is not retried. Until it ends,
   * `list` shows the schedule as `removed`, and `cancel` aborts it. Resolves to false if the schedule did not exist.
   *
   * If no leader responds, the result states whether the schedule exists after the requests that were stored earlier,
   * assuming that a leader accepts them. It is true if those requests cannot be read in time.
   */
  unschedule(
    name: string,
    id: string,
    options?: JobGroupOptions & { readonly transaction?: undefined },
  ): Promise<boolean>;
  /** Removes a schedule if, and only if, `transaction` commits. The call does not report whether the schedule exists. */
  unschedule(name: string, id: string, options: Pick<ScheduleOptions, 'group' | 'transaction'>): Promise<void>;
  async unschedule(
    name: string,
    id: string,
    { group, transaction }: Pick<ScheduleOptions, 'group' | 'transaction'> = {},
  ): Promise<boolean | void> {
    const request = { kind: 'unschedule', job: name, id } as const;
    if (transaction !== undefined) return this.requestIn(transaction, request, group);
    return !(await this.request(request, group)).replayed;
  }

  /**
   * Runs the job now, or after its current run has ended. The promise resolves when the run has been recorded, not when
   * it has finished. If no leader responds, the result has `onlyStored: true`, and a leader may still reject the run.
   *
   * Requests with the same `key` result in one run. The group remembers its 10,000 most recent keys.
   *
   * A key has 1–255 visible ASCII characters and is scoped to one job. If the result has `replayed: true`, check its
   * `outcome`. A job can have at most 16 unfinished runs.
   *
   * Pass `dueAt` to repeat a missed or failed run. The method receives that time, and the new run gets its own history
   * row.
   *
   * @throws `UnknownJobError` if the leader has no such job or schedule.
   * @throws `JobRefusedError` if the request cannot be carried out at present, for example because the job is paused.
   * @throws `NoLeaderError` if no leader was found. Nothing was changed.
   * @throws `IndeterminateError` if it is unknown whether the run was recorded. Retry with the same `key`.
   */
  async run(name: string, { key = randomUUID(), id, dueAt: given, group }: RunOptions = {}): Promise<RequestedRun> {
    const requested = given === undefined ? undefined : instantOf('dueAt', given);
    if (this.groupsCalled(group).some(({ clock }) => (requested ?? 0) > clock.epochMs() + clockSkewMsMax))
      throw new InvalidJobRequestError('dueAt is in the future: use schedule() with at for a later run');
    const request = { kind: 'run', job: name, id, key, dueAt: requested, trace: currentStorableTrace() } as const;
    const { dueAt, replayed } = await this.request(request, group);
    const rows = this.groupsCalled(group).flatMap(({ jobs }) => jobs.lists.history(request) ?? []);
    const { outcome = null, reason = null } = rows.find((row) => row.key === key) ?? {};
    const isRecorded = outcome !== null || this.groupsCalled(group).some(({ jobs }) => jobs.lists.hasRun(request));
    // The receipt has no due time if no leader has responded, and none is expected to accept the request.
    const due = new Date(dueAt || Date.now());
    return { key, dueAt: due, replayed, outcome, reason, ...(!isRecorded && { onlyStored: true }) };
  }

  /**
   * Aborts the signal of the running attempt, on whichever instance it runs, and prevents its retries. If no attempt is
   * running, it cancels the first waiting run. Resolves to false if there was no run to cancel.
   *
   * A run counts as waiting as soon as it is due or its `run` request is stored, even if no leader has seen it. The
   * call chooses one run and never affects another. If no leader responds, true means that the cancellation of that run
   * is stored: the run may have ended already, but it does not start again.
   *
   * A cancelled run has the outcome `running` until its method returns or throws. A method that ignores its signal runs
   * to completion, and its outcome is `done`. Future due times are not affected: use `unschedule` for those.
   *
   * @throws `UnknownJobError` if there is no such job or schedule.
   * @throws `NoLeaderError` if neither a leader nor the log's server responded. Nothing was changed.
   */
  async cancel(name: string, { id, group }: JobTargetOptions = {}): Promise<boolean> {
    // The outbox chooses the run, so the due time only serves to validate the name and the id.
    const request = { kind: 'cancel', job: name, id, dueAt: 1 } as const;
    const { replayed } = await this.withOutbox(request, group, (outbox) => outbox.cancel({ job: name, id }));
    if (!replayed || id !== undefined) return !replayed;
    const [newest] = groupWith(name, this.groupsCalled(group)).jobs.lists.history({ job: name }, 1) ?? [];
    if (newest?.id !== undefined) throw new JobRefusedError(name, 'needsId');
    return false;
  }

  /** @internal Cancels the given run and no other. Resolves to false if that run has ended. */
  async cancelRun(
    name: string,
    { id, dueAt, key, group }: JobTargetOptions & { readonly dueAt: Date; readonly key?: string | undefined },
  ): Promise<boolean> {
    return !(await this.request({ kind: 'cancel', job: name, id, dueAt: dueAt.getTime(), key }, group)).replayed;
  }

  /**
   * Pauses a job. Once the promise resolves, no attempt starts until `resume` is called. A running attempt may finish.
   * Pausing a handler pauses all its schedules.
   *
   * Waiting runs, retries and one-off runs that become due are kept, and their `catchUpMs` counts from `resume`. A
   * pause with `hold: false` drops them, including those that an earlier pause has kept, and logs how many it has
   * dropped. If both a schedule and its handler are paused, the schedule's own pause decides whether runs are kept.
   */
  async pause(name: string, { id, hold = true, group }: PauseOptions = {}): Promise<void> {
    await this.request({ kind: 'pause', job: name, id, hold: hold === false ? undefined : hold }, group);
  }

  /**
   * Resumes a paused job, and starts the runs that the pause has kept waiting. Recurring runs that were due during the
   * pause are skipped. A schedule stays paused while its handler is paused.
   */
  async resume(name: string, { id, group }: JobTargetOptions = {}): Promise<void> {
    await this.request({ kind: 'resume', job: name, id }, group);
  }

  /**
   * Deletes the record of a job that was removed from the code, including its history and a handler's schedules. Until
   * then, the log, the jobs page and the metric `leader_job_unassigned` report it as a job that the leader lacks.
   *
   * @throws `JobRefusedError` if a running instance still declares the job.
   */
  async remove(name: string, { group }: JobGroupOptions = {}): Promise<void> {
    await this.request({ kind: 'remove', job: name }, group);
  }

  private async requestIn(transaction: JobTransaction, request: JobRequest, group: string | undefined): Promise<void> {
    if (typeof transaction?.query !== 'function')
      throw new InvalidJobRequestError('transaction must have a method query(text, values), as a client of pg has');
    if (this.groups.options.ignoresTransactions === true) return void (await this.request(request, group));
    const groups = this.groupsFor(request, group);
    const call = new TransactionCall(transaction);
    const haveStarted = groups.every(({ replica }) => replica?.status !== undefined);
    if (this.delayed > 0 || !haveStarted || needsLookUp(request, groups)) {
      call.mark();
      this.delayed++;
      await this.awaitJob(request, group).finally(() => this.delayed--);
    }
    await this.outboxFor(request, groups).sendIn(call, request);
  }

  private request(request: JobRequest, group: string | undefined): Promise<JobReceipt> {
    return this.withOutbox(request, group, (outbox) => outbox.send(request));
  }

  private async withOutbox<Result>(
    request: JobRequest,
    groupName: string | undefined,
    send: (outbox: OwnRequests) => Promise<Result>,
  ): Promise<Result> {
    const groups = this.groupsFor(request, groupName);
    await this.awaitJob(request, groupName);
    return send(this.outboxFor(request, groups));
  }

  private groupsFor(request: JobRequest, groupName: string | undefined): readonly HostedGroup[] {
    const problem = jobRequestProblem(request);
    if (problem !== undefined) throw new InvalidJobRequestError(problem);
    return this.groupsCalled(groupName);
  }

  /** Waits until the groups have started, and know whether the job exists. */
  private async awaitJob(request: JobRequest, groupName: string | undefined): Promise<void> {
    const groups = this.groupsCalled(groupName);
    await started(groups);
    const { job } = request;
    const key = JSON.stringify([groupName, job]);
    if (this.lookups.has(key) || needsLookUp(request, groups))
      await this.lookups.getOrInsertComputed(key, () => lookUp(job, groups).finally(() => this.lookups.delete(key)));
  }

  private outboxFor(request: JobRequest, groups: readonly HostedGroup[]): OwnRequests {
    const { kind, job } = request;
    const group = groupWith(job, groups, { needsHandler: kind === 'schedule' });
    const zoneProblem = newZoneProblem(request, [group]);
    if (zoneProblem !== undefined) throw new InvalidJobRequestError(zoneProblem);
    if (kind === 'schedule' && group.config.isSingleProcess) this.warnOfVolatileSchedule(job);
    // `RequestOutbox` batches the requests, and stores them in the `RequestLog` or sends them to the leader.
    return group.jobs.outbox;
  }

  private warnOfVolatileSchedule(job: string): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.groups.warn(
      `singleProcess() keeps schedules, such as this one of ${inspect(job)}, only in memory, so a restart forgets them. Create them again at each start, or use another engine`,
    );
  }

  private groupsCalled(name: string | undefined): readonly HostedGroup[] {
    if (name === undefined) return this.groups.all;
    const group = this.groups.find(name);
    if (group !== undefined) return [group];
    throw new InvalidJobRequestError(`There is no group ${inspect(name)}, only ${namesOf(this.groups.all)}`);
  }
}

function started(groups: readonly HostedGroup[]): Promise<unknown> {
  return Promise.all(groups.map(({ backgroundStart }) => backgroundStart));
}

/** Resolves to false if a leader has not applied the earlier calls in time. */
async function catchUp(groups: readonly HostedGroup[]): Promise<boolean> {
  await started(groups);
  const results = await Promise.all(groups.map(({ jobs }) => jobs.settle().catch(() => true)));
  return !results.includes(false);
}

/** Whether this process's copy of the jobs would reject the request, perhaps only because it is out of date. */
function needsLookUp(request: JobRequest, groups: readonly HostedGroup[]): boolean {
  return !isKnown(request.job, groups) || newZoneProblem(request, groups) !== undefined;
}

function isKnown(job: string, groups: readonly HostedGroup[]): boolean {
  return groups.some(({ jobs }) => jobs.knows(job));
}

/**
 * Catches up with the groups' logs, because a process that has just started may not have read the job's record yet.
 *
 * @throws NoLeaderError if it remains unknown whether the job exists.
 */
async function lookUp(job: string, groups: readonly HostedGroup[]): Promise<void> {
  const results = await Promise.allSettled(groups.map(({ jobs, config }) => jobs.catchUp(config.limits.deadlineMs)));
  for (const [offset, { config }] of groups.entries()) {
    const result = results[offset];
    if (result?.status === 'rejected' && !isKnown(job, groups))
      throw new NoLeaderError(config.name, config.limits.deadlineMs, { cause: result.reason });
  }
}

/** @internal */
export function groupWith(job: string, groups: readonly HostedGroup[], { needsHandler = false } = {}): HostedGroup {
  const found = groups.filter(({ jobs }) => jobs.knows(job));
  if (found[0] === undefined) throw new UnknownJobError(job, { needsHandler });
  if (found.length === 1) return found[0];
  throw new InvalidJobRequestError(`Groups ${namesOf(found)} each have a job ${inspect(job)}: specify the group`);
}

function namesOf(groups: readonly HostedGroup[]): string {
  return groups.map(({ config }) => config.name).join(', ');
}
