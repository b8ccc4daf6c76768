import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { sleep } from '../../primitives/clock.js';
import {
  IndeterminateError,
  InvalidJobRequestError,
  JobRefusedError,
  type LeaderError,
  NoLeaderError,
  UnknownJobError,
} from '../../primitives/errors/leader-errors.js';
import { classifyFailure } from '../../wire/calls/classify-failure.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { JobCaller, JobReceipt, JobRequest } from '../core/job-request.js';
import { type JobTarget, recordName } from '../core/record-name.js';
import { startedRunProblem } from '../core/started-once.js';
import { type Delivery, batchLength } from './request-batch.js';
import type { RequestChannel } from './request-channel.js';
import type { JobTransaction } from './request-inbox.js';

const retryMsMin = 50;
/** The delay before a retry grows to this fraction of the time for which a batch has been failing. */
const backoffFraction = 1 / 20;

interface Call {
  request: JobRequest;
  /** True for a `cancel` whose run has not been chosen yet. */
  needsRun: boolean;
  readonly calledAt: number;
  readonly resolve: (receipt: Promise<JobReceipt>) => void;
  readonly reject: (error: unknown) => void;
  /** The error to report at the deadline. It is set once a failed delivery attempt may have had an effect. */
  unknownOutcome?: LeaderError;
  lastFailure?: unknown;
}

export type OwnRequests = Pick<RequestOutbox, 'send' | 'cancel' | 'sendIn'>;

/**
 * Sends the job requests of one process in the order of their calls. Only one batch is in flight, and the calls that
 * arrive in the meantime form the next one. A burst therefore needs one connection and few round trips.
 *
 * On PostgreSQL and etcd, `RequestLog.deliver` stores each batch in the database. That includes the batches of the
 * leader, whose own requests could otherwise overtake a stored one that has been acknowledged. With embedded Raft,
 * `DirectRequests.deliver` passes each batch to the leader.
 */
export class RequestOutbox {
  private readonly waiting = new Set<Call>();
  private isSending = false;

  constructor(
    private readonly replica: GroupReplica,
    private readonly ledger: JobLedger,
    private readonly destination: RequestChannel,
    private readonly callerOf: (target: JobTarget) => JobCaller,
    private readonly schedulesMax: number,
  ) {}

  /**
   * Requests a job change, such as a pause. Resolves once it is applied here, or stored for a leader to apply. A request
   * without a `caller` counts as this process's own.
   */
  send(request: JobRequest): Promise<JobReceipt> {
    return this.enqueue({ request, needsRun: false });
  }

  /**
   * Cancels the run that is current once this process's earlier calls, and all requests that are stored by then, have
   * taken effect. The request names that run, so it cannot affect another one, however late it is applied.
   */
  cancel(target: JobTarget): Promise<JobReceipt> {
    return this.enqueue({ request: { kind: 'cancel', ...target, dueAt: 0 }, needsRun: true });
  }

  /** Writes a request in the application's transaction. It takes effect after the commit. */
  async sendIn(transaction: JobTransaction, request: JobRequest): Promise<void> {
    const { inbox } = this.destination;
    if (inbox === undefined)
      throw new InvalidJobRequestError(
        `transaction needs the engine postgres(), which group ${this.replica.config.name} does not use: omit it, and make the call after the commit`,
      );
    const caller = this.checkedCallerOf(request);
    const { activeSchedules } = this.ledger;
    const needsRoom = request.kind === 'schedule' && !activeSchedules.has(recordName(request));
    if (needsRoom && activeSchedules.size >= this.schedulesMax)
      throw new JobRefusedError(request.job, 'tooManySchedules');
    await inbox.insert({ ...request, caller: { ...caller, isInTransaction: true } }, transaction);
  }

  /** Checks the job here, because a stored request may be acknowledged before a leader sees it. */
  private checkedCallerOf(request: JobRequest): JobCaller {
    if (this.destination.refusal) throw this.destination.refusal;
    const caller = request.caller ?? this.callerOf(request);
    const isHandler = caller.declaresHandler ?? this.ledger.jobs.get(request.job)?.state.isHandler ?? false;
    if (request.kind === 'schedule' && !isHandler) throw new UnknownJobError(request.job, { needsHandler: true });
    const problem = startedRunProblem(this.ledger.jobs.get(recordName(request)), request);
    if (problem !== undefined) throw new InvalidJobRequestError(problem);
    return caller;
  }

