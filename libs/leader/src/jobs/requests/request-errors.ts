import {
  InvalidJobRequestError,
  JobRefusedError,
  type LeaderError,
  UnknownJobError,
} from '../../primitives/errors/leader-errors.js';
import type { JobResponse, JobRequest } from '../core/job-request.js';

/** Returns the error for a leader's rejection of a request, or undefined if the response is not a final rejection. */
export function rejectionOf({ kind, job, id }: JobRequest, response: JobResponse): LeaderError | undefined {
  if (response.kind === 'invalid') return new InvalidJobRequestError(response.problem);
  if (response.kind !== 'refused' || response.why === 'notLeader') return undefined;
  if (response.why !== 'unknown') return new JobRefusedError(job, response.why);
  return new UnknownJobError(job, kind === 'schedule' ? { needsHandler: true } : { id });
}
