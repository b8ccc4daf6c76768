import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import type { Client } from 'pg';
import { isDatabaseError, newClient } from './installed-pg.js';
import { passwordEncoding, type PostgresAddress, type PostgresHost } from './postgres-address.js';
import { tlsCandidates } from './postgres-tls.js';
import { requirePgInternals } from './pg-internals.js';

export interface ClientOptions {
  readonly address: PostgresAddress;
  readonly callMs: number;
}

/** A `pg` client, including the members that its type declarations omit. */
export type PostgresClient = Client & {
  /** The id of the backend process that serves the connection, as reported at startup. */
  readonly processID: number | null;
  readonly connection: {
    readonly stream: Duplex & Partial<Pick<Socket, 'localPort' | 'connecting' | 'bytesRead' | 'setKeepAlive'>>;
    on(event: 'authenticationSASL', listener: (request: { readonly mechanisms: readonly string[] }) => void): unknown;
  };
};

class PasswordFunctionError extends Error {
  constructor(cause: unknown) {
    super(`the password function failed: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}

/** The connection failed, and the server's certificate is not trusted. */
export class CertificateError extends Error {}

interface LoginProgress {
  /** The clients that have been created, one for each TLS setting that was tried. */
  readonly clients: PostgresClient[];
  awaitsPassword: boolean;
}

/** Connects with or without TLS, depending on what the address allows and the server accepts. It has no timeout. */
export class ConnectionAttempt {
  readonly beganAt = performance.now();
  readonly client: Promise<PostgresClient>;
  readonly settled: Promise<void>;
  /** How long the attempt took, once it has settled. */
  elapsedMs = 0;
  /** Whether the attempt has failed or was aborted, or its connection has been closed since. */
  hasEnded = false;
  private readonly progress: LoginProgress = { clients: [], awaitsPassword: false };

  constructor(options: ClientOptions, host: PostgresHost) {
    const ended = (): void => void (this.hasEnded = true);
    this.client = this.connect(options, host).finally(() => (this.elapsedMs = performance.now() - this.beganAt));
    this.settled = this.client.then((client) => void client.once('end', ended), ended);
  }

  /** What the attempt is waiting for: a name server, a host that has responded, or something that may never respond. */
  get stage(): 'resolving' | 'responding' | 'silent' {
    const { clients, awaitsPassword } = this.progress;
    const stream = clients.at(-1)?.connection.stream;
    // A socket gets its local port once the host name has been resolved.
    if (stream?.connecting === true) return stream.localPort ? 'silent' : 'resolving';
    const hasResponded = clients.some(
      ({ connection }) => connection.stream.bytesRead || 'encrypted' in connection.stream,
    );
    return hasResponded && !awaitsPassword ? 'responding' : 'silent';
  }

  abort(): void {
    this.hasEnded = true;
    this.progress.clients.forEach(destroyConnection);
  }

  private async connect(options: ClientOptions, host: PostgresHost): Promise<PostgresClient> {
    const failures: unknown[] = [];
    for (const ssl of tlsCandidates(options.address.tls, host.host)) {
      try {
        return await connectBy(options, host, ssl, this.progress);
      } catch (error) {
        failures.push(error);
        if (!mayTryOtherTlsMode(error) || this.hasEnded) break;
      }
    }
    // Omit a failed TLS attempt from the message if another attempt followed, because TLS was optional in that case.
    const reasons = failures
      .filter((error) => error === failures.at(-1) || isDatabaseError(error))
      .map((error) => reasonOf(error, options.address));
    const socket = this.progress.clients.at(-1)?.connection.stream as Partial<TLSSocket> | undefined;
    throw new (socket?.authorizationError ? CertificateError : Error)([...new Set(reasons)].join(', then '));
  }
}

/** Destroys the connection immediately. A graceful shutdown would wait for a query that hangs. */
export function destroyConnection(client: PostgresClient): void {
  client.connection.stream.destroy();
}

async function connectBy(
  { address: { user, password, database, tls, session, stream } }: ClientOptions,
  { host, port }: PostgresHost,
  ssl: ConnectionOptions | false,
  progress: LoginProgress,
): Promise<PostgresClient> {
  const mustProve = ssl !== false && tls.channelBinding === 'require';
  let proves = false;
  const requireProof = (): void => {
    if (mustProve && !proves)
      throw new Error('it did not authenticate itself with SCRAM-SHA-256-PLUS, which channel_binding=require demands');
  };
  const providePassword = (...context: []): Promise<string> => {
    requireProof();
    progress.awaitsPassword = true;
    return currentPassword(password, context).finally(() => (progress.awaitsPassword = false));
  };
  const client = newClient({
    host,
    port,
    user,
    database,
    // `pg` calls a password function after the server has chosen the authentication method. The function can therefore
    // withhold the password if channel binding is required and the server does not offer it.
    password: mustProve || typeof password === 'function' ? providePassword : password,
    // Pass the host explicitly, because early releases of pg check the certificate against localhost when the host is
    // an IP address.
    ssl: ssl && { ...ssl, host },
    stream,
    sslnegotiation: ssl ? tls.negotiation : 'postgres',
    ...session,
    enableChannelBinding: ssl !== false && tls.channelBinding !== 'disable',
    keepAlive: true,
  }) as PostgresClient;
  requirePgInternals(client);
  progress.clients.push(client);
  client.connection.on('authenticationSASL', ({ mechanisms }) => {
    proves = mechanisms.includes('SCRAM-SHA-256-PLUS');
  });
  // The event can be ignored, because the next call on a broken connection fails.
  client.on('error', () => undefined);
  try {
    await client.connect();
    requireProof();
    return client;
  } catch (error) {
    destroyConnection(client);
    throw error;
  }
}

/** @param context - The arguments that `pg` passes to a password function. */
async function currentPassword(password: PostgresAddress['password'], context: []): Promise<string> {
  if (typeof password !== 'function') return password ?? '';
  try {
    const current: unknown = await password(...context);
    if (typeof current !== 'string') throw new TypeError(`it returned ${typeof current}, not a string`);
    return current;
  } catch (cause) {
    throw new PasswordFunctionError(cause);
  }
}

/**
 * Whether to retry with the other TLS setting. That can help if the server has no TLS, or accepts this user only with
 * the other setting. It cannot help if the server is unreachable.
 */
function mayTryOtherTlsMode(error: unknown): boolean {
  if (isDatabaseError(error)) return error.code === '28000';
  // Do not retry without TLS, which would send the password unencrypted although the server offers TLS.
  if (error instanceof PasswordFunctionError) return false;
  return error instanceof Error && !('syscall' in error) && !(error instanceof AggregateError);
}

function reasonOf(error: unknown, address: PostgresAddress): string {
  if (!(error instanceof Error)) return String(error);
  if (isDatabaseError(error) && error.code === '28P01' && address.isPasswordEncoded)
    return `${error.message} (${passwordEncoding})`;
  // The host name resolved to several IP addresses, and each of them has its own error.
  if (error instanceof AggregateError) return error.errors.map((each) => reasonOf(each, address)).join(', ');
  return error.message;
}
