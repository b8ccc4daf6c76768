import type { Queries } from './server-settings.js';

interface Waiting {
  readonly wanted: string;
  readonly connected: string;
}

/** Returns an explanation if commits are blocked waiting for a synchronous standby, and otherwise undefined. */
export async function awaitedStandby(queries: Queries): Promise<string | undefined> {
  const { rows } = await queries.query<Waiting>(
    `SELECT current_setting('synchronous_standby_names') AS wanted,
        coalesce((SELECT string_agg(application_name, ', ') FROM pg_stat_replication), 'no standby') AS connected
      WHERE EXISTS (SELECT FROM pg_stat_activity 
          WHERE wait_event = 'SyncRep' AND clock_timestamp() - query_start > '500 ms')`,
  );
  const [waiting] = rows;
  return (
    waiting &&
    `it is waiting for a synchronous standby: synchronous_standby_names is '${waiting.wanted}', and ${waiting.connected} is connected`
  );
}
