import { Logger } from '@nestjs/common';

import { statementOf, type Statement } from '../sql/statement.js';
import { MethodPatch, type Call } from './method-patch.js';
import { findCopiesOfPg, type PgSearch } from './pg-copies.js';
import type { Read } from './read-scope.js';
import type { ReadTracker } from './read-tracker.js';
import { identify, identityOf, identitySql, type ServerIdentity } from './server-identity.js';
import { Transactions } from './transactions.js';

type Method = (this: PgClient, ...parameters: unknown[]) => unknown;

interface PgClient {
  readonly host: string;
  readonly port: number;
  readonly database?: string | undefined;
  /** Whether the client is connected and runs no statement. */
  readonly readyForQuery?: boolean;
  once(event: 'end', listener: () => void): unknown;
}

/** The first argument of `query`: a configuration, or a cursor or stream with `submit`. */
interface QueryConfig {
  readonly text?: unknown;
  readonly cursor?: { readonly text?: unknown };
  readonly submit?: unknown;
}

/** What `PgDriver` needs to know about the database whose writes invalidate the cache. */
export interface DriverHost {
  tick(): number;
  followedServer(): ServerIdentity;
  mayWrite(statement: Readonly<Statement>): boolean;
  /** Called when a DDL statement that this process sent may have been committed. */
  afterDdl(): void;
  /** Called when statements have gone unrecorded for an unknown time. */
  afterMissedStatements(): void;
}

/** The cache's own connections. Their statements are not reads of the application. */
export const ownClients = new WeakSet<object>();

/** The methods that `pg` calls on a cursor or stream when its statement ends. */
const finalHandlers = ['handleReadyForQuery', 'handleError'];
const handlers = [
  ...finalHandlers,
  ...['handleRowDescription', 'handleDataRow', 'handlePortalSuspended', 'handleCommandComplete', 'handleEmptyQuery'],
  ...['handleCopyInResponse', 'handleCopyData'],
];

/** Records the statements that the application sends through `pg`, by wrapping `Client.query` and `Pool.connect`. */
export class PgDriver {
  /** Whether the process may have a copy of `pg` that is not instrumented, and whose statements are not recorded. */
  mayMissStatements = false;
  private readonly transactions: Transactions;
  private readonly patches = new Map<object, MethodPatch>();
  /** The logical time at which tracking last resumed, after other code had dropped a wrapper. */
  private resumedAt = -Infinity;
  private search: PgSearch | undefined;

  constructor(
    private readonly tracker: ReadTracker,
    private readonly host: DriverHost,
  ) {
    this.transactions = new Transactions(
      () => host.tick(),
      (statement) => host.mayWrite(statement),
    );
  }

  /** Instruments every loaded copy of `pg`. If module loading cannot be hooked, call it again to find new copies. */
  attach(): void {
    this.search?.stop();
    this.search = findCopiesOfPg(({ Client, Pool }) => {
      this.wrap(Client?.prototype, 'query', (client, parameters, call) => this.query(client, parameters, call));
      this.wrap(Pool?.prototype, 'connect', (_pool, parameters, call) => this.connect(parameters, call));
    });
    if (!this.search.isReliable) this.noteUntrackedCopy();
  }

  /** Makes a call on the cache's own pool or client, and resumes tracking if it has not passed through the wrapper. */
  async observe<T>(self: object, call: () => Promise<T>): Promise<T> {
    const checks = [...this.patches.values()].map((patch) => patch.observe(self));
    const result = await call();
    for (const wasDropped of checks) {
      if (wasDropped?.() !== true) continue;
      this.resumedAt = this.host.tick();
      this.transactions.distrustAll();
      this.host.afterMissedStatements();
    }
    return result;
  }

  /** Whether a wrapper may have been out of place at some point since this logical time. */
  wasInterruptedSince(tick: number): boolean {
    return this.resumedAt > tick || this.patches.values().some(({ isInDoubt }) => isInDoubt);
  }

  detach(): void {
    this.search?.stop();
    for (const patch of this.patches.values()) patch.remove();
    this.patches.clear();
  }

  private noteUntrackedCopy(): void {
    if (this.mayMissStatements) return;
    this.mayMissStatements = true;
    new Logger('CoherentCache').warn(
      'Cannot find or instrument every copy of pg, so a write to any watched table invalidates all entries that do not declare their tables. If the application is bundled, make pg an external',
    );
  }

