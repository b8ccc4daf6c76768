import { HttpException } from '@nestjs/common';
import { fieldsOf } from '../../primitives/errors/leader-error-from.js';
import { GroupStoppedError, JobRefusedError, LeaderError } from '../../primitives/errors/leader-errors.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import type { ReplicaStatus } from '../hosting/replica-status.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { type LogPart, logBehind } from '../../group/observing/log-response.js';
import type { JobReceipt } from '../../jobs/core/job-request.js';
import type { Outcome } from '../../group/replicated-log/replicated-log.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { toHttp } from './leader-error-response.js';
import {
  type JobCall,
  badRequest,
  parseJobCall,
  parseJobCalls,
  parseLeaderQuery,
  parseProposal,
  parseReportCall,
  requestedGroup,
} from './requests.js';

/**
 * Handles requests from observers, which are processes such as scripts that use a group without being members of it.
 */
export class ObserverHandlers {
  constructor(private readonly groups: LeaderGroups) {}

  /** Returns the applied entries after the index `after`, or the whole state if they have been compacted. */
  log(name: string | undefined, after = '0'): Promise<LogPart & { readonly status: ReplicaStatus }> {
    const index = Number(after);
    if (!Number.isSafeInteger(index) || index < 0) throw badRequest(['after: must be a log index']);
    return withHttpErrors(() => {
      const group = requestedGroup(this.groups, name);
      return { status: group.status(), ...logBehind(index, openReplicaOf(group)) };
    });
  }

  /**
   * Confirms leadership and returns the index for a linearizable read. Replicas other than the leader respond with 421.
   */
  readIndex(body: unknown): Promise<{ readonly index: number }> {
    const { group, to } = parseLeaderQuery(body);
    return withHttpErrors(async () => {
      const replica = openReplicaOf(requestedGroup(this.groups, group));
      if (replica.config.nodeId !== to || replica.status?.role !== 'leader') throw replica.notLeader();
      const { index } = await replica.confirmLeadership(replica.ports.clock.now() + replica.config.limits.deadlineMs);
      return { index };
    });
  }

  /** Proposes the caller's command. Replicas other than the leader respond with 421. */
  propose(body: unknown): Promise<Outcome<unknown>> {
    const { group: name, to, command, timeoutMs, key, needs } = parseProposal(body);
    return withHttpErrors(() => {
      const group = requestedGroup(this.groups, name);
      const replica = openReplicaOf(group);
      if (replica.config.nodeId !== to) throw replica.notLeader();
      return group.log.propose(command, {
        deadline: group.clock.now() + timeoutMs,
        ...(key !== undefined && { key }),
        ...(needs !== undefined && { needs }),
      });
    });
  }

  /**
   * Handles a non-leader's request to run, schedule or otherwise control a job. Replicas other than the leader respond
   * with 421. The response to a batch lists a result or the problem details for each request.
   */
  requestJob(body: unknown): Promise<object> {
    const batch = parseJobCalls(body);
    if (batch === undefined) return this.take(parseJobCall(body));
    const problemIn = (error: unknown): object => {
      if (!(error instanceof HttpException && error.cause instanceof LeaderError)) throw error;
      return error.getResponse() as object;
    };
    return Promise.all(batch.map((call) => this.take(call).catch(problemIn)));
  }

  /** Receives another member's report about its jobs. Replicas other than the leader respond with 421. */
  report(body: unknown): Promise<object> {
    const { group: name, report } = parseReportCall(body);
    return withHttpErrors(() => {
      const group = requestedGroup(this.groups, name);
      const replica = openReplicaOf(group);
      if (!group.jobs.received(report)) throw replica.notLeader();
      return {};
    });
  }

  private take({ group: name, timeoutMs, ...request }: JobCall): Promise<JobReceipt> {
    return withHttpErrors(() => {
      const group = requestedGroup(this.groups, name);
      if (!this.groups.acceptsJobRequests(group)) throw new JobRefusedError(request.job, 'noSecret');
      return group.jobs.take(openReplicaOf(group), request, timeoutMs);
    });
  }
}

function openReplicaOf({ replica, config }: HostedGroup): GroupReplica {
  if (replica?.isOpen !== true || replica.status === undefined) throw new GroupStoppedError(config.name);
  return replica;
}

/**
 * Runs `handler` and converts a `LeaderError` into an HTTP error that includes the error's fields, so that the caller
 * can reconstruct it.
 */
async function withHttpErrors<T>(handler: () => T | Promise<T>): Promise<T> {
  try {
    return await handler();
  } catch (error) {
    const rejection = toHttp(error);
    if (!(error instanceof LeaderError) || !(rejection instanceof HttpException)) throw error;
    const body = { ...(rejection.getResponse() as object), fields: fieldsOf(error) };
    throw new HttpException(body, rejection.getStatus(), { cause: error });
  }
}
