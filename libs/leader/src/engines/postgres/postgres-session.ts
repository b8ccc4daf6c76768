import type { QueryResult, QueryResultRow } from 'pg';
import type { CallTimeouts, TripKind } from './call-timeouts.js';
import { isDatabaseError } from './installed-pg.js';
import { destroyConnection, type PostgresClient } from './postgres-client.js';
import { configuredReadOnly, type Queries, serverId } from './server-settings.js';
import { sendBatch, type Statement, type Value } from './statement-batch.js';
import { StatementNames } from './statement-names.js';

export interface Committed<Row extends QueryResultRow> {
  /** The result of the transaction's last statement. */
  readonly result: QueryResult<Row>;
  /** A warning means that the wait for the standby may have been cancelled, which PostgreSQL reports as success. */
  readonly warning: string | undefined;
  readonly session: PostgresSession;
}

interface Exchanged {
  /** The rows of each read. */
  readonly found: readonly QueryResultRow[][];
  readonly committed: readonly Committed<QueryResultRow>[];
}

// These settings last for one transaction. They override those of the role, the database and the address, and those
// that another client of a pooler has left on the server connection.
// - transaction_isolation: this fails unless the transaction already has that level.
// - lock_timeout: an append that is waiting for a missing standby keeps its row locked. Without a timeout, each retry
//   would wait for that lock on a new connection, until the server ran out of connections.
// - client_min_messages: the server reports a cancelled wait for the standby only as a warning.
// - idle_in_transaction_session_timeout: a process that freezes while it creates tables must not block the others.
// - transaction_timeout: older servers do not have it, and reject an attempt to set it.
const settingsWith = ({ lockMs }: CallTimeouts): Statement => ({
  text: `SELECT ${serverId} AS server, set_config('transaction_isolation', 'read committed', true),
    set_config('synchronous_commit', 'on', true), set_config('client_min_messages', 'warning', true),
    set_config('lock_timeout', $1, true), set_config('statement_timeout', '0', true),
    set_config('idle_in_transaction_session_timeout', '10000', true),
    CASE WHEN current_setting('transaction_timeout', true) IS NOT NULL THEN set_config('transaction_timeout', '0', true) END`,
  values: [lockMs],
});
/** Starts a transaction regardless of the session's defaults. A server that is configured as read-only stays so. */
const begin: readonly Statement[] = [
  { text: 'BEGIN ISOLATION LEVEL READ COMMITTED, READ WRITE' },
  { text: 'SET LOCAL statement_timeout = 0' },
  { text: `SELECT set_config('transaction_read_only', ${configuredReadOnly}, true)` },
];
const commit: Statement = { text: 'COMMIT' };

const lockTimeout = '55P03';
const readOnly = '25006';
/** The errors that a session's defaults can cause: its isolation level (two codes), read-only mode and timeout. */
const causedByDefaults = new Set(['25001', '40001', readOnly, '57014']);

/**
 * Runs statements on one open connection, one call at a time. No call depends on the state of the server's session or
 * changes it, because a pooler may run each call in a different session, which the application also uses.
 */
export class PostgresSession implements Queries {
  /** Whether the connection has been closed. A failed call may still be running on it, so it is never reused. */
  isClosed = false;
  /** Whether the connection was closed because of a timeout or a network error. */
  isUnresponsive = false;
  /** The lower bound of each round trip's timeout. It may be changed between calls. */
  timeoutMsMin = 0;
  /** The `serverId` in the first response. A pooler can change the server without closing the connection. */
  private server: string | undefined;
  private warning: string | undefined;
  private hasUnsuitableDefaults = false;
  private names: StatementNames | undefined;

  /** @param abandon - Takes over the client, instead of its being destroyed, if the first query times out. */
  constructor(
    readonly client: PostgresClient,
    readonly timeouts: CallTimeouts,
    private readonly abandon: (waitedMs: number) => void,
  ) {
    client.on('notice', ({ message }) => (this.warning = message ?? 'a warning'));
    client.on('error', () => this.close());
    client.on('end', () => this.close());
  }

  /** Runs a `SELECT` that writes nothing. The order of the rows is not specified. */
  async query<Row extends QueryResultRow>(text: string, values: Value[] = []): Promise<{ readonly rows: Row[] }> {
    const identified = withServerId(text);
    const response = this.names
      ? sendBatch(this.client, [{ text: identified, values }], this.names).then(([one]) => one as QueryResult<Row>)
      : this.client.query<Row>(identified, values);
    const { rows } = await this.measure('read', response).catch((error: unknown) => {
      if (!isCausedByDefaults(error)) throw error;
      return this.transaction((queries) => queries.query<Row>(identified, values));
    });
    return { rows: this.foundIn(rows) };
  }

  /** Runs the statements as one transaction in one round trip. The commit waits for the synchronous standby. */
  async write<Row extends QueryResultRow>(...statements: readonly Statement[]): Promise<Committed<Row>> {
    return (await this.exchange([], [statements])).committed[0] as Committed<Row>;
  }

