import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from 'pg';
import { SharedLogRefusedError } from '../../log-store/shared-log.js';
import { serviceOf } from './managed-service.js';
import { poolerBefore } from './pooler.js';
import type { PostgresAddress, PostgresHost } from './postgres-address.js';
import { type ClientOptions, connectTo, destroyConnection, type PostgresClient } from './postgres-client.js';
import { unsafeSettings, type ServerState, stateOf } from './server-settings.js';

export interface SessionOptions extends ClientOptions {
  /** The `SET` statements for this connection, which run after the common `sessionSettings`. */
  readonly settings: string;
  readonly opened?: (client: Client) => Promise<void>;
}

// These settings override those of the role, the database and the address.
// - lock_timeout: an append that is waiting for a missing standby keeps its row locked. Without a timeout, each retry
//   would wait for that lock on a new connection, until the server ran out of connections.
// - client_min_messages: the server reports a cancelled wait for the standby only as a warning.
// - pg_settings: older servers do not have all of these timeouts, and reject an attempt to set an unknown one.
const sessionSettings = `SET lock_timeout = 1000; SET client_min_messages = warning;
  SET default_transaction_isolation = 'read committed';
  SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN
    ('statement_timeout', 'transaction_timeout', 'idle_session_timeout', 'idle_in_transaction_session_timeout')`;
/** How long a standby may keep following its primary after it has been told to promote itself, in ms. */
const promotionMs = 1000;

/**
 * Opens a connection to a primary, and checks that the server does not lose acknowledged writes.
 *
 * @throws SharedLogRefusedError if the server's configuration is not safe. Any other error means that the server is
 * temporarily unusable.
 */
export async function openSession(
  options: SessionOptions,
  host: PostgresHost,
): Promise<{ readonly client: PostgresClient; readonly state: ServerState }> {
  const { address, settings, opened } = options;
  const client = await connectTo(options, host);
  try {
    await client.query(`${sessionSettings}; ${settings}`);
    const state = await stateOf(client);
    if (state.recovering) await rejectStandby(client, state, address);
    // Operators make an old primary read-only to send clients to the new one, so try the next host.
    if (state.read_only === 'on' && address.hosts.length > 1) throw new Error('default_transaction_read_only is on');
    // Check for a pooler and unsafe settings on every connection, because a failover may lead to another server.
    const pooler = await poolerBefore(client, state, host);
    const problems = [...(pooler === undefined ? [] : [pooler]), ...unsafeSettings(state)];
    if (problems.length > 0) throw new SharedLogRefusedError(`PostgreSQL at ${address.name}`, problems);
    await opened?.(client);
    return { client, state };
  } catch (error) {
    destroyConnection(client);
    throw error;
  }
}

/**
 * Always throws. A standby that follows a primary and is the only host is a configuration error. Any other standby may
 * be about to be promoted, so its error is temporary.
 */
async function rejectStandby(client: Client, state: ServerState, { hosts, name }: PostgresAddress): Promise<never> {
  // On a managed service with replicated storage, reaching a standby is not a configuration error: after a failover,
  // the address points to the previous primary for a while.
  const isOnlyOne = hosts.length === 1 && serviceOf(state)?.isStorageReplicated !== true;
  if (isOnlyOne && (await isFollowing(client))) {
    await sleep(promotionMs, undefined, { ref: false });
    if (await isFollowing(client))
      throw new SharedLogRefusedError(`PostgreSQL at ${name}`, [
        'it is a standby or read-only: use the address of the primary',
      ]);
  }
  throw new Error('it is a standby');
}

async function isFollowing(client: Client): Promise<boolean> {
  const { rows } = await client.query('SELECT pid FROM pg_stat_wal_receiver');
  return rows.length > 0;
}
