import type { LogConnection } from './log-connections.js';
import type { PostgresTables } from './postgres-tables.js';

const triesMax = 5;

/**
 * Makes a barrier, which is a commit that carries no data, and returns the last log position that is durable.
 *
 * PostgreSQL acknowledges the commit once the synchronous standby has received it, and the standby then also has all
 * earlier commits. A barrier therefore proves that log rows which this process has read, without seeing their commit
 * acknowledged, will survive a failover.
 */
export async function passBarrier(
  connection: Pick<LogConnection, 'write'>,
  tables: PostgresTables,
  group: string,
): Promise<number> {
  // An upsert always writes, even if the row is missing, as it may be on a promoted standby.
  const text = `INSERT INTO ${tables.barriers} AS barrier VALUES ($1, 1) ON CONFLICT (name) DO UPDATE SET count = barrier.count + 1
    RETURNING (SELECT max(slot) FROM ${tables.log} WHERE name = $1) AS newest`;
  for (let tries = 1; ; tries++) {
    const { result, warning } = await connection.write<{ newest: string | null }>({ text, values: [group] });
    // A warning means that the server's wait for the standby was cancelled, so the loop commits again.
    if (warning === undefined) return Number(result.rows[0]?.newest ?? 0);
    if (tries === triesMax) throw new Error(`The server acknowledges commits with a warning: ${warning}`);
  }
}
