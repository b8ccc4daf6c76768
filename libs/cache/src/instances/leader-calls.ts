import { AdaptiveTimeout } from '../calls/adaptive-timeout.js';
import type { Scheduler } from '../calls/scheduler.js';
import type { InstanceGroup } from './instance-group.js';
import { leaseMs, type CallResponse, type Call } from './messages.js';

export const retryPauseMs = 50;
/** The upper limit is the default of `waitMs`. A longer one would delay the replacement of a dead connection. */
const renewalTimeouts = { minMs: leaseMs, maxMs: 5_000 };

/** The outcome of a call that got no usable response. The leader may still have received the call. */
export interface NoResponse {
  readonly kind: 'no-response';
  readonly cause: Error;
}

export type Outcome = Exclude<CallResponse, { readonly kind: 'not-leader' }> | NoResponse;

/** Ends a wait. The outcome is undefined if the wait has timed out. */
type End = (outcome?: Outcome) => void;

/** Sends calls to the current leader, which may be this instance. */
export class LeaderCalls {
  /** The current outage, if any: the time since which all calls have failed, and the cause of the latest failure. */
  outage: { readonly since: number; readonly cause: Error } | undefined;
  /** The shorter of the response times of the last two heartbeats, so that one pause does not count as slowness. */
  responseMs = 0;
  private lastResponseMs = 0;
  private readonly renewalTimeout = new AdaptiveTimeout(renewalTimeouts);
  private readonly waiting = new Set<End>();

  constructor(
    private readonly group: InstanceGroup,
    private readonly scheduler: Scheduler,
    private readonly handleLocally: (term: number, call: Call) => Promise<CallResponse>,
  ) {}

  /**
   * Sends a call once, and never rejects. Without a timeout, it waits until the response arrives or `hangUp` is called.
   *
   * This method avoids a chain of async functions for speed. A write waits for this code on every instance, and each
   * promise runs the async hooks of its context.
   */
  send(call: Call, timeoutMs?: number): Promise<Outcome> {
    return new Promise((resolve) => {
      const end = this.wait(timeoutMs, (outcome = this.timedOut(timeoutMs)) => resolve(this.noted(outcome)));
      const leader = this.group.leader();
      if (leader === undefined) return end(noResponse(this.group.slowness?.() ?? 'no leader is known'));
      const { term, isSelf } = leader;
      const unproven = `the process that responded could not prove that it is the leader in term ${term}`;
      const onResponse = (response: CallResponse): void =>
        end(response.kind === 'not-leader' ? this.withSlowness(unproven) : response);
      const failed = (cause: unknown): void => end({ kind: 'no-response', cause: cause as Error });
      try {
        (isSelf ? this.handleLocally(term, call) : this.group.call(term, call)).then(onResponse, failed);
      } catch (error) {
        failed(error);
      }
    });
  }

  /**
   * Sends a heartbeat or a registration. If it times out, the caller replaces the connection, which interrupts the
   * writes in flight. Its timeout therefore follows the leader's response time.
   */
  async sendRenewal(call: Call): Promise<Outcome> {
    const { scheduler, renewalTimeout } = this;
    const sentAt = scheduler.now();
    const outcome = await this.send(call, renewalTimeout.ms);
    const elapsedMs = scheduler.now() - sentAt;
    if (outcome.kind === 'no-response') renewalTimeout.expired(elapsedMs);
    // A registration does not wait for a proof of leadership, so it is quick even while heartbeats are slow.
    else if (call.kind === 'heartbeat') {
      renewalTimeout.responded(elapsedMs);
      this.responseMs = Math.round(Math.min(elapsedMs, this.lastResponseMs));
      this.lastResponseMs = elapsedMs;
    }
    return outcome;
  }

  /** Waits for `pauseMs`, or until `hangUp` closes the connection to the leader. */
  pause(pauseMs: number): Promise<void> {
    return new Promise((resolve) => this.wait(pauseMs, () => resolve()));
  }

  /** Closes the connection, and ends all calls in flight without a response. */
  hangUp(why: string): void {
    for (const end of this.waiting) end(noResponse(why));
    this.group.hangUp();
  }

  /** Calls `ended` once, for whichever happens first: a call of the returned function, the timeout, or `hangUp`. */
  private wait(timeoutMs: number | undefined, ended: End): End {
    const end: End = (outcome) => {
      cancel?.();
      if (this.waiting.delete(end)) ended(outcome);
    };
    const cancel = timeoutMs === undefined ? undefined : this.scheduler.after(timeoutMs, () => end());
    this.waiting.add(end);
    return end;
  }

  private timedOut(timeoutMs = 0): NoResponse {
    return this.withSlowness(`the leader is slow or unreachable: it did not respond within ${timeoutMs} ms`);
  }

  private withSlowness(why: string): NoResponse {
    const slowness = this.group.slowness?.();
    return noResponse(slowness === undefined ? why : `${why} (${slowness})`);
  }

  private noted(outcome: Outcome): Outcome {
    if (outcome.kind === 'no-response')
      this.outage = { since: this.outage?.since ?? this.scheduler.now(), cause: outcome.cause };
    else this.outage = undefined;
    return outcome;
  }
}

function noResponse(why: string): NoResponse {
  return { kind: 'no-response', cause: new Error(why) };
}
