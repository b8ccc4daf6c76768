import { withoutTracing } from '../../integrations/opentelemetry.js';

/**
 * The server behind a connection. The address is not enough to identify it, because a connector or a tunnel can give a
 * primary and its replica the same one. The start time, in microseconds, distinguishes them.
 */
export interface ServerIdentity {
  readonly address: string;
  /** The server's start time from `pg_postmaster_start_time()`, or undefined until the server has reported it. */
  startedAt: string | undefined;
  /** Set while the query for `startedAt` is in flight. It never rejects. */
  pending?: Promise<void> | undefined;
}

interface Address {
  readonly host: string;
  readonly port: number;
  readonly database?: string | undefined;
}

type Callback = (error: unknown, result?: { readonly rows: readonly (readonly string[])[] }) => void;

/** Selects PostgreSQL's start time, in the same format as the query with which the cache polls for changes. */
export const identitySql = 'select extract(epoch from pg_catalog.pg_postmaster_start_time())';

const asText = { getTypeParser: () => (text: string) => text };
const identities = new WeakMap<Address, ServerIdentity & { queriedFor?: string }>();

export function serverOf({ host, port, database }: Address): string {
  return `${['127.0.0.1', '::1'].includes(host) ? 'localhost' : host}:${port}/${database}`;
}

export function identityOf(client: Address): ServerIdentity {
  let identity = identities.get(client);
  if (identity === undefined) identities.set(client, (identity = { address: serverOf(client), startedAt: undefined }));
  return identity;
}

/**
 * Queries PostgreSQL's start time on an application connection, to check that it reaches the server that the cache
 * polls. The query is repeated after each restart of that server, because a connection to a pooler outlives a restart.
 */
export function identify(
  client: Address,
  followed: ServerIdentity,
  query: (config: object, callback: Callback) => void,
): void {
  const identity = identities.get(client);
  if (identity?.address !== followed.address) return;
  if (followed.startedAt === undefined || identity.queriedFor === followed.startedAt) return;
  identity.queriedFor = followed.startedAt;
  identity.pending = new Promise((resolve) => {
    const record: Callback = (_error, result) => {
      // If the query failed, the server stays unidentified, and data read over this connection is not cached.
      identity.startedAt = result?.rows[0]?.[0];
      identity.pending = undefined;
      resolve();
    };
    withoutTracing(() => query({ text: identitySql, rowMode: 'array', types: asText }, record));
  });
}
