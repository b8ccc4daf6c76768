import { AsyncLocalStorage } from 'node:async_hooks';

import type { CacheKey } from '../core/cache-key.js';
import type { CacheStore } from '../serving/cache-store.js';
import { dropKey } from '../serving/drop-key.js';
import type { ChangeCounts } from '../serving/other-instances.js';
import { ChangeRefusedError, ChangeUnacknowledgedError, WriteLimitError } from './change-errors.js';
import type { ChangeReports, Failure } from './change-reports.js';
import { bounded, type OpenChange } from './messages.js';

/** The maximum number of keys in an instance's unfinished writes. Every heartbeat to the leader lists them all. */
const openKeysMax = 10_000;

interface Change {
  readonly id: string;
  /** The cache keys that this `mutate` call invalidates, including those of nested calls that have returned. */
  keys: readonly CacheKey[];
  readonly innerIds: string[];
  readonly outer: Change | undefined;
  isRunning: boolean;
}

/**
 * Runs this instance's writes (`mutate` calls). It first tells the leader which cache keys a write affects, runs the
 * write, and then sends the invalidation to whichever instance is the leader by then.
 */
export class Changes {
  readonly counts: ChangeCounts = { acknowledged: 0, refused: 0, unacknowledged: 0 };
  private readonly unconfirmed = new Set<Change>();
  private readonly context = new AsyncLocalStorage<Change>();
  private openKeys = 0;
  private lastId = 0;

  constructor(
    private readonly store: CacheStore,
    private readonly reports: ChangeReports,
  ) {}

  get open(): readonly OpenChange[] {
    return [...this.unconfirmed].map(({ id, keys }) => ({ id, keys }));
  }

  async mutate<T>(keys: readonly CacheKey[], write: () => T | Promise<T>): Promise<T> {
    const change = this.begin(bounded(keys));
    try {
      const failure = await this.reports.note({ id: change.id, keys: this.keysOfWrite(change) });
      if (failure !== undefined && !this.reports.tolerates(failure)) throw this.rejection(keys, failure);
      return await this.run(change, write);
    } finally {
      this.unconfirmed.delete(change);
      this.openKeys -= change.keys.length;
    }
  }

  /**
   * Notifies the other instances of a key that was invalidated locally. If this happens inside a `mutate` callback, the
   * data may not be committed yet, so the key is invalidated again when that callback ends.
   */
  dropped(key: CacheKey): void {
    const outer = running(this.context.getStore());
    if (outer !== undefined) this.extend(outer, [key]);
    this.reports.addPending([key]);
    void this.reports.sendPending();
  }

  async acknowledged(): Promise<void> {
    const failure = await this.reports.sendPending();
    if (failure !== undefined) this.requireConfirmed(failure, this.reports.pendingKeys, undefined);
  }

  private begin(keys: readonly CacheKey[]): Change {
    if (this.openKeys + keys.length > openKeysMax)
      throw this.rejection(
        keys,
        new WriteLimitError(
          `writes to ${this.openKeys} keys are already in flight, and the limit is ${openKeysMax} keys`,
        ),
      );
    const id = `${this.store.instance}.${(this.lastId += 1)}`;
    const change = { id, keys, innerIds: [], outer: running(this.context.getStore()), isRunning: true };
    this.unconfirmed.add(change);
    this.openKeys += keys.length;
    return change;
  }

  /**
   * Returns the keys of the outermost `mutate` call and of all calls nested in it. Each nested call reports this whole
   * list to the leader, because if this instance crashes, the leader invalidates the keys of each report separately,
   * and one write's keys must be invalidated together.
   */
  private keysOfWrite(change: Change): readonly CacheKey[] {
    if (change.outer === undefined) return change.keys;
    const write = outermost(change);
    return bounded([...this.unconfirmed].flatMap((other) => (outermost(other) === write ? other.keys : [])));
  }

  private async run<T>(change: Change, write: () => T | Promise<T>): Promise<T> {
    let result: T;
    try {
      result = await this.context.run(change, async () => await write());
    } catch (error) {
      // A write that threw may have committed, or may still commit after a lost connection. Do not report its ID as
      // ended, so that the leader invalidates its keys again later.
      await this.end(change, []);
      throw error;
    }
    this.requireConfirmed(await this.end(change, [change.id, ...change.innerIds]), change.keys, result);
    return result;
  }

  private async end(change: Change, ended: readonly string[]): Promise<Failure> {
    change.isRunning = false;
    for (const key of change.keys) dropKey(this.store, key, 'manual');
    const outer = running(change.outer);
    if (outer !== undefined) {
      // The enclosing write may be a transaction that commits later, so the keys are invalidated again when it ends.
      this.extend(outer, change.keys);
      if (outer.innerIds.length < openKeysMax) outer.innerIds.push(...ended);
      // This call may only have inherited the async context of the other, so its caller needs an acknowledgement too.
      const failure = await this.reports.invalidate(change.keys, []);
      // An error would roll the enclosing transaction back. The enclosing write reports a failure when it ends.
      return running(outer) === undefined ? failure : undefined;
    }
    const failure = await this.reports.invalidate(change.keys, ended);
    this.counts[failure === undefined ? 'acknowledged' : 'unacknowledged'] += 1;
    return failure;
  }

  private extend(change: Change, keys: readonly CacheKey[]): void {
    const all = bounded([...change.keys, ...keys]);
    this.openKeys += all.length - change.keys.length;
    change.keys = all;
  }

  private requireConfirmed(failure: Failure, keys: readonly CacheKey[], result: unknown): void {
    if (failure === undefined || this.reports.tolerates(failure)) return;
    throw new ChangeUnacknowledgedError(keys, result, failure);
  }

  private rejection(keys: readonly CacheKey[], cause: Error): ChangeRefusedError {
    this.counts.refused += 1;
    return new ChangeRefusedError(keys, cause);
  }
}

/**
 * Returns the innermost `mutate` call that is still running. The one in the async context may have returned already,
 * for example when the current code runs in a timer that it started.
 */
function running(change: Change | undefined): Change | undefined {
  return change === undefined || change.isRunning ? change : running(change.outer);
}

function outermost(change: Change): Change {
  return change.outer === undefined ? change : outermost(change.outer);
}
