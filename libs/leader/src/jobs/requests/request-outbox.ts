import { IndeterminateError, type LeaderError, NoLeaderError } from '../../primitives/errors/leader-errors.js';
import { classifyFailure } from '../../wire/calls/classify-failure.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { JobReceipt, JobRequest } from '../core/job-request.js';
import { batchLength } from './request-batch.js';
import { sleep } from '../../primitives/clock.js';

const tryAgainMs = 50;

/**
 * The outcome of delivering one job request. A `receipt` means that later requests can no longer overtake this one,
 * even if the promise has not resolved yet.
 */
export type Delivery = { readonly receipt: Promise<JobReceipt> } | { readonly error: unknown };

interface Routes {
  /**
   * Makes one attempt to deliver a batch, and returns a result for each request. If the promise rejects, its error
   * applies to all requests.
   */
  deliver(requests: readonly JobRequest[], deadline: number): Promise<readonly Delivery[]>;
  /** Builds the caller's error for a job request that timed out and certainly had no effect. */
  explain(request: JobRequest, error: NoLeaderError): LeaderError;
}

interface Call {
  readonly request: JobRequest;
  readonly calledAt: number;
  readonly resolve: (receipt: Promise<JobReceipt>) => void;
  readonly reject: (error: unknown) => void;
  /** The error to report at the deadline. It is set once a failed delivery attempt may have had an effect. */
  unknownOutcome?: LeaderError;
  lastFailure?: unknown;
}

/**
 * Sends the job requests of one process in the order of their calls. Only one batch is in flight, and the calls that
 * arrive in the meantime form the next one. A burst therefore needs one connection and few round trips.
 */
export class RequestOutbox {
  private readonly waiting = new Set<Call>();
  private isSending = false;

  constructor(
    private readonly replica: GroupReplica,
    private readonly routes: Routes,
  ) {}

  send(request: JobRequest): Promise<JobReceipt> {
    return new Promise((resolve, reject) => {
      this.waiting.add({ request, calledAt: this.replica.ports.clock.now(), resolve, reject });
      if (!this.isSending) void this.sendAll();
    });
  }

  private async sendAll(): Promise<void> {
    this.isSending = true;
    // Wait one microtask, so that calls that are made synchronously share the first batch.
    await Promise.resolve();
    while (this.waiting.size > 0) {
      const batch: Call[] = [];
      const length = batchLength(requestsOf(this.waiting));
      for (const call of this.waiting) if (batch.push(call) === length) break;
      for (const call of batch) this.waiting.delete(call);
      await this.sendBatch(batch);
    }
    this.isSending = false;
  }

  /**
   * The deadline counts from when the batch is sent, and not from when its requests were queued, so that requests in a
   * long queue do not fail while the leader makes progress.
   */
  private async sendBatch(batch: readonly Call[]): Promise<void> {
    const { ports, config } = this.replica;
    const { clock } = ports;
    const began = clock.now();
    const deadline = began + config.limits.deadlineMs;
    let open = await this.attempt(batch, deadline);
    while (open.length > 0 && clock.now() < deadline) {
      await sleep(clock, tryAgainMs, deadline);
      if (clock.now() < deadline) open = await this.attempt(open, deadline);
    }
    if (open.length === 0) return;
    const cause = open[0]?.lastFailure;
    // If no leader was reached at all, also fail the queued calls that were already waiting when this batch was sent.
    const isStalled = open.length === batch.length && open.every(({ unknownOutcome }) => unknownOutcome === undefined);
    const overdue = isStalled ? [...this.waiting].filter(({ calledAt }) => calledAt <= began) : [];
    for (const call of [...open, ...overdue]) {
      this.waiting.delete(call);
      const error = new NoLeaderError(config.name, clock.now() - call.calledAt, { cause: call.lastFailure ?? cause });
      call.reject(call.unknownOutcome ?? this.routes.explain(call.request, error));
    }
  }

  /** Settles the calls that need no further attempt, and returns the others. */
  private async attempt(calls: readonly Call[], deadline: number): Promise<readonly Call[]> {
    const deliveries = await this.routes
      .deliver([...requestsOf(calls)], deadline)
      .catch((error: unknown) => calls.map((): Delivery => ({ error })));
    return calls.filter((call, offset) => {
      const delivery = deliveries[offset] as Delivery;
      if ('receipt' in delivery) call.resolve(delivery.receipt);
      else if (classifyFailure(delivery.error) === 'final') call.reject(delivery.error);
      else return this.failed(call, delivery.error);
      return false;
    });
  }

  private failed(call: Call, cause: unknown): true {
    const { replica } = this;
    call.lastFailure = cause;
    if (classifyFailure(cause) === 'indeterminate')
      call.unknownOutcome = new IndeterminateError(
        0,
        replica.status?.term ?? 0,
        'deadlinePassed',
        replica.leaderRef(),
        {
          cause,
        },
      );
    return true;
  }
}

function* requestsOf(calls: Iterable<Call>): Iterable<JobRequest> {
  for (const { request } of calls) yield request;
}
