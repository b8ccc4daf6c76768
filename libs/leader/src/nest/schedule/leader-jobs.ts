import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import { Injectable } from '@nestjs/common';
import type { JobReceipt, JobRequest } from '../../group/jobs/core/job-request.js';
import { catchUpWithLeader, requestAtLeader } from '../../group/jobs/job-calls.js';
import type { JobRow, JobStatus, RequestedRun } from '../../group/jobs/job-views.js';
import { isIdempotencyKey } from '../../group/replicated-log/command-envelope.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { GroupStoppedError, InvalidJobRequestError, UnknownJobError } from '../../primitives/errors/leader-errors.js';
import { traceToKeep } from '../../primitives/tracing.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';

interface InGroup {
  /** Needed only where several groups have a job of one name. */
  readonly group?: string | undefined;
}

/**
 * The recorded jobs of all groups, on any instance, leader or not.
 *
 * A read shows everything that was acknowledged before it; when no leader answers within a second, it shows this
 * instance's copy. A change resolves when it is in the log, and may be repeated after an `IndeterminateError`.
 */
@Injectable()
export class LeaderJobs {
  constructor(private readonly groups: LeaderGroups) {}

  /** By group, then by name. A job appears once a leader has had it. */
  async list({ group }: InGroup = {}): Promise<readonly JobStatus[]> {
    const groups = this.groupsCalled(group);
    await catchUp(groups);
    return groups.flatMap(({ jobs }) => jobs.list());
  }

  /** Newest due time first; without a `limit`, all that is kept. @throws UnknownJobError */
  async history(
    name: string,
    { limit, group }: InGroup & { readonly limit?: number | undefined } = {},
  ): Promise<readonly JobRow[]> {
    if (limit !== undefined && !(Number.isInteger(limit) && limit >= 1))
      throw new InvalidJobRequestError(`The limit must be a whole number from 1, got ${inspect(limit)}`);
    const groups = this.groupsCalled(group);
    await catchUp(groups);
    return groupWith(name, groups).jobs.history(name).slice(0, limit);
  }

  /**
   * Runs the job now, or after the run that goes on; once for each key among the group's newest 10,000. Resolves when
   * the run is recorded, not when it has ended.
   *
   * @throws UnknownJobError, JobRefusedError, NoLeaderError, IndeterminateError
   */
  async run(
    name: string,
    { key = randomUUID(), group }: InGroup & { readonly key?: string | undefined } = {},
  ): Promise<RequestedRun> {
    if (typeof key !== 'string' || !isIdempotencyKey(key))
      throw new InvalidJobRequestError('A key must have 1–255 visible ASCII characters');
    const { dueAt, replayed } = await this.request({ kind: 'run', job: name, key, trace: traceToKeep() }, group);
    const rows = this.groupsCalled(group).flatMap(({ jobs }) => jobs.history(name));
    const { outcome = null, reason = null } = rows.find((row) => row.key === key) ?? {};
    return { key, dueAt: new Date(dueAt), replayed, outcome, reason };
  }

  /** Once it resolves, no attempt starts until `resume`. A run that goes on may finish; what waits is ended. */
  async pause(name: string, { group }: InGroup = {}): Promise<void> {
    await this.request({ kind: 'pause', job: name }, group);
  }

  /** The job runs again at its next due time; nothing is caught up. */
  async resume(name: string, { group }: InGroup = {}): Promise<void> {
    await this.request({ kind: 'resume', job: name }, group);
  }

  private async request(request: JobRequest, groupName: string | undefined): Promise<JobReceipt> {
    const groups = this.groupsCalled(groupName);
    if (!groups.some(({ jobs }) => jobs.knows(request.job))) await catchUp(groups);
    const group = groupWith(request.job, groups);
    return requestAtLeader(replicaOf(group), group.jobs, request);
  }

  private groupsCalled(name: string | undefined): readonly HostedGroup[] {
    if (name === undefined) return this.groups.all;
    const group = this.groups.find(name);
    if (group !== undefined) return [group];
    throw new InvalidJobRequestError(`There is no group ${inspect(name)}, only ${namesOf(this.groups.all)}`);
  }
}

async function catchUp(groups: readonly HostedGroup[]): Promise<void> {
  const open = groups.map((group) => ({ replica: replicaOf(group), jobs: group.jobs }));
  await Promise.allSettled(open.map(({ replica, jobs }) => catchUpWithLeader(replica, jobs)));
}

function groupWith(job: string, groups: readonly HostedGroup[]): HostedGroup {
  const found = groups.filter(({ jobs }) => jobs.knows(job));
  if (found[0] === undefined) throw new UnknownJobError(job);
  if (found.length === 1) return found[0];
  throw new InvalidJobRequestError(`Groups ${namesOf(found)} each have a job ${inspect(job)}: name the group`);
}

function replicaOf({ replica, config }: HostedGroup): GroupReplica {
  if (replica?.isOpen !== true) throw new GroupStoppedError(config.name);
  return replica;
}

function namesOf(groups: readonly HostedGroup[]): string {
  return groups.map(({ config }) => config.name).join(', ');
}
