import type { QueryResultRow } from 'pg';
import { serviceOf, type ManagedServiceMarkers, serviceSigns } from './managed-service.js';
import { type ReplicationClient, riskOfFailover } from './standbys.js';
import type { Value } from './statement-batch.js';

/** Runs single statements. Outside a transaction, a statement must be a `SELECT` that writes nothing. */
export interface Queries {
  query<Row extends QueryResultRow>(text: string, values?: Value[]): Promise<{ readonly rows: Row[] }>;
}

/** An SQL expression for the server's start time in microseconds, which distinguishes it from any other server. */
export const serverId = `(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint::text`;
/** An SQL expression for `default_transaction_read_only` that ignores a `SET` by another client of a pooler. */
export const configuredReadOnly = `(SELECT reset_val FROM pg_settings WHERE name = 'default_transaction_read_only')`;

/** The settings and state that a server reports about itself and this connection. */
export interface ServerState extends ManagedServiceMarkers {
  readonly fsync: string;
  readonly full_page_writes: string;
  readonly data_sync_retry: string | null;
  readonly synchronous_standby_names: string;
  readonly read_only: string;
  readonly recovering: boolean;
  readonly backend: number;
  readonly role: string;
  /** The value of `serverId`. */
  readonly started: string;
  /**
   * `listens` is the server's port. `caller` is this connection's source port as the server sees it, or null on a Unix
   * socket.
   */
  readonly listens: number;
  readonly caller: number | null;
  readonly clients: readonly ReplicationClient[] | null;
}

// The query reads default_transaction_read_only, because transaction_read_only stays on for a moment after a standby is
// promoted.
const query = `SELECT current_setting('fsync') AS fsync, current_setting('full_page_writes') AS full_page_writes,
  current_setting('data_sync_retry', true) AS data_sync_retry,
  current_setting('synchronous_standby_names') AS synchronous_standby_names,
  ${configuredReadOnly} AS read_only, pg_is_in_recovery() AS recovering,
  pg_backend_pid() AS backend, current_user::text AS role, ${serverId} AS started,
  current_setting('port')::int AS listens, inet_client_port() AS caller, ${serviceSigns},
  (SELECT json_agg(json_build_object('name', taken.application_name, 'state', taken.state, 'sync', taken.sync_state,
    'replays', taken.replay_lsn IS NOT NULL, 'database', by.datid::bigint))
    FROM pg_stat_replication taken LEFT JOIN pg_stat_activity by USING (pid)) AS clients`;

export async function stateOf(queries: Queries): Promise<ServerState> {
  const { rows } = await queries.query<ServerState>(query);
  return rows[0] as ServerState;
}

/** Returns the settings with which a crash could lose acknowledged writes, as one sentence each. */
export function unsafeSettings(state: ServerState): readonly string[] {
  const service = serviceOf(state);
  const problems: string[] = [];
  if (state.fsync !== 'on' && service?.isStorageReplicated !== true)
    problems.push('fsync is off, so a crash of the machine loses acknowledged writes: set fsync = on');
  if (state.full_page_writes !== 'on' && service?.isStorageReplicated !== true)
    problems.push('full_page_writes is off, so a crash may damage its pages: set full_page_writes = on');
  if (state.data_sync_retry === 'on')
    problems.push(
      'data_sync_retry is on, so a retry of a failed fsync can falsely report success: set data_sync_retry = off',
    );
  return problems;
}

/** Why a failover could lose acknowledged writes; undefined if it could not. */
export function lossRiskOf(state: ServerState): string | undefined {
  const service = serviceOf(state);
  if (service?.isStorageReplicated === true) return undefined;
  const { clients, synchronous_standby_names: synchronous, role } = state;
  return riskOfFailover({ clients: clients ?? [], synchronous, role }, service);
}
