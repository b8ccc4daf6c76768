import type { CachingBlocker } from '../catalog.js';
import type { Statement } from '../sql/statement.js';
import type { ServerIdentity } from './server-identity.js';

/** Whether a transaction has written. `possible` means that it ran a function or statement with unknown effects. */
export type Writes = 'none' | 'possible' | 'certain';

export interface Transaction {
  readonly startedAt: number;
  /** The requests and cache loads that have run statements in this transaction. */
  readonly scopes: Set<ReadScope>;
  writes: Writes;
  isReadOnly: boolean;
  isCommitted: boolean;
  hasDdl: boolean;
}

/**
 * An SQL statement or a `cache.wrap()` result that a cached value may have been built from. `startedAt` and `endedAt`
 * are not in ms: they are values of the logical clock in `RecentChanges`.
 */
export type Read = { readonly startedAt: number; endedAt: number } & (
  | {
      readonly kind: 'statement';
      readonly statement: Readonly<Statement>;
      readonly server: ServerIdentity;
      readonly transaction: Transaction | undefined;
      /** Whether the transaction had written before this statement. */
      readonly earlierWrites: Writes;
    }
  /** A read of another cached value through `CoherentCache.wrap`, with the tables that the value depends on. */
  | { readonly kind: 'entry'; readonly tables: readonly string[]; readonly blockers: readonly CachingBlocker[] }
);

/**
 * The maximum number of database reads that one `ReadScope` records. Beyond it, the oldest read is dropped, and a load
 * that may depend on that read is not cached.
 */
export const readsMax = 2000;

const never = (): boolean => false;

/** Collects the database reads of a request, a cache load or background code, including those of nested scopes. */
export class ReadScope {
  /** The database reads that this scope depends on. `borrowed` ones were made by code outside this scope. */
  readonly reads = new Map<Read, 'own' | 'borrowed'>();
  /** The open transactions in which this request, cache load or background task has run statements. */
  readonly transactions = new Set<Transaction>();
  /** The logical end time of the last read that was dropped to stay within `readsMax`, or 0 if none was dropped. */
  forgottenThrough = 0;
  /** The logical time at which the earliest work began whose result this scope may use. */
  workSince: number;
  /** The number of pool connections that this request or load has requested and is still waiting for. */
  connectionsAwaited = 0;
  /** Whether the tracked request or load is still in flight. Timers and sockets that it created can outlive it. */
  isRunning: () => boolean = never;
  /** Called for each later database read that this request or load makes itself, not for those made by others. */
  onRead: ((read: Read) => void) | undefined;

  /** @param since - The logical time at which the scope's request arrived. */
  constructor(
    readonly since: number,
    readonly outer?: ReadScope,
  ) {
    this.workSince = since;
  }

  get isInWrite(): boolean {
    for (const { writes } of this.transactions) if (writes !== 'none') return true;
    return this.outer?.isInWrite === true;
  }

  get isInTransaction(): boolean {
    return this.transactions.size > 0 || this.outer?.isInTransaction === true;
  }

  /** The outermost scope is that of a request or of the background, which never counts as running. */
  get isInRequest(): boolean {
    return this.outer?.isInRequest ?? this.isRunning();
  }

  outermost(except: ReadScope): ReadScope {
    return this.outer === undefined || this.outer === except ? this : this.outer.outermost(except);
  }

  isWithin(scope: ReadScope): boolean {
    return this === scope || this.outer?.isWithin(scope) === true;
  }

  add(read: Read, origin: 'own' | 'borrowed' = 'own'): void {
    this.reads.getOrInsert(read, origin);
    if (this.reads.size > readsMax) {
      const [oldest] = this.reads.keys();
      this.reads.delete(oldest as Read);
      this.forget(Math.min((oldest as Read).endedAt, read.startedAt));
    }
    if (origin === 'own') this.onRead?.(read);
    this.outer?.add(read, origin);
  }

  /**
   * Copies the database reads that `lender` (a request, a load or background code) has made since this scope's request
   * arrived. This scope may use a result of `lender`, so it depends on those reads too.
   *
   * @param workSince - The logical time at which `lender` began to compute that result. If that was before the request
   * arrived, the reads in between are copied too.
   */
  borrow(lender: ReadScope, workSince = Infinity): void {
    if (lender.isWithin(this)) return;
    const since = Math.min(this.since, workSince);
    this.workSince = Math.min(this.workSince, since);
    if (lender.forgottenThrough > since) this.forget(lender.forgottenThrough);
    for (const read of lender.reads.keys()) if (read.endedAt > since) this.add(read, 'borrowed');
  }

  private forget(tick: number): void {
    this.forgottenThrough = Math.max(this.forgottenThrough, tick);
  }
}
