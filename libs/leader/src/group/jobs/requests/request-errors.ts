import {
  InvalidJobRequestError,
  JobRefusedError,
  type LeaderError,
  UnknownJobError,
} from '../../../primitives/errors/leader-errors.js';
import type { JobResponse, JobRequest } from '../core/job-request.js';

/** Returns the error for a leader's rejection of a request, or undefined if the response is not a final rejection. */
export function rejectionOf({ kind, job, id }: JobRequest, answer: JobResponse): LeaderError | undefined {
  if (answer.kind === 'invalid') return new InvalidJobRequestError(answer.problem);
  if (answer.kind !== 'refused' || answer.why === 'notLeader') return undefined;
  if (answer.why !== 'unknown') return new JobRefusedError(job, answer.why);
  return new UnknownJobError(job, kind === 'schedule' ? { needsHandler: true } : { id });
}
