import type { Socket } from 'node:net';
// The default import, because `pg` has named exports for ES modules only since 8.15.
import pg, {
  type Client,
  type ClientConfig,
  type Pool,
  type PoolClient,
  type PoolConfig,
  type QueryConfig,
  type QueryResult,
} from 'pg';

import { withoutTracing } from '../integrations/opentelemetry.js';
import { urlsForPg } from './tls-spellings.js';
import { ownClients } from './tracking/pg-driver.js';
import { serverOf } from './tracking/server-identity.js';

const connectTimeoutMs = 5000;
/** How long a connection is kept that waits for a name server or in a pooler's queue. */
const keptMsMax = 60_000;
const closeTimeoutMs = 1000;

/**
 * Type parsers that return all values as text, because the application may have replaced the global parsers of `pg`.
 */
const asText = { getTypeParser: () => (text: string) => text };

/** Makes a call of `connect` on the pool, or of `query` on a client. */
export type CallObserver = <T>(self: object, call: () => Promise<T>) => Promise<T>;

/** The cache's own PostgreSQL pool: one connection for polls, and a second while maintenance overlaps a poll. */
export class Connection {
  readonly server: string;
  /** The number of times that an idle connection has broken. That may be the only sign that the server has crashed. */
  losses = 0;
  private readonly pool: Pool;
  /** If TLS is optional, the URL with it and the URL without it. */
  private readonly urls: readonly (string | undefined)[];
  /** The clients that are connected or connecting, each with a promise that resolves when its connection ends. */
  private readonly clients = new Map<Client, Promise<void>>();
  private readonly responsive = new WeakSet<PoolClient>();
  /** The clients that `abandon` has half closed, each with the time at which its statement was sent. */
  private readonly abandoned = new Map<PoolClient, number>();

  constructor(
    given: string | object,
    private readonly observe: CallObserver = (_self, call) => call(),
  ) {
    const config: PoolConfig = typeof given === 'string' ? { connectionString: given } : given;
    this.urls = config.connectionString ? urlsForPg(config.connectionString) : [];
    // Copy `ssl`, because `pg` makes `ssl.key` non-enumerable, which would hide it from an ORM that later copies the
    // same options.
    const ssl = config.ssl instanceof Object && {
      ssl: Object.defineProperties({}, Object.getOwnPropertyDescriptors(config.ssl)),
    };
    this.server = serverOf(new pg.Client({ ...config, ...ssl }));
    this.pool = new pg.Pool({
      application_name: 'quorumkit_cache',
      ...config,
      ...ssl,
      connectionString: this.urls[0],
      // Replace 0 with the default too, because `pg` treats 0 as no timeout.
      connectionTimeoutMillis: config.connectionTimeoutMillis || keptMsMax,
      Client: this.registering(
        (config.Client ?? pg.Client) as typeof Client,
        config.connectionTimeoutMillis || connectTimeoutMs,
      ),
      // In the options of an existing pool, `password` is not enumerable, so the spread above omits it.
      ...(config.password !== undefined && { password: config.password }),
      min: 0,
      max: 2,
      idleTimeoutMillis: 30_000,
      allowExitOnIdle: true,
    });
    this.pool.on('connect', (client) => ownClients.add(client));
    this.pool.on('error', () => (this.losses += 1));
  }

  /**
   * Runs the statements in one transaction and one round trip, which leaves no state behind in a transaction pooler.
   * READ COMMITTED takes no predicate locks, which could make a serializable writer fail.
   * The timeout includes connecting. It does not rely on `query_timeout`, which `pg` ignores in a query before 8.13.
   * @returns the JSON in the first column of the last statement, if any
   */
  async run<T = void>(statements: string, timeoutMs: number): Promise<T> {
    const began = performance.now();
    const [waitingSince] = this.abandoned.values();
    if (waitingSince !== undefined)
      throw new Error(`the server is slow: a query has been waiting for ${Math.round(began - waitingSince)} ms`);
    const text = `set transaction isolation level read committed; ${statements}`;
    const query = { text, rowMode: 'array', types: asText } as QueryConfig;
    let client: PoolClient | undefined;
    let isLate = false;
    const send = async (): Promise<unknown> => {
      const connected = (client = await this.observe(this.pool, () => this.connect()));
      let isReusable = isLate;
      try {
        const results = isLate ? [] : await this.observe(connected, () => connected.query(query));
        if (!isLate) this.responsive.add(client);
        isReusable = !this.abandoned.has(client);
        return results;
      } finally {
        this.abandoned.delete(client);
        client.release(!isReusable);
      }
    };
    const results = (await within(timeoutMs, withoutTracing(send), () => {
      isLate = true;
      if (client !== undefined) this.abandon(client, began);
      throw new Error(`the server did not respond within ${timeoutMs} ms`);
    })) as QueryResult<string[]>[];
    const json = results.at(-1)?.rows[0]?.[0];
    return (json ? JSON.parse(json) : undefined) as T;
  }

