import { Injectable, Logger, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';

import { callInBackground } from '../integrations/opentelemetry.js';
import type { HttpResponse, HttpCaller } from '../calls/http-caller.js';
import {
  beginSession,
  endSession,
  takeGrant,
  applyLeaseResponse,
  type PendingInvalidation,
} from '../core/cache-session.js';
import { invariant } from '../core/invariant.js';
import type { Grant } from '../core/lease.js';
import { formatSession } from '../core/session.js';
import type { Parsed } from '../protocol/shape.js';
import {
  parseHeartbeatResponse,
  parseSubscribeResponse,
  type HeartbeatRequest,
  type SubscribeRequest,
} from '../protocol/subscriber-messages.js';
import type { SubscriptionConfig } from '../serving/cache-settings.js';
import type { CacheStore } from '../serving/cache-store.js';

/**
 * A response that does not follow the protocol. The message describes the response, which helps to diagnose a wrong
 * address or secret.
 */
class UnexpectedLeaseResponse extends Error {
  override readonly name = 'UnexpectedLeaseAnswer';
}

/**
 * Maintains a subscriber's lease. It registers with the service that owns the data, sends heartbeats, and applies the
 * invalidations in their responses. If the session is lost, it empties the cache *before* it registers again.
 *
 * The renewer makes one call at a time, each with a timeout, and retries after failures. Without a valid lease, the
 * cache serves no hits, and every request goes to the owner.
 *
 * The renewer starts with the application. With `autoStart: false`, inject it and call `start()` yourself.
 */
@Injectable()
export class LeaseRenewer implements OnApplicationBootstrap, OnApplicationShutdown {
  private readonly logger = new Logger(LeaseRenewer.name);
  private ordinal = 0;
  private lastTurnAt = -Infinity;
  private registered: { readonly session: string; readonly grant: Grant } | undefined;
  private acknowledge: readonly PendingInvalidation[] = [];
  private readonly subscription: SubscriptionConfig;
  private heartbeatMs: number;
  /**
   * The timeout of a call to the owner, which is longer than the heartbeat interval. A slow response is still safe to
   * use, because the lease counts from when the heartbeat was sent. The timeout is fixed: slower heartbeats could not
   * sustain the default lease, and a longer wait would delay the recovery from a partition.
   */
  private callTimeoutMs: number;
  private loop: Promise<void> | undefined;
  private stopping = false;
  private failing = false;
  /** The data owner's epoch (restart counter) when this cache last subscribed to it. Undefined until then. */
  private lastEpoch: number | undefined;
  private wake: () => void = () => undefined;

  /** @internal */
  constructor(
    private readonly store: CacheStore,
    private readonly owner: HttpCaller,
  ) {
    const { subscription } = store.config;
    invariant(subscription !== undefined, "a cache of the application's own data needs no lease");
    this.subscription = subscription;
    this.heartbeatMs = subscription.heartbeatMs;
    this.callTimeoutMs = this.heartbeatMs * 2;
    store.epochAhead.subscribe(() => this.renewNow());
  }

  onApplicationBootstrap(): void {
    if (this.subscription.autoStart) this.start();
  }

  async onApplicationShutdown(): Promise<void> {
    await this.stop();
  }

  /**
   * Starts registering and renewing the lease in the background. Further calls have no effect, and neither does a call
   * after `stop`.
   */
  start(): void {
    if (!this.stopping) this.loop ??= this.renewUntilStopped();
  }

  /**
   * Stops the heartbeats, empties the cache, releases the lease so that no write waits for it to expire, and closes the
   * connections. It runs automatically when the application shuts down.
   */
  async stop(): Promise<void> {
    if (this.stopping) return;
    this.stopping = true;
    this.wake();
    endSession(this.store.state);
    await this.loop;
    await this.releaseLease();
    await this.owner.close();
  }

  private async renewUntilStopped(): Promise<void> {
    while (!this.stopping) {
      const pauseMs = await this.turn();
      if (pauseMs > 0 && !this.stopping) await this.pause(pauseMs);
    }
  }

  /** Sends the data owner one registration request or heartbeat. Returns the delay before the next one, in ms. */
  private async turn(): Promise<number> {
    this.lastTurnAt = this.store.scheduler.now();
    try {
      const pauseMs = this.registered === undefined ? await this.register() : await this.beat(this.registered);
      if (this.failing) this.logger.log(`${this.subscription.origin().url} is reachable again; the cache is in use.`);
      this.failing = false;
      return pauseMs;
    } catch (error) {
      this.store.counters.heartbeatsFailed += 1;
      if (!this.failing && !this.stopping) {
        this.logger.warn(
          `No lease from ${this.subscription.origin().url}: ${error instanceof Error ? error.message : String(error)} ` +
            'Requests go to the owner once the current lease expires. The cache keeps retrying.',
        );
      }
      this.failing = true;
      return this.untilNext(this.lastTurnAt);
    }
  }

  /**
   * Returns the delay before the next heartbeat. The interval counts from one send to the next, but there is always a
   * short pause in between.
   */
  private untilNext(sentAt: number): number {
    return Math.max(Math.min(20, this.heartbeatMs), this.heartbeatMs - (this.store.scheduler.now() - sentAt));
  }

  private async register(): Promise<number> {
    const { state, counters, instance, capability } = this.store;
    const { subscriberId, callbackUrl, heartbeatMs } = this.subscription;
    this.ordinal += 1;
    const session = formatSession({ instance, ordinal: this.ordinal });
    beginSession(state, session);
    this.acknowledge = [];
    const body: SubscribeRequest = { id: subscriberId, session, callbackUrl: callbackUrl(), capability };

    const response = await callInBackground(this.owner, {
      method: 'POST',
      path: '/subscribers',
      body,
      timeoutMs: this.callTimeoutMs,
    });

    const granted = bodyOf(response, 201, parseSubscribeResponse);
    const { epoch } = granted;
    counters[
      this.lastEpoch === undefined
        ? 'flushesAtStart'
        : epoch === this.lastEpoch
          ? 'flushesForSession'
          : 'flushesForEpoch'
    ] += 1;
    this.lastEpoch = epoch;
    const grant = { epoch, number: granted.grant };
    // If the renewer was stopped during the subscribe request, `takeGrant` has no effect. The new subscription
    // (`session`) is then remembered only so that `stop` can cancel it at the data owner.
    takeGrant(state, session, grant);
    this.registered = { session, grant };
    this.heartbeatMs = Math.max(10, Math.min(heartbeatMs, granted.heartbeatMs));
    this.callTimeoutMs = this.heartbeatMs * 2;
    // Registering does not grant a lease, so send the first heartbeat immediately.
    return 0;
  }

  private async beat({ session, grant }: { readonly session: string; readonly grant: Grant }): Promise<number> {
    const { state, scheduler } = this.store;
    const { epoch, number } = grant;
    const body: HeartbeatRequest = { session, epoch, grant: number, acknowledged: this.acknowledge };
    const sentAt = scheduler.now();

    const path = `/subscribers/${encodeURIComponent(this.subscription.subscriberId)}/heartbeat`;
    const response = await callInBackground(this.owner, { method: 'PUT', path, body, timeoutMs: this.callTimeoutMs });

    if (response.status === 404 || response.status === 410) return this.loseSession(sentAt);
    const renewal = bodyOf(response, 200, parseHeartbeatResponse);
    const outcome = applyLeaseResponse(state, { session, sentAt, ...renewal });
    if (this.stopping) return 0;
    if (outcome.kind !== 'applied') return this.loseSession(sentAt);
    for (const applied of outcome.applied) this.store.invalidations.add('heartbeat', applied);
    this.acknowledge = outcome.acknowledge;
    // If the response carried an invalidation that no DELETE request has delivered, a write may be waiting for the
    // acknowledgement, so send the next heartbeat early.
    return outcome.news ? Math.min(20, this.heartbeatMs) : this.untilNext(sentAt);
  }

  /**
   * Abandons the subscription to the data owner, because an invalidation may have been missed. `register` empties the
   * cache before it subscribes again.
   */
  private loseSession(sentAt: number): number {
    this.store.counters.sessionVoids += 1;
    this.registered = undefined;
    // Subscribe again immediately only if the lost subscription had obtained a lease. Without this condition, a cache
    // whose subscriptions keep failing would call the data owner in a busy loop.
    return this.store.state.lease.kind === 'held' ? 0 : this.untilNext(sentAt);
  }

  /**
   * Sends the next heartbeat now, because the owner appears to have restarted. This happens at most every 50 ms,
   * regardless of the traffic.
   */
  private renewNow(): void {
    if (this.store.scheduler.now() - this.lastTurnAt >= 50) this.wake();
  }

  private async releaseLease(): Promise<void> {
    if (this.registered === undefined) return;
    const path = `/subscribers/${encodeURIComponent(this.subscription.subscriberId)}?session=${this.registered.session}`;
    this.registered = undefined;
    try {
      await callInBackground(this.owner, { method: 'DELETE', path, timeoutMs: this.heartbeatMs });
    } catch (error) {
      this.logger.debug(`The lease could not be released and will expire by itself: ${String(error)}`);
    }
  }

  private async pause(pauseMs: number): Promise<void> {
    const { promise: woken, resolve: wake } = Promise.withResolvers<void>();
    this.wake = wake;
    const cancel = this.store.scheduler.after(pauseMs, wake);
    await woken;
    this.wake = () => undefined;
    cancel();
  }
}

function bodyOf<T>(response: HttpResponse, status: number, parse: (body: unknown) => Parsed<T>): T {
  if (response.status !== status) {
    throw new UnexpectedLeaseResponse(
      `It responded with ${response.status} instead of ${status}: ${response.body.toString('utf8', 0, 300)}`,
    );
  }
  const parsed = parse(JSON.parse(response.body.toString('utf8')));
  if (parsed.ok) return parsed.value;
  throw new UnexpectedLeaseResponse(
    `Its response is invalid: ${parsed.problems.map(({ pointer, detail }) => `${pointer} ${detail}`).join('; ')}`,
  );
}
