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
import { type ScheduleLimit, usedShareOf } from '../core/schedule-limit.js';
import { mayHaveStarted, startedRunProblem } from '../core/started-once.js';
import { CertainSchedules } from './certain-schedules.js';
import { type Delivery, batchLength } from './request-batch.js';
import type { RequestChannel } from './request-channel.js';
import { type RequestInbox, unconfirmedMax } from './request-inbox.js';
import type { TransactionCall } from './transaction-call.js';

const retryMsMin = 50;
/** The delay before a retry grows to this fraction of the time for which a batch has been failing. */
const backoffFraction = 1 / 20;
/** How long a call in a transaction may take to learn whether the run that it changes has started. */
const catchUpMs = 1000;

interface Call {
  request: JobRequest;
  /** True for a `cancel` whose run has not been chosen yet. */
  needsRun: boolean;
  /** Whether the caller need not wait for the leader's result. */
  readonly isCertain: boolean;
  readonly calledAt: number;
  readonly resolve: (receipt: Promise<JobReceipt>) => void;
  readonly reject: (error: unknown) => void;
  /** The error to report at the deadline. It is set once a failed delivery attempt may have had an effect. */
  unknownOutcome?: LeaderError;
  lastFailure?: unknown;
}

interface OutboxPorts {
  readonly limit: ScheduleLimit;
  callerOf(target: JobTarget): JobCaller;
  catchUp(timeoutMs: number): Promise<void>;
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
  private readonly certain: CertainSchedules;
  /** For each record, the latest call in a transaction that has had to wait. Later ones must not overtake it. */
  private readonly delayed = new Map<string, Promise<unknown>>();
  private isSending = false;

  constructor(
    private readonly replica: GroupReplica,
    private readonly ledger: JobLedger,
    private readonly destination: RequestChannel,
    private readonly ports: OutboxPorts,
  ) {
    this.certain = new CertainSchedules(ledger);
  }

  /** Whether callers need an exact and current count of the schedules. */
  get isNearLimit(): boolean {
    return usedShareOf(this.ledger, this.ports.limit, unconfirmedMax) >= 1;
  }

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
  async sendIn(call: TransactionCall, request: JobRequest): Promise<void> {
    const { inbox } = this.destination;
    if (inbox === undefined)
      throw new InvalidJobRequestError(
        `transaction needs the engine postgres(), which group ${this.replica.config.name} does not use: omit it, and make the call after the commit`,
      );
    const name = recordName(request);
    const earlier = this.delayed.get(name);
    const isStale = mayHaveStarted(this.ledger.jobs.get(name), request, this.replica.ports.clock.epochMs());
    if (earlier === undefined && !isStale && inbox.isReady) return this.insert(inbox, call, request);
    this.checkedCallerOf(request);
    call.mark();
    const inserted = Promise.all([earlier, isStale && this.catchUp(), inbox.isReady || inbox.ready()]).then(() =>
      this.insert(inbox, call, request),
    );
    const settled = Promise.allSettled([earlier, inserted]);
    this.delayed.set(name, settled);
    void settled.then(() => this.delayed.get(name) === settled && this.delayed.delete(name));
    return inserted;
  }

  private insert(inbox: RequestInbox, call: TransactionCall, request: JobRequest): Promise<void> {
    const { ledger } = this;
    const caller = this.checkedCallerOf(request);
    const needsRoom = request.kind === 'schedule' && !ledger.activeSchedules.has(recordName(request));
    if (needsRoom && usedShareOf(ledger, this.ports.limit) >= 1)
      throw new JobRefusedError(request.job, 'tooManySchedules');
    return inbox.insert({ ...request, caller }, call, { isUrgent: this.isNearLimit });
  }

  private catchUp(): Promise<void> {
    return this.ports.catchUp(catchUpMs).catch((cause: unknown) => {
      throw new NoLeaderError(this.replica.config.name, catchUpMs, { cause });
    });
  }

  /** Checks the job here, because a stored request may be acknowledged before a leader sees it. */
  private checkedCallerOf(request: JobRequest): JobCaller {
    if (this.destination.refusal) throw this.destination.refusal;
    const caller = request.caller ?? this.ports.callerOf(request);
    const isHandler = caller.declaresHandler ?? this.ledger.jobs.get(request.job)?.state.isHandler ?? false;
    if (request.kind === 'schedule' && !isHandler) throw new UnknownJobError(request.job, { needsHandler: true });
    const problem = startedRunProblem(this.ledger.jobs.get(recordName(request)), request);
    if (problem !== undefined) throw new InvalidJobRequestError(problem);
    return caller;
  }

  private async enqueue({ request, needsRun }: Pick<Call, 'request' | 'needsRun'>): Promise<JobReceipt> {
    const { ports } = this.replica;
    const caller = this.checkedCallerOf(request);
    // A request with a `caller` was posted by a process that awaits its result.
    const isCertain = this.certain.isCertain(request, ports.clock.epochMs()) && request.caller === undefined;
    const calledAt = ports.clock.now();
    return new Promise((resolve, reject) => {
      this.waiting.add({ request: { ...request, caller }, needsRun, isCertain, calledAt, resolve, reject });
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
    const hints = { areCertain: calls.every(({ isCertain }) => isCertain), isNearLimit: this.isNearLimit };
    const delivered =
      replica.status === undefined
        ? Promise.reject(replica.notLeader())
        : destination.deliver([...requestsOf(calls)], deadline, hints);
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
    const expected = await this.destination.expectedJobs(deadline, [...requestsOf(calls)]);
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