  private wrap(
    prototype: object | undefined,
    name: string,
    around: (self: PgClient, parameters: unknown[], call: Call) => unknown,
  ): void {
    if (prototype === undefined || this.patches.has(prototype)) return;
    const patch = new MethodPatch(prototype, name, (self: PgClient, parameters, call) =>
      ownClients.has(self) ? call(parameters) : around(self, parameters, call),
    );
    if (patch.apply()) this.patches.set(prototype, patch);
    else this.noteUntrackedCopy();
  }

  private connect(parameters: unknown[], call: Call): unknown {
    const scope = this.tracker.current;
    scope.connectionsAwaited += 1;
    return this.bound(parameters, call, () => (scope.connectionsAwaited -= 1));
  }

  private query(client: PgClient, parameters: unknown[], call: Call): unknown {
    const config = parameters[0] as string | QueryConfig | null | undefined;
    if (config === null || config === undefined) return call(parameters);
    const text = typeof config === 'string' ? config : (config.text ?? config.cursor?.text);
    if (text === identitySql) return call(parameters);
    const { host, transactions } = this;
    const statement = statementOf(typeof text === 'string' ? text : undefined);
    const scope = this.tracker.current;
    transactions.resynchronize(client);
    const server = identityOf(client);
    // Do not query the server's identity before a SET, which may come from a pool's `connect` listener. The pool does
    // not wait for that listener, and `pg` warns if several queries are queued.
    const isSetting = statement.kind === 'neutral' && statement.leavesTransactionOpen !== true;
    if (!isSetting) this.identifyIfIdle(client, call);
    const transaction = transactions.transactionOf(client, statement);
    const read: Read = {
      kind: 'statement',
      statement,
      server,
      transaction,
      earlierWrites: transaction?.writes ?? 'none',
      // A statement in a transaction may read from a snapshot that was taken when the transaction began.
      startedAt: transaction?.startedAt ?? host.tick(),
      endedAt: Infinity,
    };
    if (statement.kind !== 'neutral') scope.add(read);
    if (transaction !== undefined) transactions.sent(transaction, statement, scope);
    return this.bound(parameters, call, () => {
      read.endedAt = host.tick();
      if (statement.isDdl || transaction?.hasDdl === true) host.afterDdl();
      if (transaction !== undefined) transactions.completed(transaction, statement);
      this.identifyIfIdle(client, call);
    });
  }

  /**
   * Queries which PostgreSQL server the client is connected to. This must not happen inside the application's
   * transaction, where the query could make it take its snapshot early, or abort it by failing.
   */
  private identifyIfIdle(client: PgClient, call: Call): void {
    if (client.readyForQuery !== true || this.transactions.isOpenOn(client)) return;
    identify(client, this.host.followedServer(), (...query) => this.tracker.runDetached(() => call(query)));
  }

  /**
   * Calls the driver so that reads stay attributed to the caller's `ReadScope`. The driver completes a call in the
   * async context of the code that opened the socket or released the client. Callbacks are therefore bound to the
   * caller's scope, and the driver's own promises and sockets get no scope.
   */
  private bound(parameters: unknown[], call: Call, end: () => void): unknown {
    const { tracker } = this;
    const scope = tracker.open;
    let hasCallback = false;
    const bind = (callback: Method, isFinal: boolean): Method => {
      hasCallback ||= isFinal;
      return function (...results) {
        if (isFinal) end();
        return tracker.runCallback(scope, () => callback.apply(this, results));
      };
    };
    const cursor = parameters[0] as (QueryConfig & Record<string, Method | undefined>) | undefined;
    if (typeof cursor?.submit === 'function')
      for (const name of handlers) cursor[name] &&= bind(cursor[name], finalHandlers.includes(name));
    const given = parameters.map((each) => (typeof each === 'function' ? bind(each as Method, true) : each));
    return tracker.runDetached(() => {
      const result = call(given);
      if (hasCallback) return result;
      if (typeof (result as Partial<Promise<unknown>> | undefined)?.finally === 'function')
        return (result as Promise<unknown>).finally(end);
      end();
      return result;
    });
  }
}
