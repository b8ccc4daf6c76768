import { randomBytes } from 'node:crypto';
import type { Presence, PresencePoll } from '../../log-store/shared-log.js';
import type { PostgresSession } from './postgres-session.js';
import type { Queries } from './server-settings.js';

/**
 * An SQL expression that identifies one run of one server. It includes the time of the last statistics reset, because
 * recovery from the crash of a backend process ends all sessions but does not change the start time.
 */
const serverRun = `concat(extract(epoch FROM pg_postmaster_start_time()), '/',
  (SELECT extract(epoch FROM stats_reset) FROM pg_stat_bgwriter))`;

/**
 * Takes a session-level advisory lock with a random key, which shows other members that this process is alive.
 * `changed` receives that key and the id of the server's current run, and later undefined when the connection ends.
 * The connection must not go through a pooler.
 *
 * @returns A function that releases the lock.
 */
export async function holdPresence(
  session: PostgresSession,
  changed: (presence: Presence | undefined) => void,
): Promise<() => Promise<void>> {
  const key = randomBytes(8).readBigInt64BE().toString();
  const { rows } = await session.query<{ run: string }>(`SELECT pg_advisory_lock($1), ${serverRun} AS run`, [key]);
  const ended = (): void => changed(undefined);
  session.client.once('end', ended);
  changed(`${key} ${rows[0]?.run}`);
  return async () => {
    session.client.off('end', ended);
    if (!session.isClosed) await session.query('SELECT pg_advisory_unlock($1)', [key]);
  };
}

/**
 * Checks whether the log has new records, and if not, whether another member still holds the advisory lock that shows
 * it is alive. The query writes nothing. Its shared lock ends with the statement, and does not block other polls.
 */
export async function pollPresence(
  queries: Queries,
  presence: Presence,
  log: { readonly table: string; readonly group: string; readonly from: number },
): Promise<PresencePoll> {
  const [key = '', run = ''] = presence.split(' ');
  const { rows } = await queries.query<{ presence: PresencePoll }>(
    `SELECT CASE WHEN (SELECT max(slot) FROM ${log.table} WHERE name = $1) >= $2 THEN 'slots'
      WHEN NOT pg_try_advisory_xact_lock_shared($3) THEN 'held'
      WHEN ${serverRun} = $4 THEN 'ended' ELSE 'unknown' END AS presence`,
    [log.group, log.from, key, run],
  );
  return rows[0]?.presence ?? 'unknown';
}
