import type { QueryResult, QueryResultRow } from 'pg';
import { isDatabaseError } from './installed-pg.js';
import { destroyConnection, type PostgresClient } from './postgres-client.js';
import { configuredReadOnly, type Queries, serverId } from './server-settings.js';
import { sendBatch, type Statement } from './statement-batch.js';

export interface Committed<Row extends QueryResultRow> {
  /** The result of the transaction's last statement. */
  readonly result: QueryResult<Row>;
  /** A warning means that the wait for the standby may have been cancelled, which PostgreSQL reports as success. */
  readonly warning: string | undefined;
}

// These settings last for one transaction. They override those of the role, the database and the address, and those
// that another client of a pooler has left on the server connection.
// - transaction_isolation: this fails unless the transaction already has that level.
// - lock_timeout: an append that is waiting for a missing standby keeps its row locked. Without a timeout, each retry
//   would wait for that lock on a new connection, until the server ran out of connections.
// - client_min_messages: the server reports a cancelled wait for the standby only as a warning.
// - idle_in_transaction_session_timeout: a process that freezes while it creates tables must not block the others.
// - transaction_timeout: older servers do not have it, and reject an attempt to set it.
const settings: Statement = {
  text: `SELECT ${serverId} AS server, set_config('transaction_isolation', 'read committed', true),
    set_config('synchronous_commit', 'on', true), set_config('client_min_messages', 'warning', true),
    set_config('lock_timeout', '1000', true), set_config('statement_timeout', '0', true),
    set_config('idle_in_transaction_session_timeout', '10000', true),
    CASE WHEN current_setting('transaction_timeout', true) IS NOT NULL THEN set_config('transaction_timeout', '0', true) END`,
};
/** Starts a transaction regardless of the session's defaults. A server that is configured as read-only stays so. */
const begin: readonly Statement[] = [
  { text: 'BEGIN ISOLATION LEVEL READ COMMITTED, READ WRITE' },
  { text: 'SET LOCAL statement_timeout = 0' },
  { text: `SELECT set_config('transaction_read_only', ${configuredReadOnly}, true)` },
];
const commit: Statement = { text: 'COMMIT' };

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
  /** The `serverId` in the first response. A pooler can change the server without closing the connection. */
  private server: string | undefined;
  private warning: string | undefined;
  private hasUnsuitableDefaults = false;

  /** @param timeoutMs - The timeout of each round trip. It may be changed between calls. */
  constructor(
    readonly client: PostgresClient,
    public timeoutMs: number,
  ) {
    client.on('notice', ({ message }) => (this.warning = message ?? 'a warning'));
    client.on('error', () => this.close());
    client.on('end', () => this.close());
  }

  /** Runs a `SELECT` that writes nothing. The order of the rows is not specified. */
  async query<Row extends QueryResultRow>(text: string, values: unknown[] = []): Promise<{ readonly rows: Row[] }> {
    // The outer join returns the server's id even if the query finds no rows.
    const identified = `SELECT ${serverId} AS server, found.* FROM (SELECT) AS always
      LEFT JOIN (SELECT true AS is_found, * FROM (${text}) AS query) AS found ON true`;
    const { rows } = await this.send(this.client.query<Row>(identified, values)).catch((error: unknown) => {
      if (!isCausedByDefaults(error)) throw error;
      return this.transaction((queries) => queries.query<Row>(identified, values));
    });
    this.verify(rows);
    return { rows: rows.filter((row) => row['is_found'] === true) };
  }

  /** Runs the statements as one transaction in one round trip. The commit waits for the synchronous standby. */
  async write<Row extends QueryResultRow>(...statements: readonly Statement[]): Promise<Committed<Row>> {
    // An explicit transaction costs four more statements, so it is used only once a write has failed without one.
    const [before, after] = this.hasUnsuitableDefaults ? [begin, [commit]] : [[], []];
    this.warning = undefined;
    try {
      const results = await this.send(sendBatch(this.client, [...before, settings, ...statements, ...after]));
      this.verify(results[before.length]?.rows);
      return { result: results[before.length + statements.length] as QueryResult<Row>, warning: this.warning };
    } catch (error) {
      if (this.hasUnsuitableDefaults) return this.rollBack(error);
      if (!isCausedByDefaults(error)) throw error;
      this.hasUnsuitableDefaults = true;
      return this.write(...statements);
    }
  }

  /** Runs `work` in a transaction of several round trips. Prefer `write`, which holds its locks for less time. */
  async transaction<Result>(work: (queries: Queries) => Promise<Result>): Promise<Result> {
    try {
      const results = await this.send(sendBatch(this.client, [...begin, settings]));
      this.verify(results[begin.length]?.rows);
      const result = await work({ query: (text, values) => this.send(this.client.query(text, values)) });
      await this.send(sendBatch(this.client, [commit]));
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

  close(): void {
    this.isClosed = true;
    destroyConnection(this.client);
  }

  /** Keeps the connection if the server only rejected a statement, because a full server would not accept a new one. */
  private async send<Result>(response: Promise<Result>): Promise<Result> {
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(this.describeTimeout())), this.timeoutMs);
    });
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

  private describeTimeout(): string {
    const hint = this.server === undefined ? ' (a connection pooler may have no free connection to the server)' : '';
    return `the query timed out after ${this.timeoutMs} ms${hint}`;
  }

  private async rollBack(error: unknown): Promise<never> {
    // A new connection looks for another primary if this server has become read-only.
    if (isDatabaseError(error) && error.code === readOnly) this.close();
    if (!this.isClosed) await this.send(this.client.query('ROLLBACK')).catch(() => this.close());
    throw error;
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

function isCausedByDefaults(error: unknown): boolean {
  return isDatabaseError(error) && causedByDefaults.has(error.code ?? '');
}
