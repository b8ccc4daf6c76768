import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';
import type { PostgresHost } from './postgres-address.js';
import { type ClientOptions, ConnectionAttempt, destroyConnection, type PostgresClient } from './postgres-client.js';

/** How long a connection that waits at the host is kept. It is half of PgBouncer's default `query_wait_timeout`. */
const keptMsMax = 60_000;
const keepAliveMs = 5000;
const backoffMsMin = 50;
const backoffMsMax = 3000;

/**
 * Opens the clients of one `PostgresConnection` to one host, without adding load while that host is slow. PgBouncer
 * does not notice that a waiting client has left, so a new client after each timeout would use up `max_client_conn`.
 */
export class HostConnector {
  /** Only responses lengthen this timeout, so a dead host never delays the search for the primary any further. */
  private readonly timeout: AdaptiveTimeout;
  /** The oldest attempt that no call has used yet. It continues after a timeout, and a later call takes its result. */
  private first: { readonly attempt: ConnectionAttempt; readonly expiry: NodeJS.Timeout } | undefined;
  private abandoned: { readonly client: PostgresClient; readonly since: number } | undefined;
  private backoff: { readonly error: Error; readonly delayMs: number; readonly until: number } | undefined;

  constructor(
    readonly options: ClientOptions,
    readonly host: PostgresHost,
  ) {
    this.timeout = new AdaptiveTimeout({ minMs: options.callMs, maxMs: 4 * options.callMs });
  }

  async connect(): Promise<PostgresClient> {
    if (this.backoff !== undefined && performance.now() < this.backoff.until) throw this.backoff.error;
    if (this.abandoned !== undefined)
      throw new Error(
        `it accepts connections but is slow: a query has been waiting for ${msSince(this.abandoned.since)} ms (a connection pooler may have no free connection to the server)`,
      );
    if (this.first?.attempt.hasEnded === true) this.forgetFirst();
    // An attempt without any response may have been lost, so one more runs alongside it.
    const second = this.first?.attempt.stage === 'silent' ? new ConnectionAttempt(this.options, this.host) : undefined;
    const { attempt: first } = (this.first ??= {
      attempt: new ConnectionAttempt(this.options, this.host),
      expiry: setTimeout(() => this.forgetFirst(), keptMsMax).unref(),
    });
    const { promise: decided, resolve: decide } = Promise.withResolvers<ConnectionAttempt | undefined>();
    const timer = setTimeout(() => decide(undefined), this.timeout.ms);
    for (const attempt of [first, second]) void attempt?.settled.then(() => decide(attempt));
    const winner = await decided;
    clearTimeout(timer);
    if (winner !== second) second?.abort();
    if (winner === undefined) {
      if (first.stage === 'silent') throw new Error(`connecting timed out after ${this.timeout.ms} ms`);
      const step = first.stage === 'resolving' ? 'name resolution' : 'the login';
      throw new Error(`connecting timed out after ${msSince(first.beganAt)} ms: ${step} is slow`);
    }
    this.forgetFirst(winner);
    const client = await winner.client;
    this.timeout.responded(winner.elapsedMs);
    return client;
  }

  /**
   * Gives up a client that has logged in, but whose first query has timed out. It closes only its own side, and opens
   * no other client until the host has closed the other side. PgBouncer does that immediately if it has passed the
   * query to a server, which may be dead, but otherwise only when the client's turn has come.
   */
  abandon(client: PostgresClient, waitedMs: number): void {
    const { stream } = client.connection;
    const expiry = setTimeout(() => destroyConnection(client), keptMsMax).unref();
    this.abandoned = { client, since: performance.now() - waitedMs };
    stream.once('close', () => {
      clearTimeout(expiry);
      this.abandoned = undefined;
    });
    stream.setKeepAlive?.(true, keepAliveMs);
    stream.end();
  }

  /** Throws `error`, and makes `connect` throw it too, for a time that doubles until `resetBackoff` is called. */
  backOff(error: Error): never {
    const delayMs = this.backoff === undefined ? backoffMsMin : Math.min(2 * this.backoff.delayMs, backoffMsMax);
    this.backoff = { error, delayMs, until: performance.now() + delayMs };
    throw error;
  }

  resetBackoff(): void {
    this.backoff = undefined;
  }

  close(): void {
    this.forgetFirst();
    if (this.abandoned !== undefined) destroyConnection(this.abandoned.client);
  }

  private forgetFirst(used?: ConnectionAttempt): void {
    clearTimeout(this.first?.expiry);
    if (this.first?.attempt !== used) this.first?.attempt.abort();
    this.first = undefined;
  }
}

function msSince(time: number): number {
  return Math.round(performance.now() - time);
}
