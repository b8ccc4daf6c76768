import type { Client } from 'pg';
import { serviceOf, type ManagedServiceMarkers, serviceSigns } from './managed-service.js';
import { type ReplicationClient, riskOfFailover } from './standbys.js';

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
  /** The server's start time, to the microsecond, which distinguishes it from any other server. */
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
  current_setting('default_transaction_read_only') AS read_only, pg_is_in_recovery() AS recovering,
  pg_backend_pid() AS backend, current_user::text AS role, extract(epoch FROM pg_postmaster_start_time())::text AS started,
  current_setting('port')::int AS listens, inet_client_port() AS caller, ${serviceSigns},
  (SELECT json_agg(json_build_object('name', taken.application_name, 'state', taken.state, 'sync', taken.sync_state,
    'replays', taken.replay_lsn IS NOT NULL, 'database', by.datid::bigint))
    FROM pg_stat_replication taken LEFT JOIN pg_stat_activity by USING (pid)) AS clients`;

export async function stateOf(client: Client): Promise<ServerState> {
  const { rows } = await client.query<ServerState>(query);
  return rows[0] as ServerState;
}

/**
 * Returns the settings that make the server unsuitable, such as those that could lose acknowledged writes, as one
 * sentence each.
 */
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
  if (state.read_only === 'on')
    problems.push(
      'it is a standby or read-only: use the address of the primary, or set default_transaction_read_only = off',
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
