import type { ExtensionCalls } from '../group/runtime/group-extension.js';
import { storableTrace } from '../primitives/tracing.js';
import { InvalidCallError, parseCall } from '../wire/calls/parse-call.js';
import type { JobReceipt, JobRequest } from './core/job-request.js';
import { type MemberReport, parseMemberReport } from './reports/report-channel.js';
import { jobRequestProblem } from './request-rules.js';
import { batchRequestsMax } from './requests/request-batch.js';

type JobCall = JobRequest & { readonly group: string | undefined; readonly timeoutMs: number };

/** Both methods throw `NotLeaderError` on any replica other than the leader. */
interface CalledLeader {
  request(request: JobRequest, timeoutMs: number): Promise<JobReceipt>;
  report(report: MemberReport): void;
}

/** Returns the handlers of the calls that other processes make to the leader about jobs. */
export function jobCalls(leader: CalledLeader): ExtensionCalls {
  const take = ({ group: _group, timeoutMs, ...request }: JobCall): Promise<JobReceipt> =>
    leader.request(request, timeoutMs);
  return {
    'job-requests': (body) => parseJobCalls(body)?.map(take) ?? take(parseJobCall(body)),
    reports: (body) => {
      const call = parseCall<{ report: unknown }>(body, { group: 'optionalName', report: 'any' });
      const report = parseMemberReport(call.report);
      if (report === undefined) throw new InvalidCallError('report: must be a report of attempts or an offer');
      leader.report(report);
      return {};
    },
  };
}

export function parseJobCall(body: unknown): JobCall {
  const call = parseCall<JobCall>(body, {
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
  if (problem !== undefined) throw new InvalidCallError(problem);
  if (call.kind !== 'run') return call;
  // Unusable trace headers are dropped, so that they cannot make the request fail.
  return { ...call, trace: storableTrace(call.trace ?? {}) };
}

/** Parses the body of `POST /leader/job-requests` if it is a batch. Returns undefined for a single request. */
function parseJobCalls(body: unknown): readonly JobCall[] | undefined {
  if (!Object.hasOwn(Object(body) as object, 'requests')) return undefined;
  const fields = { group: 'optionalName', timeoutMs: 'term', requests: 'any' } as const;
  const { requests, ...common } = parseCall<{ requests: unknown }>(body, fields);
  if (!Array.isArray(requests) || requests.length > batchRequestsMax)
    throw new InvalidCallError(`requests: must be a list of at most ${batchRequestsMax} requests`);
  return requests.map((request: object) => parseJobCall({ ...request, ...common }));
}
