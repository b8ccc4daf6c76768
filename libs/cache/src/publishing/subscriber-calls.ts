import { AdaptiveTimeout } from '../calls/adaptive-timeout.js';
import type { HttpCaller } from '../calls/http-caller.js';
import type { SubscriberFacts } from '../core/ledger-state.js';
import type { Delivery } from '../core/subscriber-ledger.js';
import { invalidationHeaders, invalidationPath } from '../invalidation/invalidation-request.js';

export type DeliveryOutcome =
  | { readonly kind: 'acknowledged' }
  /** The responder is another cache than the addressed one, or has subscribed again. See `recordResponder`. */
  | { readonly kind: 'other-session'; readonly session: string }
  | { readonly kind: 'failed'; readonly why: string };

/** The maximum length of the part of a response body that is quoted in a failure message. */
const responseCharactersMax = 300;
const timeoutGrowthMax = 4;
const timeoutsMax = 10_000;

export type OpenCaller = (subscriber: SubscriberFacts) => HttpCaller;

/** Sends invalidations (HTTP DELETE) to subscribed caches. Each subscriber session has its own connections. */
export class SubscriberCalls {
  private readonly callers = new Map<string, HttpCaller>();
  /** By subscriber id, because a slow subscriber often loses its session. */
  private readonly timeouts = new Map<string, AdaptiveTimeout>();

  constructor(
    private readonly openCaller: OpenCaller,
    private readonly timeoutMs: number,
    private readonly now: () => number = () => performance.now(),
  ) {}

  async deliver(delivery: Delivery, epoch: number): Promise<DeliveryOutcome> {
    const { capability } = delivery.subscriber;
    const headers = {
      [invalidationHeaders.session]: delivery.session,
      ...(capability !== undefined && { [invalidationHeaders.capability]: capability }),
    };
    const path = invalidationPath(delivery.key, { epoch, sequence: delivery.sequence });
    const timeout = this.timeoutOf(delivery.subscriber);
    const sentAt = this.now();
    try {
      const caller = this.callers.getOrInsertComputed(delivery.session, () => this.openCaller(delivery.subscriber));
      const response = await caller.call({ method: 'DELETE', path, headers, timeoutMs: timeout.ms });
      timeout.responded(this.now() - sentAt);
      if (response.status !== 204) {
        const excerpt = response.body.toString('utf8', 0, responseCharactersMax);
        return {
          kind: 'failed',
          why: `it responded with ${response.status} instead of 204${excerpt && `: ${excerpt}`}`,
        };
      }
      const session = response.headers[invalidationHeaders.session];
      if (session === delivery.session) return { kind: 'acknowledged' };
      return { kind: 'other-session', session: typeof session === 'string' ? session : '' };
    } catch (error) {
      // A quick failure, such as a refused connection, does not lengthen the timeout.
      timeout.expired(this.now() - sentAt);
      return { kind: 'failed', why: error instanceof Error ? error.message : String(error) };
    }
  }

  /** Closes the connections to caches whose subscription has ended, which means that it is not in `sessions`. */
  keepOnly(sessions: ReadonlyMap<string, unknown>): void {
    for (const [session, caller] of this.callers) {
      if (sessions.has(session)) continue;
      this.callers.delete(session);
      void caller.close();
    }
  }

  private timeoutOf({ id }: SubscriberFacts): AdaptiveTimeout {
    return this.timeouts.getOrInsertComputed(id, () => {
      if (this.timeouts.size >= timeoutsMax) this.timeouts.clear();
      return new AdaptiveTimeout({ minMs: this.timeoutMs, maxMs: timeoutGrowthMax * this.timeoutMs });
    });
  }
}
