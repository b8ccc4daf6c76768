import { HttpException, Injectable } from '@nestjs/common';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { MemberRoutes } from '../../nest/http/member-routes.js';
import { openReplicaOf, withHttpErrors } from '../../nest/http/observer-handlers.js';
import { badRequest, parse, requestedGroup } from '../../nest/http/requests.js';
import { JobRefusedError, LeaderError } from '../../primitives/errors/leader-errors.js';
import { storableTrace } from '../../primitives/tracing.js';
import type { JobReceipt, JobRequest } from '../core/job-request.js';
import { parseMemberReport } from '../reports/report-channel.js';
import { jobRequestProblem } from '../request-rules.js';
import { batchRequestsMax } from '../requests/request-batch.js';

type JobCall = JobRequest & { readonly group: string | undefined; readonly timeoutMs: number };

/** Handles the calls that other processes make to the leader about jobs. Any other replica responds with 421. */
@Injectable()
export class JobRoutes {
  constructor(
    private readonly groups: LeaderGroups,
    routes: MemberRoutes,
  ) {
    routes.add('POST /leader/job-requests', ({ body }) => this.request(body));
    routes.add('POST /leader/reports', ({ body }) => this.report(body));
  }

  /** The response to a batch lists a result or the problem details for each request. */
  private request(body: unknown): Promise<object> {
    const batch = parseJobCalls(body);
    if (batch === undefined) return this.take(parseJobCall(body));
    const problemIn = (error: unknown): object => {
      if (!(error instanceof HttpException && error.cause instanceof LeaderError)) throw error;
      return error.getResponse() as object;
    };
    return Promise.all(batch.map((call) => this.take(call).catch(problemIn)));
  }

  private take({ group: name, timeoutMs, ...request }: JobCall): Promise<JobReceipt> {
    return withHttpErrors(() => {
      const group = requestedGroup(this.groups, name);
      if (!this.groups.acceptsJobRequests(group)) throw new JobRefusedError(request.job, 'noSecret');
      return group.jobs.take(openReplicaOf(group), request, timeoutMs);
    });
  }

  private report(body: unknown): Promise<object> {
    const call = parse<{ group: string | undefined; report: unknown }>(body, { group: 'optionalName', report: 'any' });
    const report = parseMemberReport(call.report);
    if (report === undefined) throw badRequest(['report: must be a report of attempts or an offer']);
    return withHttpErrors(() => {
      const group = requestedGroup(this.groups, call.group);
      const replica = openReplicaOf(group);
      if (!group.jobs.received(report)) throw replica.notLeader();
      return {};
    });
  }
}

export function parseJobCall(body: unknown): JobCall {
  const call = parse<JobCall>(body, {
    group: 'optionalName',
    timeoutMs: 'term',
    kind: 'name',
    job: 'any',
    key: 'any',
    trace: 'any',
    id: 'any',
    dueAt: 'any',
    schedule: 'any',
    data: 'any',
    hold: 'any',
    caller: 'any',
  });
  const problem = jobRequestProblem(call);
  if (problem !== undefined) throw badRequest([problem]);
  if (call.kind !== 'run') return call;
  // Unusable trace headers are dropped, so that they cannot make the request fail.
  return { ...call, trace: storableTrace(call.trace ?? {}) };
}

/** Parses the body of `POST /leader/job-requests` if it is a batch. Returns undefined for a single request. */
function parseJobCalls(body: unknown): readonly JobCall[] | undefined {
  if (!Object.hasOwn(Object(body) as object, 'requests')) return undefined;
  const fields = { group: 'optionalName', timeoutMs: 'term', requests: 'any' } as const;
  const { requests, ...common } = parse<{ requests: unknown }>(body, fields);
  if (!Array.isArray(requests) || requests.length > batchRequestsMax)
    throw badRequest([`requests: must be a list of at most ${batchRequestsMax} requests`]);
  return requests.map((request: object) => parseJobCall({ ...request, ...common }));
}