  /** Runs the reads, and then all writes as one transaction, in one round trip. */
  async exchange(reads: readonly Statement[], writes: readonly (readonly Statement[])[]): Promise<Exchanged> {
    const queries = reads.map((read) => ({ ...read, text: withServerId(read.text) }));
    const settings = settingsWith(this.timeouts);
    // A read may send a notification, so it must not share the writes' transaction. See `AppendNotifications.announce`.
    const isMixed = reads.length > 0 && writes.length > 0;
    const statements = isMixed ? [{ text: 'BEGIN' }, ...queries, commit] : [...queries];
    // An explicit transaction costs four more statements, so it is used only once a write has failed without one.
    const [before, after] = this.hasUnsuitableDefaults ? [begin, [commit]] : [[], []];
    if (writes.length > 0) statements.push(...before, settings, ...writes.flat(), ...after);
    this.warning = undefined;
    try {
      const results = await this.measure(
        writes.length > 0 ? 'write' : 'read',
        sendBatch(this.client, statements, this.names),
      );
      const resultOf = (statement?: Statement): QueryResult =>
        results[statements.indexOf(statement as Statement)] as QueryResult;
      if (writes.length > 0) this.verify(resultOf(settings).rows);
      return {
        found: queries.map((query) => this.foundIn(resultOf(query).rows)),
        committed: writes.map((write) => ({ result: resultOf(write.at(-1)), warning: this.warning, session: this })),
      };
    } catch (error) {
      if (writes.length === 0) throw error;
      if (isDatabaseError(error) && error.code === lockTimeout)
        error.message += `: another transaction is slow, and has held a lock for more than ${this.timeouts.lockMs} ms`;
      if (this.hasUnsuitableDefaults) return this.rollBack(error);
      if (isMixed) await this.endTransaction();
      if (!isCausedByDefaults(error)) throw error;
      this.hasUnsuitableDefaults = true;
      return this.exchange(reads, writes);
    }
  }

  /** Runs `work` in a transaction of several round trips. Prefer `write`, which holds its locks for less time. */
  async transaction<Result>(work: (queries: Queries) => Promise<Result>): Promise<Result> {
    try {
      const results = await this.send(sendBatch(this.client, [...begin, settingsWith(this.timeouts)]));
      this.verify(results[begin.length]?.rows);
      const result = await work({ query: (text, values) => this.send(this.client.query(text, values)) });
      await this.send(sendBatch(this.client, [commit]), 'write');
      return result;
    } catch (error) {
      return this.rollBack(error);
    }
  }

  /** Makes a round trip without a statement. */
  async ping(): Promise<void> {
    await this.send(sendBatch(this.client, []));
  }

  /** Runs a statement that changes the session itself. The connection must not go through a pooler. */
  async configure(text: string): Promise<void> {
    await this.send(this.client.query(text));
  }

  /** Makes later calls use prepared statements. The connection must not go through a pooler. */
  async prepareStatements(): Promise<void> {
    // A plan that scans a table while it is small would be kept while it grows. Avoiding scans inflates the estimated
    // cost of queries without an alternative, which must not cause their compilation.
    await this.configure('SET enable_seqscan = off; SET jit = off');
    this.names = new StatementNames();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    destroyConnection(this.client);
  }

  /** Only whole transactions are measured, because the later statements of one do not wait for a pooler. */
  private async measure<Result extends QueryResult | readonly QueryResult[]>(
    kind: TripKind,
    response: Promise<Result>,
  ): Promise<Result> {
    const began = performance.now();
    const result = await this.send(response, kind);
    // A write that changed no row had nothing to commit, so it does not show how long a commit takes.
    const hasCommitted = [result].flat().some(({ command, rowCount }) => command !== 'SELECT' && Boolean(rowCount));
    this.timeouts.responded(hasCommitted ? 'write' : 'read', performance.now() - began);
    return result;
  }

  /** Keeps the connection if the server only rejected a statement, because a full server would not accept a new one. */
  private async send<Result>(response: Promise<Result>, kind: TripKind = 'read'): Promise<Result> {
    const timeoutMs = Math.max(this.timeoutMsMin, this.timeouts.msFor(kind));
    const { promise: timeout, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(() => reject(this.expire(kind, timeoutMs)), timeoutMs);
    try {
      return await Promise.race([response, timeout]);
    } catch (error) {
      this.isUnresponsive ||= !isDatabaseError(error);
      // The classes 08 and 57P are the errors with which a server or a pooler ends the connection.
      if (!isDatabaseError(error) || /^(08|57P)/.test(error.code ?? '')) this.close();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  private expire(kind: TripKind, waitedMs: number): Error {
    const problem = `the query timed out after ${waitedMs} ms`;
    this.timeouts.expired(kind, waitedMs);
    if (this.server !== undefined || this.isClosed)
      return new Error(
        `${problem}, so the server is slow or unreachable; the previous query took ${Math.round(this.timeouts.lastMs)} ms`,
      );
    this.isClosed = true;
    this.abandon(waitedMs);
    return new Error(`${problem} (a connection pooler may have no free connection to the server)`);
  }

  private async rollBack(error: unknown): Promise<never> {
    // A new connection looks for another primary if this server has become read-only.
    if (isDatabaseError(error) && error.code === readOnly) this.close();
    await this.endTransaction();
    throw error;
  }

  private async endTransaction(): Promise<void> {
    if (!this.isClosed) await this.send(this.client.query('ROLLBACK')).catch(() => this.close());
  }

  private foundIn<Row extends QueryResultRow>(rows: readonly Row[]): Row[] {
    this.verify(rows);
    return rows.filter((row) => row['is_found'] === true);
  }

  /** Discards a response from a server that has not been checked. It may be a standby that lacks recent writes. */
  private verify(rows: readonly QueryResultRow[] = []): void {
    const server = rows[0]?.['server'] as string | undefined;
    this.server ??= server;
    if (server === this.server) return;
    this.close();
    throw new Error(
      'another server responded on the same connection, which is normal once after a failover or restart behind a pooler. If this error repeats, use an address that sends all queries to the primary',
    );
  }
}

/** The outer join returns the server's id even if the query finds no rows. */
function withServerId(text: string): string {
  return `SELECT ${serverId} AS server, found.* FROM (SELECT) AS always
      LEFT JOIN (SELECT true AS is_found, * FROM (${text}) AS query) AS found ON true`;
}

function isCausedByDefaults(error: unknown): boolean {
  return isDatabaseError(error) && causedByDefaults.has(error.code ?? '');
}