  /** Closes the connections, and destroys those that are still open after a second. */
  async close(): Promise<void> {
    await within<unknown>(closeTimeoutMs, Promise.all([this.pool.end(), ...this.clients.values()]), () => {
      for (const client of this.clients.keys()) destroy(client);
    });
  }

  private async connect(): Promise<PoolClient> {
    const { pool } = this;
    const [url, withoutTls] = this.urls;
    if (withoutTls === undefined) return pool.connect();
    pool.options.connectionString = url;
    try {
      return await pool.connect();
    } catch (error) {
      if (!messageOf(error).includes('does not support SSL')) throw error;
      pool.options.connectionString = withoutTls;
      return pool.connect();
    }
  }

  /**
   * Gives up a client whose statement has timed out. One that has only just logged in is probably in a pooler's queue,
   * where PgBouncer keeps its place even if it leaves. It is only half closed, and no other client joins the queue until
   * the pooler has closed the other half. PgBouncer does that immediately if the statement has reached a server.
   */
  private abandon(client: PoolClient, since: number): void {
    const socket = socketOf(client);
    if (socket === undefined || this.responsive.has(client)) return destroy(client);
    this.abandoned.set(client, since);
    const expiry = setTimeout(() => socket.destroy(), keptMsMax).unref();
    socket.once('close', () => clearTimeout(expiry)).end();
  }

  private registering(Base: typeof Client, silenceMsMax: number): typeof Client {
    const { clients } = this;
    return class extends Base {
      constructor(config?: string | ClientConfig) {
        super(config);
        // Without a listener, a broken socket would crash the process. The running query rejects with the same error.
        this.on('error', () => undefined);
        const ended = new Promise<void>((resolve) => this.once('end', resolve));
        clients.set(this, ended);
        void ended.then(() => clients.delete(this));
        limitSilence(this, silenceMsMax);
      }
    };
  }
}

/** Ends a connection attempt if the host sends nothing. The time that name resolution takes does not count. */
function limitSilence(client: Client, timeoutMs: number): void {
  const socket = socketOf(client);
  const timer = setTimeout(() => {
    // A socket gets its local port once the host name has been resolved.
    if (socket?.bytesRead || (socket?.connecting && !socket.localPort)) return;
    socket?.destroy(new Error(`connecting timed out after ${timeoutMs} ms`));
  }, timeoutMs).unref();
  socket?.once('lookup', () => timer.refresh());
  for (const event of ['connect', 'end']) client.once(event, () => clearTimeout(timer));
}

function socketOf(client: Client | PoolClient): Socket | undefined {
  return (client as Partial<Client>).connection?.stream as Socket | undefined;
}

/**
 * Destroys the client's socket, because `end()` would wait for the server to close its side. A `pg-native` client
 * exposes no socket, so it is ended instead.
 */
function destroy(client: Client | PoolClient): void {
  const socket = socketOf(client);
  if (socket === undefined) void (client as Client).end();
  else socket.destroy();
}

/** Settles like `work`, or like `onTimeout` if the work takes too long. */
function within<T>(timeoutMs: number, work: Promise<T>, onTimeout: () => T): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise((resolve) => (timer = setTimeout(resolve, timeoutMs))).then(onTimeout);
  return Promise.race([work, timeout]).finally(() => clearTimeout(timer));
}

export function messageOf(error: unknown): string {
  const { message, code } = Object(error) as { readonly message?: string; readonly code?: string };
  return message || (code ?? String(error));
}
