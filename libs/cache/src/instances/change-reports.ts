import type { Cancel } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import { sessionOf } from '../core/lease.js';
import type { CacheStore } from '../serving/cache-store.js';
import { everything } from '../serving/group-keys.js';
import { LeaderTakesNoPartError } from './instance-group.js';
import type { InstanceConfig } from './instance-options.js';
import { retryPauseMs, type LeaderCalls } from './leader-calls.js';
import { bounded, keysPerChangeMax, leaseMs, type Call, type OpenChange } from './messages.js';

/** If more keys from `set` are waiting than this, all keys are invalidated instead. */
const pendingSetsMax = 100_000;

/** Why the leader did not acknowledge this instance's report of a write within `waitMs`, or undefined if it did. */
export type Failure = Error | undefined;

/**
 * Reports this instance's writes to the leader. Invalidations that no leader has confirmed stay pending
 * until a leader confirms them.
 */
export class ChangeReports {
  private pending = new Set<CacheKey>();
  /** The keys that `set` has changed, with their digests. Loads add many, so they do not count towards `pending`. */
  private readonly pendingSets = new Map<CacheKey, string | undefined>();
  private sending: { readonly keys: readonly CacheKey[]; readonly failure: Promise<Failure> } | undefined;
  private next: Promise<Failure> | undefined;

  constructor(
    private readonly store: CacheStore,
    private readonly leader: LeaderCalls,
    private readonly config: InstanceConfig,
  ) {}

  /** The first of the unconfirmed keys, for an error. */
  get pendingKeys(): readonly CacheKey[] {
    const keys = new Set<CacheKey>();
    for (const list of [this.pending, this.sending?.keys ?? [], this.pendingSets.keys()])
      for (const key of list) if (keys.add(key).size === 2 * keysPerChangeMax) return [...keys];
    return [...keys];
  }

  get reachesLeader(): boolean {
    return this.leader.outage === undefined;
  }

  /**
   * Reports a running write to the leader, without retrying. Resolves with true if the leader recorded the write. If
   * `ms` is given, true also means that every other lease holder has suspended caching of the keys for that long,
   * except for `peers`, which the caller notifies directly.
   */
  async sendAhead(change: OpenChange, ms: number | undefined, peers: readonly string[]): Promise<boolean> {
    const session = sessionOf(this.store.state.lease);
    const call: Call = ms === undefined ? { kind: 'note', change } : { kind: 'hold-off', change, ms, session, peers };
    return (await this.leader.send(call, this.config.waitMs)).kind === 'done';
  }

  note(change: OpenChange): Promise<Failure> {
    return this.sendWithRetries({ kind: 'note', change });
  }

  /**
   * Invalidates the keys on the other instances, through the leader. Call it after this cache has removed the keys. The
   * leader skips `peers`, which the caller must notify itself.
   */
  async invalidate(
    keys: readonly CacheKey[],
    ended: readonly string[],
    peers: readonly string[] = [],
  ): Promise<Failure> {
    const session = sessionOf(this.store.state.lease);
    const failure = await this.sendWithRetries({ kind: 'tell', keys, ended, session, peers });
    if (failure !== undefined) this.addPending(keys);
    return failure;
  }

  addPending(keys: readonly CacheKey[]): void {
    for (const key of keys) this.pending.add(key);
    if (this.pending.size > keysPerChangeMax) this.pending = new Set(bounded(this.pending));
  }

  addPendingSet(key: CacheKey, digest: string | undefined): void {
    const differs = this.pendingSets.has(key) && this.pendingSets.get(key) !== digest;
    this.pendingSets.set(key, differs ? undefined : digest);
    // During an outage, each `set` can start an attempt that copies the list, so the list must stay short.
    if (this.pendingSets.size <= (this.reachesLeader ? pendingSetsMax : keysPerChangeMax)) return;
    this.pendingSets.clear();
    this.addPending([everything]);
  }

  /**
   * Sends all pending invalidations, and waits for them for at most `waitMs`. Once the leader has been unreachable for
   * one lease, it no longer waits, because the leases of a failed leader have then expired.
   */
  sendPendingIfPossible(): Promise<void> {
    const { scheduler } = this.store;
    const deadline = scheduler.now() + this.config.waitMs;
    return new Promise((resolve) => {
      let cancel: Cancel | undefined;
      const check = (): void => {
        const leftMs = Math.min(deadline, (this.leader.outage?.since ?? Infinity) + leaseMs) - scheduler.now();
        if (leftMs <= 0) resolve();
        else cancel = scheduler.after(Math.min(Math.ceil(leftMs), leaseMs), check);
      };
      check();
      void this.sendPending().then(() => resolve(cancel?.()));
    });
  }

  /**
   * Sends all pending invalidations. Only one message is in flight at a time, and keys that are added in the
   * meantime are batched into the next one.
   */
  async sendPending(): Promise<Failure> {
    if (this.pending.size + this.pendingSets.size === 0) return this.sending?.failure;
    return (this.next ??= this.sendNext());
  }

  /** Whether the application's write may proceed although reporting it to the leader failed with `failure`. */
  tolerates(failure: Error): boolean {
    return this.config.withoutLeader === 'proceed' || this.isFirstDeployment(failure);
  }

  private async sendNext(): Promise<Failure> {
    await this.sending?.failure;
    const keys = [...this.pending];
    const sets = [...this.pendingSets];
    this.pending.clear();
    this.pendingSets.clear();
    this.next = undefined;
    const failure = this.sendBatch(keys, sets).finally(() => (this.sending = undefined));
    this.sending = { keys: [...keys, ...sets.map(([key]) => key)], failure };
    return failure;
  }

  /** Each `set` is a change of its own, so unlike the keys of a write, they may be split over several messages. */
  private async sendBatch(
    keys: readonly CacheKey[],
    sets: readonly [CacheKey, string | undefined][],
  ): Promise<Failure> {
    let failure = keys.length === 0 ? undefined : await this.invalidate(keys, []);
    for (let offset = 0; offset < sets.length; offset += keysPerChangeMax) {
      const part = sets.slice(offset, offset + keysPerChangeMax);
      const changed = { keys: part.map(([key]) => key), digests: Object.fromEntries(part) };
      failure ??= await this.sendWithRetries({
        kind: 'tell',
        ...changed,
        ended: [],
        session: sessionOf(this.store.state.lease),
      });
      if (failure !== undefined) for (const [key, digest] of part) this.addPendingSet(key, digest);
    }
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
