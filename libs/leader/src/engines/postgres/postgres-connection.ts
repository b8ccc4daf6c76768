import { SharedLogRefusedError, UntrustedServerError } from '../../log-store/shared-log.js';
import { CallTimeouts } from './call-timeouts.js';
import { HostConnector } from './host-connector.js';
import { isDatabaseError } from './installed-pg.js';
import { CertificateError, type ClientOptions } from './postgres-client.js';
import { certificateAdvice } from './postgres-tls.js';
import { connectToPrimary, type PrimarySession } from './primary-session.js';
import { SharedTrips } from './shared-trips.js';

/**
 * State that the connections of one engine share, so that all of them use the same server, even while an old primary
 * still responds alongside the new one.
 */
export class PrimaryServer {
  /** The index of the host to try first, among the hosts in the address. */
  place = 0;
  /** The start time of the server that was most recently connected to. It identifies that server. */
  started: string | undefined;
  /** Whether the most recent connection went through a pooler. */
  isPooled = false;
}

export interface ConnectionSettings extends ClientOptions {
  readonly primary: PrimaryServer;
  readonly opened?: (opened: PrimarySession) => Promise<void>;
  /** Whether the connection stays open while it is idle. By default, it does. */
  readonly staysOpen?: () => boolean;
}

/**
 * The interval of keep-alive messages on an idle connection, in ms. Firewalls and load balancers silently drop idle
 * connections, which would delay a member that takes over leadership. With the default leases, a leader's heartbeats
 * are more frequent than this, so its connection needs no such messages.
 */
const idleMsMax = 7000;

class NoPrimaryError extends Error {}

/** Whether a transaction that failed with this error was never sent, or was rolled back before its commit. */
export function hadNoEffect(error: unknown): boolean {
  if (!isDatabaseError(error)) return error instanceof NoPrimaryError || error instanceof SharedLogRefusedError;
  const { code = '', severity } = error;
  // The classes are transaction state (25), privileges and missing objects (42), and resources (53). A full disk can
  // also stop the server during a commit, which has a higher severity.
  return /^(25|42)/.test(code) || (code.startsWith('53') && severity === 'ERROR');
}

/** One connection to the host that is currently the primary. It is opened on demand, and reopened after a failure. */
export class PostgresConnection {
  readonly trips = new SharedTrips((work) => this.use(work));
  private readonly timeouts: CallTimeouts;
  private readonly connectors: readonly HostConnector[];
  private current: PrimarySession | undefined;
  private place = 0;
  private closed = false;
  private last: Promise<unknown> = Promise.resolve();
  /** The most recent failure that closed the connection or prevented it from opening. */
  private failure: { readonly error: unknown } | undefined;
  private idle: NodeJS.Timeout | undefined;

  constructor(private readonly options: ConnectionSettings) {
    this.timeouts = new CallTimeouts(options.callMs);
    this.connectors = options.address.hosts.map((host) => new HostConnector(options, host));
  }

  get isOpen(): boolean {
    return this.current?.session.isClosed === false;
  }

  /** Runs `work` on the connection after all earlier work has finished. */
  use<Result>(work: (opened: PrimarySession) => Promise<Result>, timeoutMs = this.options.callMs): Promise<Result> {
    const [queuedAt, earlier] = [performance.now(), this.failure];
    const result = this.last.then(() => {
      // Calls that are queued during an outage fail together. Otherwise each would wait for all timeouts before it.
      const { failure } = this;
      if (failure && failure !== earlier && performance.now() - queuedAt >= timeoutMs) throw failure.error;
      return this.run(work, timeoutMs);
    });
    this.last = result.catch(() => undefined).then(() => this.keepFresh());
    return result;
  }

  /** Closes the connection after all earlier work has finished. The next call opens a new one. */
  release(): void {
    clearTimeout(this.idle);
    this.idle = undefined;
    this.last = this.last.then(() => this.current?.session.close());
  }

  /** Closes the connection for good, and immediately. */
  close(): void {
    this.closed = true;
    clearTimeout(this.idle);
    this.current?.session.close();
    for (const connector of this.connectors) connector.close();
  }

  private keepFresh(): void {
    if (this.closed) return;
    this.idle ??= setTimeout(() => {
      if (this.options.staysOpen?.() === false) return this.release();
      const ping = (): Promise<unknown> => this.use(({ session }) => session.ping());
      // If the ping fails, repeat it to open a new connection, so that the next real call finds one ready.
      ping().catch(() => ping().catch(() => undefined));
    }, idleMsMax).unref();
    this.idle.refresh();
  }

  private async run<Result>(work: (opened: PrimarySession) => Promise<Result>, timeoutMs: number): Promise<Result> {
    const { primary, address } = this.options;
    if (this.current?.state.started !== primary.started) this.current?.session.close();
    if (this.current?.session.isClosed === true) this.current = undefined;
    try {
      this.current ??= await this.connect();
      this.current.session.timeoutMsMin = timeoutMs;
      return await work(this.current);
    } catch (error) {
      const session = this.current?.session;
      if (session?.isClosed !== false) this.failure = { error };
      // After a timeout or network error, try another host first, because it may have been promoted. An old primary
      // that has lost its standby still accepts connections, but its commits hang.
      if (session?.isUnresponsive === true && primary.place === this.place)
        primary.place = (this.place + 1) % address.hosts.length;
      throw error;
    }
  }

  private async connect(): Promise<PrimarySession> {
    const { primary, address } = this.options;
    const { place: first } = primary;
    const failures: string[] = [];
    let advice: string | undefined;
    for (let tried = 0; tried < address.hosts.length && !this.closed; tried++) {
      const place = (first + tried) % address.hosts.length;
      const connector = this.connectors[place] as HostConnector;
      let opened: PrimarySession | undefined;
      try {
        opened = await connectToPrimary(connector, this.timeouts);
        await this.options.opened?.(opened);
        if (this.closed) throw new Error('it was closed');
        this.place = primary.place = place;
        primary.started = opened.state.started;
        primary.isPooled = opened.isPooled;
        return opened;
      } catch (error) {
        opened?.session.close();
        if (this.closed) connector.close();
        if (error instanceof SharedLogRefusedError) throw error;
        if (error instanceof CertificateError) advice = certificateAdvice(address.tls);
        failures.push(`${connector.host.name}: ${error instanceof Error ? error.message : String(error)}`);
      }
    }
    if (this.closed) throw new Error('The log was closed.');
    if (advice !== undefined) throw new UntrustedServerError(`PostgreSQL at ${address.name}`, [...failures, advice]);
    throw new NoPrimaryError(`No PostgreSQL primary responds at ${address.name} (${failures.join('; ')}).`);
  }
}
