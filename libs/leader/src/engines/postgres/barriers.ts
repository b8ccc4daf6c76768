import type { Client } from 'pg';
import type { PostgresConnection } from './postgres-connection.js';
import type { PostgresTables } from './postgres-tables.js';

const triesMax = 5;

interface Passed {
  /** The number of the last log slot (batch of entries) that was visible to the query, or null if there is none. */
  readonly newest: string | null;
}

/**
 * A barrier is a commit that carries no data. PostgreSQL acknowledges it once the synchronous standby has received it,
 * and the standby then also has all earlier commits. A barrier therefore proves that log rows which this process has
 * read, without seeing their commit acknowledged, will survive a failover.
 */
export class Barriers {
  constructor(
    private readonly tables: PostgresTables,
    private readonly group: string,
  ) {}

  /** Makes a commit without data, which waits for the standby, and returns the last log position that is durable. */
  async pass(connection: PostgresConnection, client: Client): Promise<number> {
    // An upsert always writes, even if the row is missing, as it may be on a promoted standby.
    const text = `INSERT INTO ${this.tables.barriers} AS barrier VALUES ($1, 1) ON CONFLICT (name) DO UPDATE SET count = barrier.count + 1
      RETURNING (SELECT max(slot) FROM ${this.tables.log} WHERE name = $1) AS newest, set_config('synchronous_commit', 'on', true)`;
    for (let tries = 0; tries < triesMax; tries++) {
      connection.warning = undefined;
      const { rows } = await client.query<Passed>({ name: 'barrier', text, values: [this.group] });
      // A warning means that the server's wait for the standby was cancelled, so the loop commits again.
      if (connection.warning === undefined) return Number(rows[0]?.newest ?? 0);
    }
    throw new Error(`The server acknowledges commits with a warning: ${connection.warning}`);
  }

  /**
   * Returns the last durable position of the log without making a commit: if PostgreSQL has no synchronous standby,
   * everything readable is durable. Returns undefined if synchronous standbys are configured.
   */
  async passAlone(client: Client): Promise<number | undefined> {
    const { rows } = await client.query<Passed & { readonly alone: boolean }>({
      name: 'alone',
      text: `SELECT current_setting('synchronous_standby_names') = '' AS alone, max(slot) AS newest FROM ${this.tables.log} WHERE name = $1`,
      values: [this.group],
    });
    return rows[0]?.alone === true ? Number(rows[0].newest ?? 0) : undefined;
  }
}
