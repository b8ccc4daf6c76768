import { AdaptiveTimeout } from '../primitives/adaptive-timeout.js';
import type { Clock } from '../primitives/clock.js';
import type { MemberReply } from '../wire/calls/member-status.js';

/** A request stays open for this many waits. One is sent for each wait, so this also bounds the requests in flight. */
const waitsPerRequest = 4;
const waitGrowthMax = 4;

/**
 * The status requests to one member. Callers stop waiting for a late response, but its request stays open: aborting it
 * would close the connection, and the next request would be slower still. The response then serves the next callers.
 */
export class MemberProbe {
  /** How long the member's last status took to arrive, in ms. It is 0 before the first, and after a refusal. */
  roundTripMs = 0;
  private readonly wait: AdaptiveTimeout;
  private pending: { readonly reply: Promise<MemberReply>; readonly settle: (reply: MemberReply) => void } | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly probeTimeoutMs: number,
    /** Called when a member that responded in time becomes slow. */
    private readonly onSlow: (roundTripMs: number) => void,
  ) {
    this.wait = new AdaptiveTimeout({ minMs: probeTimeoutMs, maxMs: waitGrowthMax * probeTimeoutMs });
  }

  /** When the member's silence becomes suspicious. An earlier outage does not lengthen this, only a slow response. */
  get lateMs(): number {
    return Math.min(this.wait.ms, Math.max(this.probeTimeoutMs, Math.ceil(3 * this.roundTripMs)));
  }

  /** Sends a request, or joins the callers that are waiting. `send` never rejects. */
  query(send: (timeoutMs: number) => Promise<MemberReply>): Promise<MemberReply> {
    if (this.pending !== undefined) return this.pending.reply;
    const sentAt = this.clock.now();
    const waitMs = this.wait.ms;
    const { promise, resolve } = Promise.withResolvers<MemberReply>();
    const own = {
      reply: promise,
      settle: (reply: MemberReply): void => {
        timer.cancel();
        this.pending = undefined;
        resolve(reply);
      },
    };
    const timer = this.clock.setTimer(sentAt + waitMs, () => {
      this.wait.expired(waitMs);
      own.settle({ kind: 'silent', why: `no response within ${waitMs} ms` });
    });
    this.pending = own;
    void send(waitsPerRequest * waitMs).then((reply) => {
      if (reply.kind === 'status') this.measured(this.clock.now() - sentAt);
      if (reply.kind === 'gone') this.roundTripMs = 0;
      if (reply.kind === 'status' || this.pending === own) this.pending?.settle(reply);
    });
    return own.reply;
  }

  private measured(roundTripMs: number): void {
    if (roundTripMs > this.probeTimeoutMs && this.roundTripMs <= this.probeTimeoutMs) this.onSlow(roundTripMs);
    this.roundTripMs = roundTripMs;
    this.wait.responded(roundTripMs);
  }
}
