import type { Client } from 'pg';
import { SharedLogRefusedError } from '../../log-store/shared-log.js';
import { isDatabaseError } from './installed-pg.js';
import type { PostgresHost } from './postgres-address.js';
import { destroyConnection, type PostgresClient } from './postgres-client.js';
import { openSession, type SessionOptions } from './postgres-session.js';

/**
 * State that the connections of one log share, so that all of them use the same server, even while an old primary still
 * responds alongside the new one.
 */
export class PrimaryServer {
  /** The index of the host to try first, among the hosts in the address. */
  place = 0;
  /** The start time of the server that was most recently connected to. It identifies that server. */
  started: string | undefined;
}

export interface ConnectionSettings extends SessionOptions {
  /** Tracks the current primary. All connections of one log share this object. */
  readonly primary?: PrimaryServer;
  /** Whether the connection stays open while it is idle. By default, it does. */
  readonly staysOpen?: () => boolean;
}

interface Session {
  readonly client: PostgresClient;
  readonly place: number;
  readonly started: string;
}

/**
 * The interval of keep-alive queries on an idle connection, in ms. Firewalls and load balancers silently drop idle
 * connections, which would delay a member that takes over leadership. With the default leases, a leader's heartbeats
 * are more frequent than this, so its connection needs no such queries.
 */
const idleMsMax = 7000;

/** One connection to the host that is currently the primary. It is opened on demand, and reopened after a failure. */
export class PostgresConnection {
  /**
   * The last notice from the server since this field was cleared. A notice may mean that a successful commit is not
   * durable.
   */
  warning: string | undefined;
  private current: Promise<Session> | undefined;
  private closed = false;
  private last: Promise<unknown> = Promise.resolve();
  private idle: NodeJS.Timeout | undefined;
  private readonly primary: PrimaryServer;

  constructor(private readonly options: ConnectionSettings) {
    this.primary = options.primary ?? new PrimaryServer();
  }

  /**
   * Runs `work` on the connection after all earlier work has finished. After a failure, the next call opens a new
   * connection.
   */
  use<Result>(work: (client: Client) => Promise<Result>): Promise<Result> {
    const result = this.last.then(() => this.run(work));
    this.last = result.catch(() => undefined).then(() => this.keepFresh());
    return result;
  }

  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.idle);
    const { current } = this;
    this.current = undefined;
    await current?.then(
      ({ client }) => destroyConnection(client),
      () => undefined,
    );
  }

  private keepFresh(): void {
    if (this.closed) return;
    this.idle ??= setTimeout(() => {
      if (this.options.staysOpen?.() === false) return this.release();
      const ping = (): Promise<unknown> => this.use((client) => client.query('SELECT'));
      // If the query fails, repeat it to open a new connection, so that the next real call finds one ready.
      ping().catch(() => ping().catch(() => undefined));
    }, idleMsMax).unref();
    this.idle.refresh();
  }

  /** Closes the connection after all earlier work has finished. The next call opens a new one. */
  private release(): void {
    this.last = this.last.then(() => {
      if (this.current !== undefined) this.drop(this.current);
    });
  }

  private async run<Result>(work: (client: Client) => Promise<Result>): Promise<Result> {
    const mine = (this.current ??= this.connect());
    try {
      const { client, started } = await mine;
      if (started === this.primary.started) return await work(client);
    } catch (error) {
      this.drop(mine);
      // After a timeout or network error, try another host first, because it may have been promoted. An old primary
      // that has lost its standby still accepts connections, but its commits hang.
      if (!isDatabaseError(error)) await mine.then(({ place }) => this.avoid(place)).catch(() => undefined);
      throw error;
    }
    this.drop(mine);
    return this.run(work);
  }

  /** Closes a connection for good. A failed call may still be running on it, so it must not be reused. */
  private drop(dropped: Promise<Session>): void {
    if (this.current === dropped) this.current = undefined;
    dropped.then(
      ({ client }) => destroyConnection(client),
      () => undefined,
    );
  }

  private avoid(place: number): void {
    if (this.primary.place === place) this.primary.place = (place + 1) % this.options.address.hosts.length;
  }

  private async connect(): Promise<Session> {
    if (this.closed) throw new Error('The log was closed.');
    const { primary } = this;
    const { address } = this.options;
    const { place: first } = primary;
    const failures: string[] = [];
    for (let tried = 0; tried < address.hosts.length; tried++) {
      const place = (first + tried) % address.hosts.length;
      const host = address.hosts[place] as PostgresHost;
      try {
        const { client, state } = await openSession(this.options, host);
        client.on('notice', ({ message }) => (this.warning = message ?? 'a warning'));
        primary.place = place;
        primary.started = state.started;
        return { client, place, started: state.started };
      } catch (error) {
        if (error instanceof SharedLogRefusedError) throw error;
        failures.push(`${host.name}: ${error instanceof Error ? error.message : String(error)}`);
      }
    }
    throw new Error(`No PostgreSQL primary responds at ${address.name} (${failures.join('; ')}).`);
  }
}
