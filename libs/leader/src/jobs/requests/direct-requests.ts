import { GroupCalls } from '../../group/observing/group-calls.js';
import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';
import { leaderErrorFrom } from '../../primitives/errors/leader-error-from.js';
import { JobRefusedError } from '../../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../../primitives/member.js';
import { classifyFailure } from '../../wire/calls/classify-failure.js';
import { ExpectedJobs } from '../core/expected-jobs.js';
import type { JobReceipt, JobRequest } from '../core/job-request.js';
import { indexAtLeader } from '../job-reads.js';
import type { Delivery } from './request-batch.js';
import type { RequestChannel, RequestChannelPorts } from './request-channel.js';

const path = '/leader/job-requests';
/** The shortest timeout of one call. The leader may hang, and the next attempt can reach its successor. */
const attemptMs = 2000;

/** Delivers job requests with embedded Raft: to the scheduler if this process leads, and otherwise over HTTP. */
export class DirectRequests implements RequestChannel {
  private readonly calls: GroupCalls;
  private current: { readonly url: string; readonly timeout: AdaptiveTimeout } | undefined;

  constructor(private readonly ports: RequestChannelPorts) {
    const { name, auth } = ports.replica.config;
    this.calls = new GroupCalls(name, auth);
  }

  async deliver(requests: readonly JobRequest[], deadline: number): Promise<readonly Delivery[]> {
    const { replica, take } = this.ports;
    if (replica.status?.role !== 'leader')
      return this.post(requests, deadline).catch((error: unknown) => requests.map(() => ({ error })));
    const timeoutMs = deadline - replica.ports.clock.now();
    return Promise.all(
      requests.map((request) =>
        take(request, timeoutMs).then(
          (receipt) => this.onceApplied(receipt, deadline),
          (error: unknown) => ({ error }),
        ),
      ),
    );
  }

  async expectedJobs(deadline: number): Promise<ExpectedJobs> {
    const { replica, ledger } = this.ports;
    const index = await indexAtLeader({ replica, requests: this, hasUnrecorded: () => false }, deadline);
    await replica.applied(index, deadline);
    return new ExpectedJobs(ledger);
  }

  readIndex(leader: MemberOptions, timeoutMs: number): Promise<number> {
    return this.callsToGroup().readIndex(leader, timeoutMs);
  }

  close(): Promise<void> {
    return this.calls.close();
  }

  /** Returns the HTTP client. It sends the group id, so that another group at the leader's address rejects calls. */
  private callsToGroup(): GroupCalls {
    const identity = this.ports.replica.ports.peerIdentities?.own;
    if (identity?.isSettled === true) this.calls.groupId = identity.id;
    return this.calls;
  }

  private timeoutFor(url: string): AdaptiveTimeout {
    const maxMs = this.ports.replica.config.limits.deadlineMs;
    if (this.current?.url !== url) this.current = { url, timeout: new AdaptiveTimeout({ minMs: attemptMs, maxMs }) };
    return this.current.timeout;
  }

  private async post(requests: readonly JobRequest[], deadline: number): Promise<readonly Delivery[]> {
    const { replica } = this.ports;
    const leader = replica.leaderRef();
    if (leader === undefined) throw replica.notLeader();
    const { clock } = replica.ports;
    const [timeout, began] = [this.timeoutFor(leader.url), clock.now()];
    const timeoutMs = Math.max(1, Math.min(timeout.ms, Math.ceil(deadline - began)));
    const body = Buffer.from(JSON.stringify({ group: replica.config.name, timeoutMs, requests }));
    const { status, json } = await this.callsToGroup()
      .call({ ...leader, priority: 1 }, 'POST', path, body, timeoutMs)
      .catch((error: unknown) => {
        timeout.expired(clock.now() - began);
        throw error;
      });
    timeout.responded(clock.now() - began);
    if (status === 200)
      return (json as readonly JobReceipt[]).map((result) => {
        const error = leaderErrorFrom(result);
        return error === undefined ? this.onceApplied(result, deadline) : { error };
      });
    const rejection = leaderErrorFrom(json);
    if (rejection !== undefined) throw rejection;
    const isUnsupported = status === 400 || status === 404;
    if (requests.length > 1 && (isUnsupported || status === 413)) return this.deliverInHalves(requests, deadline);
    if (isUnsupported) return requests.map(({ job }) => ({ error: new JobRefusedError(job, 'earlierRelease') }));
    throw new Error(`${leader.url} responded with ${status} to POST ${path}`);
  }

  /**
   * Splits a batch that was rejected as a whole, because it exceeds a body limit or contains a request that the leader
   * cannot parse. If the first half needs another attempt, the second half waits for it, to keep the order.
   */
  private async deliverInHalves(requests: readonly JobRequest[], deadline: number): Promise<readonly Delivery[]> {
    const first = await this.deliver(requests.slice(0, Math.ceil(requests.length / 2)), deadline);
    const rest = requests.slice(first.length);
    if (first.some((delivery) => 'error' in delivery && classifyFailure(delivery.error) !== 'final'))
      return [...first, ...rest.map(() => ({ error: this.ports.replica.notLeader() }))];
    return [...first, ...(await this.deliver(rest, deadline))];
  }

  /** Delays the leader's response (`receipt`) until this replica has applied the request too, or until `deadline`. */
  private onceApplied(receipt: JobReceipt, deadline: number): Delivery {
    return { receipt: Promise.allSettled([this.ports.replica.applied(receipt.index, deadline)]).then(() => receipt) };
  }
}
