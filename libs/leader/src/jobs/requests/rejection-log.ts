import type { Clock } from '../../primitives/clock.js';
import type { JobResponse, JobRequest } from '../core/job-request.js';
import { rejectionOf } from './request-errors.js';

const linesPerSecondMax = 10;

/** Logs the queued job requests that the leader rejects, without flooding the log if it rejects a whole backlog. */
export class RejectionLog {
  private secondEndsAt = -Infinity;
  private count = 0;

  constructor(
    private readonly clock: Clock,
    private readonly warn: (text: string) => void,
  ) {}

  add(request: JobRequest, response: JobResponse): void {
    const now = this.clock.now();
    if (now >= this.secondEndsAt) [this.secondEndsAt, this.count] = [now + 1000, 0];
    if (++this.count > linesPerSecondMax) return;
    const { kind, job, id } = request;
    const call = `${kind}(${JSON.stringify(job)}${id === undefined ? '' : `, id ${JSON.stringify(id)}`})`;
    const limit = this.count === linesPerSecondMax ? ' Further rejections in this second are only counted.' : '';
    this.warn(`the stored request ${call} was rejected: ${rejectionOf(request, response)?.message}${limit}`);
  }
}
