import { setTimeout as sleep } from 'node:timers/promises';
import { SharedLogRefusedError } from '../../log-store/shared-log.js';
import type { CallTimeouts } from './call-timeouts.js';
import type { HostConnector } from './host-connector.js';
import { serviceOf } from './managed-service.js';
import { isBehindPgpool, isBehindPooler } from './pooler.js';
import type { PostgresAddress } from './postgres-address.js';
import { PostgresSession } from './postgres-session.js';
import { type Queries, type ServerState, stateOf } from './server-settings.js';

export interface PrimarySession {
  readonly session: PostgresSession;
  /** Whether other clients may share the server's session, so that it cannot listen or hold a lock. */
  readonly isPooled: boolean;
  /** What the server reported when it was last checked. */
  state: ServerState;
}

/** How long a standby may keep following its primary after it has been told to promote itself, in ms. */
const promotionMs = 1000;
// Older servers do not have this timeout, and reject an attempt to set it.
const stayOpen = `SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'`;

/**
 * Opens a connection, and checks that it leads to a primary.
 *
 * @throws SharedLogRefusedError if the address is unsuitable. Any other error means that the server is temporarily
 * unusable.
 */
export async function connectToPrimary(connector: HostConnector, timeouts: CallTimeouts): Promise<PrimarySession> {
  const { host } = connector;
  const { address } = connector.options;
  const client = await connector.connect();
  const session = new PostgresSession(client, timeouts, (waitedMs) => connector.abandon(client, waitedMs));
  try {
    const state = await stateOf(session);
    if (state.recovering) await rejectStandby(session, state, address);
    if (state.read_only === 'on') connector.backOff(readOnlyError(address));
    connector.resetBackoff();
    const isPooled = isBehindPooler(session.client, state, host);
    if (isPooled) return { session, isPooled, state };
    if (await isBehindPgpool(session, state, host))
      throw rejection(
        address,
        'the connection goes through Pgpool-II, which may send reads to a standby: use the address of the server itself, or of PgBouncer',
      );
    await session.configure(stayOpen);
    await session.prepareStatements();
    return { session, isPooled, state };
  } catch (error) {
    session.close();
    throw error;
  }
}

export function rejection({ name }: PostgresAddress, ...problems: readonly string[]): SharedLogRefusedError {
  return new SharedLogRefusedError(`PostgreSQL at ${name}`, problems);
}

function readOnlyError(address: PostgresAddress): Error {
  // Operators make an old primary read-only to send clients to the new one, so the next host is tried.
  if (address.hosts.length > 1) return new Error('default_transaction_read_only is on');
  return rejection(
    address,
    'it is a standby or read-only: use the address of the primary, or set default_transaction_read_only = off',
  );
}

/**
 * Always throws. A standby that follows a primary and is the only host is a configuration error. Any other standby may
 * be about to be promoted, so its error is temporary.
 */
async function rejectStandby(queries: Queries, state: ServerState, address: PostgresAddress): Promise<never> {
  // On a managed service with replicated storage, reaching a standby is not a configuration error: after a failover,
  // the address points to the previous primary for a while.
  const isOnlyOne = address.hosts.length === 1 && serviceOf(state)?.isStorageReplicated !== true;
  if (isOnlyOne && (await isFollowing(queries))) {
    await sleep(promotionMs, undefined, { ref: false });
    if (await isFollowing(queries))
      throw rejection(address, 'it is a standby or read-only: use the address of the primary');
  }
  throw new Error('it is a standby');
}

async function isFollowing(queries: Queries): Promise<boolean> {
  const { rows } = await queries.query('SELECT pid FROM pg_stat_wal_receiver');
  return rows.length > 0;
}
