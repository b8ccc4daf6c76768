import { collectionOf, isGroup, wholeCollection, type CacheKey } from '../core/cache-key.js';
import { sessionOf } from '../core/lease.js';
import type { CacheStore } from '../serving/cache-store.js';
import { LeaderTakesNoPartError } from './instance-group.js';
import type { InstanceConfig } from './instance-options.js';
import { retryPauseMs, type LeaderCalls } from './leader-calls.js';
import { bounded, keysPerChangeMax, type Call, type OpenChange } from './messages.js';

/** Why the leader did not acknowledge this instance's report of a write within `waitMs`, or undefined if it did. */
export type Failure = Error | undefined;

/**
 * Reports this instance's writes to the leader. Invalidations that no leader has confirmed stay pending
 * until a leader confirms them.
 */
export class ChangeReports {
  private pending = new Set<CacheKey>();
  private sending: { readonly keys: readonly CacheKey[]; readonly failure: Promise<Failure> } | undefined;
  private next: Promise<Failure> | undefined;

  constructor(
    private readonly store: CacheStore,
    private readonly leader: LeaderCalls,
    private readonly config: InstanceConfig,
  ) {}

  get pendingKeys(): readonly CacheKey[] {
    return [...new Set([...this.pending, ...(this.sending?.keys ?? [])])];
  }

  note(change: OpenChange): Promise<Failure> {
    return this.sendWithRetries({ kind: 'note', change });
  }

  /** Invalidates the keys on the other instances, through the leader. Call it after this cache has removed the keys. */
  async invalidate(keys: readonly CacheKey[], ended: readonly string[]): Promise<Failure> {
    const session = sessionOf(this.store.state.lease);
    const failure = await this.sendWithRetries({ kind: 'tell', keys, ended, session });
    if (failure !== undefined) this.addPending(keys);
    return failure;
  }

  addPending(keys: readonly CacheKey[]): void {
    for (const key of keys) this.pending.add(key);
    if (this.pending.size <= keysPerChangeMax) return;
    const widened = [...this.pending].map((key) => (isGroup(key) ? key : wholeCollection(collectionOf(key))));
    this.pending = new Set(bounded(widened));
  }

  /**
   * Sends all pending invalidations. Only one message is in flight at a time, and keys that are added in the
   * meantime are batched into the next one.
   */
  async sendPending(): Promise<Failure> {
    if (this.pending.size === 0) return this.sending?.failure;
    return (this.next ??= this.sendNext());
  }

  /** Whether the application's write may proceed although reporting it to the leader failed with `failure`. */
  tolerates(failure: Error): boolean {
    return this.config.withoutLeader === 'proceed' || this.isFirstDeployment(failure);
  }

  private async sendNext(): Promise<Failure> {
    await this.sending?.failure;
    const keys = [...this.pending];
    this.pending.clear();
    this.next = undefined;
    const failure = this.invalidate(keys, []).finally(() => (this.sending = undefined));
    this.sending = { keys, failure };
    return failure;
  }

  /**
   * Retries a call until a leader responds or `waitMs` has passed. It would not be safe to wait for one lease and then
   * proceed, because a leader that this instance cannot reach may still be granting leases.
   */
  private async sendWithRetries(call: Call): Promise<Failure> {
    const { scheduler } = this.store;
    const { outage } = this.leader;
    // With `withoutLeader: 'proceed'`, `waitMs` counts from the start of the outage, so that later writes in the same
    // outage do not wait again.
    const from = outage !== undefined && this.config.withoutLeader === 'proceed' ? outage.since : scheduler.now();
    const leftMs = () => Math.ceil(from + this.config.waitMs - scheduler.now());
    if (outage !== undefined && leftMs() <= 0) return outage.cause;
    for (;;) {
      const outcome = await this.leader.send(call, Math.max(retryPauseMs, leftMs()));
      if (outcome.kind !== 'no-response') return undefined;
      if (leftMs() <= retryPauseMs || this.isFirstDeployment(outcome.cause)) return outcome.cause;
      await this.leader.pause(retryPauseMs);
    }
  }

  /**
   * During the first rollout (`serve: false`), the leader may still run without `acrossInstances`. No instance caches
   * in that phase, so there is nothing to invalidate.
   */
  private isFirstDeployment(failure: Error): boolean {
    return !this.config.serve && failure instanceof LeaderTakesNoPartError;
  }
}
