import { Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';

import type { Cancel, Scheduler } from '../calls/scheduler.js';
import { isCacheKey, type CacheKey } from '../core/cache-key.js';
import { invariant, unreachable } from '../core/invariant.js';
import { openLedger, type MutationId, type SubscriberFacts, type SubscriberLedger } from '../core/ledger-state.js';
import {
  acknowledge,
  adoptWaiting,
  announce,
  recordResponder,
  heartbeat,
  lastLeaseEnd,
  nextLedgerDeadline,
  retryDelivery,
  subscribe,
  takeDeliveries,
  takeReleased,
  unsubscribe,
  type Announcement,
  type Delivery,
  type Heartbeat,
  type HeartbeatDecision,
  type SubscribeDecision,
} from '../core/subscriber-ledger.js';
import { isVersionPart, type Version } from '../core/version.js';
import { UnusableCacheKeyError } from '../protocol/unusable-key-error.js';
import type { LeaseRecord } from './lease-record.js';
import {
  PublisherNotOpenError,
  PublisherOverloadedError,
  PublisherStoppedError,
  UnusableSequenceError,
} from './publisher-errors.js';
import type { PublisherCounters } from './publisher-metrics.js';
import type { AcknowledgementMode, PublisherConfig } from './publisher-options.js';
import { StallWatch } from './stall-watch.js';
import type { SubscriberCalls } from './subscriber-calls.js';

/**
 * The outcome of a committed write. `sequence` is the data owner's write counter after the write. Every later read must
 * report at least this number.
 */
export interface Committed<T> {
  readonly sequence: number;
  readonly result: T;
}

/** The result of `CachePublisher.mutate`: the committed write and its version. */
export interface Acknowledged<T> extends Committed<T> {
  /**
   * The version of the write. Return it to the client that requested the write (see `formatMinimumVersion`), so that
   * the client can require data that is at least this new.
   */
  readonly version: Version;
  /** The time from the commit to the last acknowledgement or lease expiry, in ms. It is 0 in `background` mode. */
  readonly waitedMs: number;
}

/**
 * The keys that a write invalidates: one key, a list of keys, or a function that computes the list from the write's
 * result. A key may also name a group of cache entries or a whole collection. An empty list invalidates nothing.
 */
export type MutatedKeys<T> = CacheKey | readonly CacheKey[] | ((result: T) => readonly CacheKey[]);

export interface PublisherParts {
  readonly config: PublisherConfig;
  readonly scheduler: Scheduler;
  readonly calls: SubscriberCalls;
  readonly counters: PublisherCounters;
}

const retryDelaysMs = [20, 50, 100, 200, 400] as const;

/**
 * Invalidates the caches of other processes (the subscribers) on behalf of the service that owns the data.
 *
 * The publisher tracks which subscribers hold a lease and notifies them of each write. In the default mode, `mutate`
 * resolves only when no subscriber can serve the old value any more. Call `open` or `openRecorded` before the first
 * write.
 *
 * @example
 * ```ts
 * await publisher.mutate('toys/tux', () => {
 *   toy.price = 12; // committed and visible to readers before this function returns
 *   return { sequence: ++sequence, result: undefined };
 * });
 * ```
 */
@Injectable()
export class CachePublisher implements OnApplicationShutdown {
  private readonly logger = new Logger(CachePublisher.name);
  private ledger: SubscriberLedger | undefined;
  private readonly waiting = new Map<
    MutationId,
    { readonly resolve: () => void; readonly reject: (why: Error) => void }
  >();
  private thisTick: Announcement[] = [];
  /** The number of mutations that are committing or waiting for acknowledgements. */
  private inFlight = 0;
  private isStopped = false;
  private lastMutation = 0;
  /** The subscriber sessions whose invalidation requests are failing, so that each outage is logged only once. */
  private readonly failing = new Set<string>();
  private cancelWake: Cancel = () => undefined;
  private cancelShrink: Cancel = () => undefined;
  private readonly stalls: StallWatch;

  /** @internal */
  constructor(private readonly parts: PublisherParts) {
    this.stalls = new StallWatch(parts.scheduler);
  }

  /**
   * Starts accepting subscribers and mutations. This method does nothing if the application is shutting down.
   *
   * Subscribers may still hold leases from an earlier run of this service, so the publisher acknowledges no write
   * during a grace period.
   *
   * @param epoch - A non-negative integer that is greater than the epoch of every earlier run of this service.
   * @param options - `graceMs` is the grace period in ms, and defaults to `leaseMs`. It must be at least as long as the
   * longest lease that an earlier run may have granted. Pass 0 only if there was no earlier run.
   */
  open(epoch: number, options: { readonly graceMs?: number } = {}): void {
    if (this.isStopped) return;
    const { config, scheduler } = this.parts;
    const graceMs = options.graceMs ?? config.leaseMs;
    invariant(isVersionPart(epoch), `an epoch must be a non-negative whole number, got ${epoch}`);
    invariant(Number.isFinite(graceMs) && graceMs >= 0, `graceMs must be a non-negative number, got ${graceMs}`);
    const previous = this.ledger;
    invariant(
      previous === undefined || epoch > previous.epoch,
      `epochs must increase, got ${epoch} after ${previous?.epoch}`,
    );
    const leasesEndAt = previous === undefined ? -Infinity : lastLeaseEnd(previous);
    this.ledger = openLedger(config, { epoch, graceEndsAt: Math.max(scheduler.now() + graceMs, leasesEndAt) });
    if (previous !== undefined) adoptWaiting(this.ledger, previous);
    this.settle();
  }

  /**
   * Like `open`, for an owner whose `leaseMs` may differ between runs. The grace period is the longest lease duration
   * that `record` contains.
   *
   * The publisher ensures that the record covers this run's `leaseMs` before it grants the first lease. If the record
   * contains a longer duration, the publisher lowers it to `leaseMs` after the grace period. If that update fails, the
   * failure is logged, and the next run waits longer than necessary.
   *
   * If reading or first writing the record fails, this method rejects with that error and does not open the publisher.
   *
   * The third argument has two options:
   *
   * - `unrecordedMs` is the longest lease duration of earlier runs, in ms, and applies only while the record is empty.
   *   It defaults to `leaseMs`. Pass 0 at the very first start.
   * - `signal` must abort when another process may own the data. That process may grant longer leases, so the publisher
   *   no longer lowers the recorded duration after the signal has aborted.
   */
  async openRecorded(
    epoch: number,
    record: LeaseRecord,
    {
      unrecordedMs = this.parts.config.leaseMs,
      signal,
    }: { readonly unrecordedMs?: number; readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const { config, scheduler } = this.parts;
    // `record` stores the longest duration of any lease that may still be valid. Cancel any timer that would lower that
    // value, because it must stay stored until all leases from before this call have expired.
    this.cancelShrink();
    const recordedMs = await record.read();
    const graceMs = recordedMs ?? unrecordedMs;
    // If this process crashes within `graceMs`, both its own leases and those from before its start may be valid. The
    // record therefore stores the longer of the two lease durations until `graceMs` has passed.
    const longestMs = Math.max(graceMs, config.leaseMs);
    if (longestMs !== recordedMs) await record.write(longestMs);
    this.open(epoch, { graceMs });
    if (longestMs === config.leaseMs || this.isStopped) return;
    this.cancelShrink = scheduler.after(graceMs, () => {
      if (signal?.aborted !== true) void this.shrink(record, longestMs);
    });
  }

  private async shrink(record: LeaseRecord, longestMs: number): Promise<void> {
    const { leaseMs } = this.parts.config;
    try {
      await record.write(leaseMs);
    } catch (error) {
      this.logger.warn(
        `Leases of ${longestMs} ms have expired, but the lease record could not be updated (${error instanceof Error ? error.message : String(error)}). ` +
          `After the next start, the publisher waits ${longestMs} ms instead of ${leaseMs} ms before it acknowledges anything.`,
      );
    }
  }

  /** The number that grows with each restart, as last passed to `open` or `openRecorded`. Undefined before that. */
  get epoch(): number | undefined {
    return this.ledger?.epoch;
  }

  /**
   * Runs a write, and then invalidates its keys in all subscribers.
   *
   * The promise resolves when each subscriber has acknowledged the invalidation or its lease has expired. In
   * `background` mode, it resolves immediately after the commit. If `fn` rejects, this method rejects with the same
   * error and invalidates nothing.
   *
   * A retry whose first attempt may have committed must also go through this method. The retry must report a sequence
   * that is not lower than that of the first commit.
   *
   * If one of the errors below has `definite: false`, the write may have committed while subscribers still serve the
   * old value. Do not report success to the client. If the write is idempotent, repeat it through this method, which
   * also repeats the invalidation.
   *
   * @param keys - One key, a list of keys, or a function that computes the list from the result of `fn`.
   * @param fn - Commits the write and makes it visible to readers. It returns its `result`, and the owner's `sequence`
   * after the write.
   * @param options - `mode` overrides the module's `mode` for this call.
   * @returns The `result` and `sequence` from `fn`, the time spent waiting for subscribers (`waitedMs`), and the
   * `version` of the write. The version has the epoch that was current when `fn` returned.
   * @throws {@link PublisherNotOpenError} before the commit, if the publisher has not been opened.
   * @throws {@link PublisherOverloadedError} before the commit, if `mutationsWaitingMax` mutations are in flight.
   * @throws {@link PublisherStoppedError} before or after the commit, if the application is shutting down.
   * @throws {@link UnusableCacheKeyError} if a key is invalid: before the commit, or after it if `keys` is a function.
   * @throws {@link UnusableSequenceError} after the commit, if `fn` returned an invalid sequence.
   */
  async mutate<T>(
    keys: MutatedKeys<T>,
    fn: () => Committed<T> | Promise<Committed<T>>,
    options: { readonly mode?: AcknowledgementMode } = {},
  ): Promise<Acknowledged<T>> {
    this.openedLedger();
    if (!this.mayWait()) throw new PublisherOverloadedError(this.parts.config.mutationsWaitingMax, true);
    if (typeof keys !== 'function') checkKeys(listOf(keys), true);
    return this.counted(async () => {
      const { sequence, result } = await fn();
      // Read the epoch for the write's version only now, because `open` may have set a new one while `fn` ran.
      const { epoch } = this.ledgerAfterCommit();
      const changed = typeof keys === 'function' ? keys(result) : listOf(keys);
      const waitedMs = await this.publish(changed, sequence, options.mode ?? this.parts.config.mode);
      return { sequence, result, version: { epoch, sequence }, waitedMs };
    });
  }

  /**
   * Invalidates the keys of a write that is already committed. The promise resolves under the same conditions as that
   * of `mutate`. If it rejects, do not acknowledge the write to your client.
   *
   * @param keys - One key or a list of keys.
   * @param sequence - The owner's sequence number after the write.
   * @param options - `mode` overrides the module's `mode` for this call.
   * @throws {@link PublisherNotOpenError}, {@link UnusableSequenceError} or {@link UnusableCacheKeyError}. The
   * subscribers were not notified.
   * @throws {@link PublisherStoppedError} if the application is shutting down. The subscribers may not have been
   * notified.
   * @throws {@link PublisherOverloadedError} if too many mutations are already waiting. The subscribers are notified,
   * but this method does not wait for them.
   */
  async invalidate(
    keys: CacheKey | readonly CacheKey[],
    sequence: number,
    options: { readonly mode?: AcknowledgementMode } = {},
  ): Promise<void> {
    this.ledgerAfterCommit();
    const mode = options.mode ?? this.parts.config.mode;
    if (mode === 'strict' && !this.mayWait()) {
      await this.publish(listOf(keys), sequence, 'background');
      throw new PublisherOverloadedError(this.parts.config.mutationsWaitingMax, false);
    }
    await this.counted(() => this.publish(listOf(keys), sequence, mode));
  }

  /**
   * Registers a subscriber's session. The module's controller calls this method for `POST /subscribers`.
   *
   * @internal
   */
  subscribe(facts: SubscriberFacts): SubscribeDecision & { readonly epoch: number } {
    const ledger = this.openedLedger();
    const decision = subscribe(ledger, facts, this.parts.scheduler.now());
    this.settle();
    return { ...decision, epoch: ledger.epoch };
  }

  /**
   * Handles a subscriber's heartbeat. The module's controller calls this method for `PUT /subscribers/:id/heartbeat`.
   *
   * @internal
   */
  heartbeat(beat: Heartbeat): HeartbeatDecision & { readonly epoch: number } {
    const ledger = this.openedLedger();
    const decision = heartbeat(ledger, beat, this.parts.scheduler.now());
    if (decision.kind === 'void') this.parts.counters.voided += 1;
    else if (decision.leaseMs === 0) this.parts.counters.renewalsRefused += 1;
    this.settle();
    return { ...decision, epoch: ledger.epoch };
  }

  /** @internal Ends a subscriber's session. The module's controller calls this method for `DELETE /subscribers/:id`. */
  unsubscribe(session: string): void {
    unsubscribe(this.openedLedger(), session);
    this.settle();
  }

  /**
   * Returns the number of subscribed sessions, the number of mutations that are waiting for acknowledgements, and the
   * epoch that was last passed to `open` or `openRecorded`.
   */
  stats(): { readonly subscribers: number; readonly mutationsWaiting: number; readonly epoch: number | undefined } {
    return { subscribers: this.ledger?.sessions.size ?? 0, mutationsWaiting: this.waiting.size, epoch: this.epoch };
  }

  /**
   * Stops the publisher. Mutations that are still waiting reject with {@link PublisherStoppedError}, and no further
   * invalidations are sent.
   */
  onApplicationShutdown(): void {
    this.isStopped = true;
    for (const { reject } of this.waiting.values()) reject(new PublisherStoppedError(false));
    this.waiting.clear();
    this.cancelWake();
    this.cancelShrink();
    this.stalls.close();
    this.parts.calls.keepOnly(new Map());
  }

  private mayWait(): boolean {
    return this.inFlight < this.parts.config.mutationsWaitingMax;
  }

  private async counted<T>(step: () => Promise<T>): Promise<T> {
    this.inFlight += 1;
    try {
      return await step();
    } finally {
      this.inFlight -= 1;
    }
  }

  private async publish(keys: readonly CacheKey[], sequence: number, mode: AcknowledgementMode): Promise<number> {
    if (!isVersionPart(sequence)) throw new UnusableSequenceError(sequence);
    checkKeys(keys, false);
    if (keys.length === 0) return 0;
    const { scheduler, counters } = this.parts;
    const committedAt = scheduler.now();
    this.lastMutation += 1;
    const mutation = this.lastMutation;
    const awaited = mode === 'strict';
    if (this.thisTick.length === 0) setImmediate(() => this.announceTick());
    this.thisTick.push({ mutation, keys, sequence, awaited });
    if (!awaited) return 0;
    const endStallWatch = this.stalls.begin();
    await new Promise<void>((resolve, reject) => this.waiting.set(mutation, { resolve, reject }));
    const waitedMs = scheduler.now() - committedAt;
    counters.observeWait({ waitedMs, stalledMs: endStallWatch() });
    return waitedMs;
  }

  /**
   * Announces all mutations that were committed in one turn of the event loop as a batch, so that each subscriber
   * receives one DELETE request for each key.
   */
  private announceTick(): void {
    const announcements = this.thisTick;
    this.thisTick = [];
    if (this.isStopped) return;
    const ledger = this.openedLedger();
    const now = this.parts.scheduler.now();
    for (const announcement of announcements) announce(ledger, announcement, now);
    this.settle();
  }

  /**
   * Runs after every update of the `SubscriberLedger`. It sends the invalidations that are due, resolves the mutations
   * that no longer have to wait, and sets a timer for the next lease expiry.
   */
  private settle(): void {
    const ledger = this.openedLedger();
    for (const delivery of takeDeliveries(ledger)) void this.deliver(ledger, delivery, 0);
    for (const mutation of takeReleased(ledger, this.parts.scheduler.now())) {
      this.waiting.get(mutation)?.resolve();
      this.waiting.delete(mutation);
    }
    this.parts.calls.keepOnly(ledger.sessions);
    for (const session of this.failing) if (!ledger.sessions.has(session)) this.failing.delete(session);
    this.cancelWake();
    const deadline = nextLedgerDeadline(ledger);
    if (deadline === Infinity) return;
    this.cancelWake = this.parts.scheduler.after(Math.max(1, Math.ceil(deadline - this.parts.scheduler.now())), () =>
      this.settle(),
    );
  }

  private async deliver(ledger: SubscriberLedger, delivery: Delivery, attempt: number): Promise<void> {
    const outcome = await this.parts.calls.deliver(delivery, ledger.epoch);
    // Ignore the response if the publisher was reopened meanwhile: writes then wait for all old leases to expire.
    if (ledger !== this.ledger || this.isStopped) return;
    switch (outcome.kind) {
      case 'acknowledged':
        this.parts.counters.acknowledged += 1;
        this.failing.delete(delivery.session);
        acknowledge(ledger, delivery);
        return this.settle();
      case 'other-session':
        recordResponder(ledger, delivery.session, outcome.session);
        this.settle();
        return this.retry(ledger, delivery, {
          attempt,
          why: `session ${outcome.session} responded instead of ${delivery.session}`,
        });
      case 'failed':
        return this.retry(ledger, delivery, { attempt, why: outcome.why });
      default:
        return unreachable(outcome);
    }
  }

  private retry(ledger: SubscriberLedger, failed: Delivery, { attempt, why }: { attempt: number; why: string }): void {
    this.parts.counters.retries += 1;
    if (!this.failing.has(failed.session)) {
      this.failing.add(failed.session);
      this.logger.warn(
        `DELETE ${failed.key} to ${failed.subscriber.id} failed: ${why}. Retrying until the lease expires.`,
      );
    }
    this.parts.scheduler.after(retryDelaysMs[Math.min(attempt, retryDelaysMs.length - 1)] ?? 400, () => {
      if (ledger !== this.ledger || this.isStopped) return;
      const next = retryDelivery(ledger, failed, this.parts.scheduler.now());
      this.settle();
      if (next !== undefined) void this.deliver(ledger, next, attempt + 1);
    });
  }

  private openedLedger(): SubscriberLedger {
    if (this.isStopped) throw new PublisherStoppedError(true);
    if (this.ledger === undefined) throw new PublisherNotOpenError();
    return this.ledger;
  }

  private ledgerAfterCommit(): SubscriberLedger {
    if (this.isStopped) throw new PublisherStoppedError(false);
    return this.openedLedger();
  }
}

function listOf(keys: CacheKey | readonly CacheKey[]): readonly CacheKey[] {
  return typeof keys === 'string' ? [keys] : keys;
}

function checkKeys(keys: readonly CacheKey[], definite: boolean): void {
  for (const key of keys) if (!isCacheKey(key)) throw new UnusableCacheKeyError(key, definite);
}
