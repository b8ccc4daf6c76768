import { isDatabaseError } from './installed-pg.js';
import { serviceOf } from './managed-service.js';
import type { PostgresHost } from './postgres-address.js';
import type { PostgresClient } from './postgres-client.js';
import type { PostgresSession } from './postgres-session.js';
import type { ServerState } from './server-settings.js';

/**
 * Detects a connection pooler between this client and the server. At startup, a server sends the id of the backend
 * process that serves the connection. Poolers send an id of their own (PgBouncer, Odyssey, PgCat, Supavisor) or none
 * (RDS Proxy).
 */
export function isBehindPooler(client: PostgresClient, state: ServerState, { host }: PostgresHost): boolean {
  // Neon's gateway sends its own process id, like a pooler, but gives each connection a dedicated backend process.
  const isNeonGateway = serviceOf(state)?.name === 'Neon' && host.endsWith('.neon.tech') && !host.includes('-pooler.');
  return client.processID !== state.backend && !isNeonGateway;
}

/** Detects Pgpool-II, which forwards the real process id, but responds to queries about itself. */
export async function isBehindPgpool(
  session: PostgresSession,
  state: ServerState,
  { host, port }: PostgresHost,
): Promise<boolean> {
  const { localPort } = session.client.connection.stream;
  const isRelayed = host.startsWith('/') ? state.listens !== port : state.caller !== localPort;
  // Send the query only through a proxy, because a plain PostgreSQL server logs it as an error.
  if (!isRelayed || serviceOf(state)?.name === 'Neon') return false;
  try {
    await session.configure('SHOW pool_version');
    return true;
  } catch (error) {
    const isUnknownSetting = isDatabaseError(error) && error.code === '42704';
    if (isUnknownSetting) return false;
    throw error;
  }
}
