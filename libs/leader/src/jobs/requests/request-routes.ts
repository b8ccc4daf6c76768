import { JobRefusedError, type LeaderError, NoLeaderError } from '../../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../../primitives/member.js';
import { classifyFailure } from '../../wire/calls/classify-failure.js';
import { GroupCalls } from '../../group/observing/group-calls.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { JobReceipt, JobRequest } from '../core/job-request.js';
import type { Delivery } from './request-outbox.js';
import type { StoredRequests } from './stored-requests.js';

/** The timeout of one call. The leader may hang, and the next attempt can reach its successor. */
const attemptMs = 2000;

export interface RequestRoutePorts {
  readonly replica: GroupReplica;
  /** The keep-alive connections to the other members. */
  calls(): GroupCalls;
  /** Stores requests on PostgreSQL or etcd. Undefined with embedded Raft. */
  readonly stored: StoredRequests | undefined;
  /** Handles a request locally. It is called when this process is the leader. */
  take(request: JobRequest, timeoutMs: number): Promise<JobReceipt>;
}

/**
 * Chooses how a batch of job requests reaches the leader. On PostgreSQL and etcd it is stored in the database, even by
 * the leader, whose own requests could otherwise overtake a stored one that has been acknowledged. With embedded Raft,
 * and while the leader runs the previous release, it is sent to the leader's address.
 */
export class RequestRoutes {
  constructor(private readonly ports: RequestRoutePorts) {}

  async deliver(requests: readonly JobRequest[], deadline: number): Promise<readonly Delivery[]> {
    const { replica, stored } = this.ports;
    const { status } = replica;
    if (status === undefined) throw replica.notLeader();
    if (stored?.isLedByEarlierRelease === false) return stored.store(requests, deadline);
    if (status.role === 'leader') {
      const timeoutMs = deadline - replica.ports.clock.now();
      return Promise.all(requests.map((request) => this.deliveryOf(this.ports.take(request, timeoutMs), deadline)));
    }
    const found = replica.leaderRef();
    if (found === undefined) throw replica.notLeader();
    const leader = { ...found, priority: 1 };
    if (stored !== undefined) return this.callSingly(leader, requests, await stored.withhold(requests, deadline));
    const receipts = await this.ports.calls().requestJobs(leader, requests, this.timeoutBefore(deadline));
    if (receipts === undefined) return this.callSingly(leader, requests, []);
    return receipts.map((receipt) => (receipt instanceof Error ? { error: receipt } : this.applied(receipt, deadline)));
  }

  /**
   * Returns a more specific error if the leader runs the previous release on PostgreSQL or etcd, and cannot be reached
   * at its address.
   */
  explain({ job }: JobRequest, error: NoLeaderError): LeaderError {
    const { replica, stored } = this.ports;
    const isLed = stored?.isLedByEarlierRelease === true && replica.leaderRef() !== undefined;
    const { cause } = error;
    return isLed && classifyFailure(cause) === 'unreachable'
      ? new JobRefusedError(job, 'leaderUnreachable', { cause })
      : error;
  }

  /** Sends requests singly, as a leader on the previous release requires. A failure stops the rest, to keep order. */
  private async callSingly(
    leader: MemberOptions,
    requests: readonly JobRequest[],
    withheld: readonly (Delivery | undefined)[],
  ): Promise<readonly Delivery[]> {
    const { replica } = this.ports;
    const deliveries: Delivery[] = [];
    let failure: Delivery | undefined;
    for (const [offset, request] of requests.entries()) {
      const deadline = replica.ports.clock.now() + replica.config.limits.deadlineMs;
      const delivery =
        withheld[offset] ?? failure ?? (await this.deliveryOf(this.callAlone(leader, request), deadline));
      if ('error' in delivery && classifyFailure(delivery.error) !== 'final')
        failure ??= { error: new NoLeaderError(replica.config.name, 0, { cause: delivery.error }) };
      deliveries.push(delivery);
    }
    return deliveries;
  }

  /**
   * Sends one request to the leader. On PostgreSQL and etcd, cluster workers may share the leader's port, so each call
   * uses a new connection, which may reach a different worker.
   */
  private async callAlone(leader: MemberOptions, request: JobRequest): Promise<JobReceipt> {
    const { replica, stored } = this.ports;
    const withoutCaller = { ...request, caller: undefined };
    if (stored === undefined) return this.ports.calls().requestJob(leader, withoutCaller, attemptMs);
    const calls = new GroupCalls(replica.config.name, replica.config.auth);
    return calls.requestJob(leader, withoutCaller, attemptMs).finally(() => calls.close());
  }

  private deliveryOf(receipt: Promise<JobReceipt>, deadline: number): Promise<Delivery> {
    return receipt.then(
      (recorded) => this.applied(recorded, deadline),
      (error: unknown) => ({ error }),
    );
  }

  /** Delays the leader's response (`receipt`) until this replica has applied the request too, or until `deadline`. */
  private applied(receipt: JobReceipt, deadline: number): Delivery {
    return { receipt: Promise.allSettled([this.ports.replica.applied(receipt.index, deadline)]).then(() => receipt) };
  }

  private timeoutBefore(deadline: number): number {
    return Math.max(1, Math.min(attemptMs, Math.ceil(deadline - this.ports.replica.ports.clock.now())));
  }
}
