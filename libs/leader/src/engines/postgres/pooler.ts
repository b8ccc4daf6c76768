import type { Client } from 'pg';
import { isDatabaseError } from './installed-pg.js';
import { serviceOf } from './managed-service.js';
import type { PostgresHost } from './postgres-address.js';
import type { PostgresClient } from './postgres-client.js';
import type { ServerState } from './server-settings.js';

const hides = 'which hides lost responses';

/**
 * Detects a connection pooler between this client and the server, and returns a sentence that describes it.
 *
 * At startup, a server sends the id of the backend process that serves the connection. Poolers send an id of their own
 * (PgBouncer, Odyssey, PgCat, Supavisor) or none (RDS Proxy). Pgpool-II forwards the real id, but can be detected
 * because it responds to queries about itself.
 */
export async function poolerBefore(
  client: PostgresClient,
  state: ServerState,
  { host, port }: PostgresHost,
): Promise<string | undefined> {
  const isServedDirectly = client.processID === state.backend;
  // Neon's gateway sends its own process id, like a pooler, but gives each connection a dedicated backend process.
  if (serviceOf(state)?.name === 'Neon')
    return host.includes('-pooler.')
      ? `the connection goes through a connection pooler, ${hides}: remove -pooler from the host name`
      : undefined;
  if (!isServedDirectly)
    return `the connection goes through a connection pooler, ${hides}: use the address of the server itself`;
  const isRelayed = host.startsWith('/') ? state.listens !== port : state.caller !== client.connection.stream.localPort;
  if (!isRelayed || !(await isPgpool(client))) return undefined;
  return `the connection goes through Pgpool-II, ${hides}: use the address of the server itself`;
}

/**
 * Call this only if the connection goes through a proxy, because a plain PostgreSQL server logs the query as an error.
 */
async function isPgpool(client: Client): Promise<boolean> {
  try {
    await client.query('SHOW pool_version');
    return true;
  } catch (error) {
    const isUnknownSetting = isDatabaseError(error) && error.code === '42704';
    if (isUnknownSetting) return false;
    throw error;
  }
}
