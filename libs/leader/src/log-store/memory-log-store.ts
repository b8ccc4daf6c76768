import { invariant } from '@quorumkit/raft/internal';
import type { Entry, PersistBatch, Snapshot, StoredState } from '@quorumkit/raft';
import { StorageFailedError, StoreInUseError } from './errors.js';
import { advance, emptyOutline, isEmptyOutline } from './log-outline.js';
import type { BatchPlan, LogOutline } from './log-outline.js';
import type { LogStore } from './log-store.js';
import { randomStoreId } from './random-store-id.js';

export interface MemoryLogStoreOptions {
  /** The name of the store in error messages. The default is `memory`. */
  readonly name?: string;
  /** Called once when the store fails, like the same option of `FileLogStore`. */
  readonly onFailure?: (error: StorageFailedError) => void;
  /**
   * Simulates the disk's fsync. The store awaits it before the appended batches become durable, and treats a rejection
   * as a failed fsync. The default resolves after one microtask.
   */
  readonly sync?: () => Promise<void>;
  /** Generates a store id, like the same option of `FileLogStore`. The default is a random number. */
  readonly newStoreId?: () => number;
}

interface Contents {
  outline: LogOutline;
  snapshot: Snapshot | undefined;
  entries: Entry[];
  storeId: number | undefined;
}

interface Waiting {
  readonly plan: BatchPlan;
  readonly resolve: () => void;
  readonly reject: (error: StorageFailedError) => void;
}

/**
 * An in-memory log store for tests. It distinguishes volatile state, which is appended but not yet synced, from durable
 * state. One instance represents the same disk across restarts, so a test can call `open`, `append`, `crash` and then
 * `open` again.
 *
 * The store fulfills the contract of `LogStore`, including group commit, and `crash()` loses exactly the unacknowledged
 * batches. No data survives the real process. Entries are stored by reference and are not copied.
 */
export class MemoryLogStore implements LogStore {
  readonly #name: string;
  readonly #onFailure: (error: StorageFailedError) => void;
  readonly #sync: () => Promise<void>;
  readonly #newStoreId: () => number;
  #durable: Contents = { outline: emptyOutline(), snapshot: undefined, entries: [], storeId: undefined };
  #volatile: LogOutline = emptyOutline();
  #waiting: Waiting[] = [];
  #flushing: Promise<void> | undefined;
  /** The error that ended all writes: a failed sync, or a batch that would have corrupted the log. */
  #dead: Error | undefined;
  /** Incremented by each crash, so that the result of a sync that was in flight during the crash is ignored. */
  #incarnation = 0;
  #isOpen = false;
  #commits = 0;

  constructor(options: MemoryLogStoreOptions = {}) {
    this.#name = options.name ?? 'memory';
    this.#onFailure = options.onFailure ?? (() => undefined);
    this.#sync = options.sync ?? (() => Promise.resolve());
    this.#newStoreId = options.newStoreId ?? randomStoreId;
  }

  /** The number of group commits so far. It is lower than the number of batches if several batches shared a commit. */
  get commits(): number {
    return this.#commits;
  }

  async open(): Promise<StoredState> {
    if (this.#isOpen) throw new StoreInUseError(this.#name, undefined, 'it is already open in this process');
    this.#isOpen = true;
    this.#dead = undefined;
    this.#volatile = structuredClone(this.#durable.outline);
    return this.durableState();
  }

  /** Returns the state that `open` would return if the process were killed now. */
  durableState(): StoredState {
    const { outline, snapshot, entries, storeId } = this.#durable;
    return { hardState: outline.hardState, snapshot, entries: [...entries], ...(storeId !== undefined && { storeId }) };
  }

  async identify(): Promise<number> {
    invariant(isEmptyOutline(this.#volatile), 'the id of a store must be set before anything is appended');
    const storeId = this.#newStoreId();
    await this.#sync();
    this.#durable.storeId = storeId;
    return storeId;
  }

  /** Erases all data, as if the disk had been replaced. Call it only while the store is not open. */
  wipe(): void {
    this.#durable = { outline: emptyOutline(), snapshot: undefined, entries: [], storeId: undefined };
  }

  append(batch: PersistBatch): Promise<void> {
    if (!this.#isOpen) return Promise.reject(new Error(`Log store ${this.#name} is not open. Call open() first.`));
    if (this.#dead !== undefined) return Promise.reject(this.#dead);
    let plan: BatchPlan;
    try {
      plan = advance(this.#volatile, batch);
    } catch (error) {
      this.#dead = error as Error;
      return Promise.reject(error);
    }
    return new Promise((resolve, reject) => {
      this.#waiting.push({ plan, resolve, reject });
      this.#flushing ??= this.#flush(this.#incarnation);
    });
  }

  async close(): Promise<void> {
    await this.#flushing;
    this.#isOpen = false;
  }

  /**
   * Simulates a crash of the process. Batches that are not yet durable are lost, and their promises never settle.
   * `open` may then be called again.
   */
  crash(): void {
    this.#incarnation += 1;
    this.#waiting = [];
    this.#flushing = undefined;
    this.#isOpen = false;
  }

  async #flush(incarnation: number): Promise<void> {
    await Promise.resolve();
    while (incarnation === this.#incarnation && this.#waiting.length > 0) {
      const group = this.#waiting;
      this.#waiting = [];
      try {
        await this.#sync();
      } catch (cause) {
        if (incarnation === this.#incarnation) this.#fail(cause, group);
        break;
      }
      if (incarnation !== this.#incarnation) return;
      for (const { plan } of group) carryOut(this.#durable, plan);
      this.#commits += 1;
      for (const { resolve } of group) resolve();
    }
    if (incarnation === this.#incarnation) this.#flushing = undefined;
  }

  #fail(cause: unknown, group: readonly Waiting[]): void {
    const error = new StorageFailedError('sync the log', this.#name, { cause });
    this.#dead = error;
    const rejected = [...group, ...this.#waiting];
    this.#waiting = [];
    for (const { reject } of rejected) reject(error);
    this.#onFailure(error);
  }
}

function carryOut(contents: Contents, { batch, truncateFrom }: BatchPlan): void {
  if (truncateFrom !== undefined) contents.entries = contents.entries.filter((entry) => entry.index < truncateFrom);
  const snapshot = batch.snapshot;
  if (snapshot !== undefined) {
    contents.snapshot = snapshot;
    contents.entries = contents.entries.filter((entry) => entry.index > snapshot.index);
  }
  for (const entry of batch.entries) contents.entries.push(entry);
  advance(contents.outline, batch);
}