  private async enqueue({ request, needsRun }: Pick<Call, 'request' | 'needsRun'>): Promise<JobReceipt> {
    const { ports } = this.replica;
    const caller = this.checkedCallerOf(request);
    return new Promise((resolve, reject) => {
      this.waiting.add({ request: { ...request, caller }, needsRun, calledAt: ports.clock.now(), resolve, reject });
      if (!this.isSending) void this.sendAll();
    });
  }

  private async sendAll(): Promise<void> {
    this.isSending = true;
    // Wait one microtask, so that calls that are made synchronously share the first batch.
    await Promise.resolve();
    while (this.waiting.size > 0) {
      const batch = firstBatchOf(this.waiting);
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
      await sleep(clock, Math.max(retryMsMin, Math.round((clock.now() - began) * backoffFraction)), deadline);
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
      call.reject(call.unknownOutcome ?? error);
    }
  }

  /** Settles the calls that need no further attempt, and returns the others. */
  private async attempt(given: readonly Call[], deadline: number): Promise<readonly Call[]> {
    const { replica, destination } = this;
    let calls = given;
    try {
      if (calls.some(({ needsRun }) => needsRun)) calls = await this.chooseRuns(calls, deadline);
    } catch (cause) {
      for (const call of calls) call.lastFailure = cause;
      return calls;
    }
    if (calls.length === 0) return calls;
    const delivered =
      replica.status === undefined
        ? Promise.reject(replica.notLeader())
        : destination.deliver([...requestsOf(calls)], deadline);
    const deliveries = await delivered.catch((error: unknown) => calls.map((): Delivery => ({ error })));
    return calls.filter((call, offset) => {
      const delivery = deliveries[offset] as Delivery;
      if ('receipt' in delivery) call.resolve(delivery.receipt);
      else if (classifyFailure(delivery.error) === 'final') call.reject(delivery.error);
      else return this.noteFailure(call, delivery.error);
      return false;
    });
  }

  /** Completes each `cancel` request, or settles its call if there is nothing to cancel. Returns the calls to send. */
  private async chooseRuns(calls: readonly Call[], deadline: number): Promise<readonly Call[]> {
    const { replica } = this;
    const expected = await this.destination.expectedJobs(deadline);
    const now = replica.ports.clock.epochMs();
    return calls.filter((call) => {
      if (!call.needsRun) return true;
      const { job, id, caller } = call.request;
      const run = expected.currentRunOf({ job, id }, now);
      call.needsRun = false;
      if (run !== undefined) call.request = { kind: 'cancel', job, id, caller, ...run };
      else if (id !== undefined && !expected.has({ job, id })) call.reject(new UnknownJobError(job, { id }));
      else call.resolve(Promise.resolve({ index: replica.state.appliedIndex, dueAt: now, replayed: true }));
      return run !== undefined;
    });
  }

  private noteFailure(call: Call, cause: unknown): true {
    const { replica } = this;
    const term = replica.status?.term ?? 0;
    call.lastFailure = cause;
    if (classifyFailure(cause) === 'indeterminate')
      call.unknownOutcome = new IndeterminateError(0, term, 'deadlinePassed', replica.leaderRef(), {
        cause,
        slowness: replica.slowness?.description,
      });
    return true;
  }
}

/** A batch ends before a `cancel` that follows another call for the same job, whose effect decides what it cancels. */
function firstBatchOf(calls: ReadonlySet<Call>): readonly Call[] {
  const length = batchLength(requestsOf(calls));
  const batch: Call[] = [];
  const names = new Set<string>();
  for (const call of calls) {
    const name = recordName(call.request);
    if (batch.length === length || (call.needsRun && names.has(name))) break;
    batch.push(call);
    names.add(name);
  }
  return batch;
}

function* requestsOf(calls: Iterable<Call>): Iterable<JobRequest> {
  for (const { request } of calls) yield request;
}
