import type { CachingBlocker } from '../catalog.js';
import type { Statement } from '../sql/statement.js';
import type { ServerIdentity } from './server-identity.js';
import type { Transaction, Writes } from './transactions.js';

/**
 * An SQL statement or a `wrap` result that a cached value may have been built from. Times are ticks of the logical
 * clock in `RecentChanges`.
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
  /** The database reads that this request or load depends on. A read is `borrowed` if another scope made it. */
  readonly reads = new Map<Read, 'own' | 'borrowed'>();
  /** The open transactions in which this scope has run statements. */
  readonly transactions = new Set<Transaction>();
  /** The logical end time of the last read that was dropped to stay within `readsMax`, or 0 if none was dropped. */
  forgottenThrough = 0;
  /** The number of connections that the scope has requested from a pool, and has not received yet. */
  connectionsAwaited = 0;
  /** Whether this scope's request or load is still in flight. Its timers and sockets can use the scope afterwards. */
  isRunning: () => boolean = never;
  /** If set, it is called for each further read that this scope makes itself, but not for reads of other scopes. */
  onRead: ((read: Read) => void) | undefined;

  /** @param since - The logical time at which the scope's request arrived. */
  constructor(
    readonly since: number,
    readonly outer?: ReadScope,
  ) {}

  get isInWrite(): boolean {
    for (const { writes } of this.transactions) if (writes !== 'none') return true;
    return this.outer?.isInWrite === true;
  }

  get isInTransaction(): boolean {
    return this.transactions.size > 0 || this.outer?.isInTransaction === true;
  }

  outermost(except: ReadScope): ReadScope {
    return this.outer === undefined || this.outer === except ? this : this.outer.outermost(except);
  }

  isWithin(scope: ReadScope): boolean {
    return this === scope || this.outer?.isWithin(scope) === true;
  }

  add(read: Read, origin: 'own' | 'borrowed' = 'own'): void {
    if (!this.reads.has(read)) this.reads.set(read, origin);
    if (this.reads.size > readsMax) {
      const [oldest] = this.reads.keys();
      this.reads.delete(oldest as Read);
      this.forget(Math.min((oldest as Read).endedAt, read.startedAt));
    }
    if (origin === 'own') this.onRead?.(read);
    this.outer?.add(read, origin);
  }

  /**
   * Adds to this scope everything that another scope, `lender`, has read since this scope's request arrived.
   *
   * @param workSince - The logical time at which `lender` began the work whose result this scope receives. If that was
   * before the request arrived, the reads in between are added too.
   */
  borrow(lender: ReadScope, workSince = Infinity): void {
    if (lender.isWithin(this)) return;
    const since = Math.min(this.since, workSince);
    if (lender.forgottenThrough > since) this.forget(lender.forgottenThrough);
    for (const read of lender.reads.keys()) if (read.endedAt > since) this.add(read, 'borrowed');
  }

  private forget(tick: number): void {
    this.forgottenThrough = Math.max(this.forgottenThrough, tick);
  }
}
