// The default import, because `pg` has named exports for ES modules only since 8.15.
import pg, { type Pool, type PoolConfig, type QueryConfig, type QueryResult } from 'pg';

import { withoutTracing } from '../calls/background-call.js';
import { ownClients } from './tracking/pg-driver.js';
import { serverOf } from './tracking/server-identity.js';

const connectTimeoutMs = 5000;

/**
 * Type parsers that return all values as text, because the application may have replaced the global parsers of `pg`.
 */
const asText = { getTypeParser: () => (text: string) => text };

/** The cache's own connections: one for polls, and a second while maintenance overlaps with a poll. */
export class Connection {
  readonly server: string;
  /** The number of times that an idle connection has broken. That may be the only sign that the server has crashed. */
  losses = 0;
  private readonly pool: Pool;

  constructor(given: string | object) {
    const config: PoolConfig = typeof given === 'string' ? { connectionString: given } : given;
    // `pg` makes `ssl.key` non-enumerable, which would hide it from an ORM that copies the same options later.
    const ssl = config.ssl instanceof Object && {
      ssl: Object.defineProperties({}, Object.getOwnPropertyDescriptors(config.ssl)),
    };
    this.server = serverOf(new pg.Client({ ...config, ...ssl }));
    this.pool = new pg.Pool({
      ...{ application_name: 'quorumkit_cache', connectionTimeoutMillis: connectTimeoutMs, ...config, ...ssl },
      // The options of an existing pool hide the password from the spread.
      ...(config.password !== undefined && { password: config.password }),
      ...{ min: 0, max: 2, idleTimeoutMillis: 30_000, allowExitOnIdle: true },
    });
    this.pool.on('connect', (client) => ownClients.add(client));
    this.pool.on('error', () => (this.losses += 1));
  }

  /**
   * Runs the statements in one transaction and one round trip, which leaves no state behind in a transaction pooler.
   * READ COMMITTED takes no predicate locks, which could make a serializable writer fail.
   * @returns the JSON in the first column of the last statement, if any
   */
  async run<T = void>(statements: string, timeoutMs: number): Promise<T> {
    const text = `set transaction isolation level read committed; ${statements}`;
    const query = { text, rowMode: 'array', types: asText, query_timeout: timeoutMs } as QueryConfig;
    const results = (await withoutTracing(() => this.pool.query(query))) as unknown as QueryResult<string[]>[];
    const json = results.at(-1)?.rows[0]?.[0];
    return (json ? JSON.parse(json) : undefined) as T;
  }

  close(): Promise<void> {
    return this.pool.end();
  }
}

export function messageOf(error: unknown): string {
  const { message, code } = Object(error) as { readonly message?: string; readonly code?: string };
  return message || (code ?? String(error));
}
