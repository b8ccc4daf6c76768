import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import {
  callerHeader,
  isNonce,
  keyHintHeader,
  keyHintOf,
  newNonce,
  nonceHeader,
  proofHeader,
  sessionKeys,
  streamProtocol,
} from './handshake.js';
import { prepareSocket } from './framed-stream.js';
import { HostedStream, type StreamService } from './hosted-stream.js';

/** The maximum number of upgraded connections (streams) per HTTP server. Further callers keep using plain HTTP. */
const streamsMax = 512;
const callerLengthMax = 128;

const hosts = new WeakMap<Server, StreamHost>();

type UpgradeFilteringServer = Server & { shouldUpgradeCallback: (request: IncomingMessage) => boolean };

/**
 * Lets callers upgrade an HTTP connection into a stream, a persistent connection that multiplexes calls. Each HTTP
 * server has one instance, which all its stream services share.
 *
 * Requests to upgrade to any other protocol are left to other `upgrade` listeners, or served as ordinary requests if
 * there are none. Other listeners never see a request for a stream, because a WebSocket gateway would reject it on the
 * same connection.
 */
export class StreamHost {
  private readonly services = new Map<string, StreamService>();
  private readonly streams = new Set<HostedStream>();
  private isDraining = false;

  private constructor(server: Server) {
    // Node.js treats upgrade requests differently from ordinary ones only if the server has an `upgrade` listener.
    server.on('upgrade', () => undefined);
    this.takeStreams(server);
    this.serveOthersAsRequests(server as UpgradeFilteringServer);
  }

  static of(server: Server): StreamHost {
    const host = hosts.get(server) ?? new StreamHost(server);
    hosts.set(server, host);
    return host;
  }

  /** @param path - The suffix of the request target. A proxy or the application may add any prefix to it. */
  serve(path: string, service: StreamService): void {
    this.services.set(path, service);
  }

  /**
   * Asks all callers to stop using their streams, and waits until they have received their responses. Streams that are
   * still open after `graceMs` are destroyed. A server cannot close until its streams have ended.
   */
  async drain(graceMs: number): Promise<void> {
    this.isDraining = true;
    const timeout = setTimeout(() => this.streams.forEach((stream) => stream.destroy()), graceMs);
    await Promise.all([...this.streams].map((stream) => stream.leave()));
    clearTimeout(timeout);
  }

  /** Serves upgrade requests that no listener handles as ordinary requests. Some clients offer HTTP/2 with each one. */
  private serveOthersAsRequests(server: UpgradeFilteringServer): void {
    const previous = server.shouldUpgradeCallback;
    server.shouldUpgradeCallback = (request) =>
      isForStream(request) || (server.listenerCount('upgrade') > 1 && previous.call(server, request));
  }

  /**
   * Wraps `server.emit` to intercept HTTP upgrades to this package's stream protocol. A listener would not be enough,
   * because an event also reaches all other listeners, including those that are added later.
   */
  private takeStreams(server: Server): void {
    const emit = server.emit.bind(server) as (event: string, ...values: unknown[]) => boolean;
    const takingStreams = (event: string, ...values: unknown[]): boolean => {
      const [request, socket, early] = values as [IncomingMessage, Duplex, Buffer];
      if (event !== 'upgrade' || !isForStream(request)) return emit(event, ...values);
      this.upgrade(request, socket, early);
      return true;
    };
    server.emit = takingStreams as Server['emit'];
  }

  private upgrade(request: IncomingMessage, socket: Duplex, early: Buffer): void {
    socket.on('error', () => socket.destroy());
    const service = this.serviceAt(request.url ?? '');
    const { [callerHeader]: caller, [nonceHeader]: callerNonce } = request.headers;
    if (service === undefined) reject(socket, 404);
    else if (this.isDraining || this.streams.size >= streamsMax) reject(socket, 503);
    else if (typeof caller !== 'string' || caller.length > callerLengthMax || !isNonce(callerNonce))
      reject(socket, 400);
    else this.open(service, { caller, callerNonce, keyHint: request.headers[keyHintHeader] }, socket, early);
  }

  private serviceAt(target: string): StreamService | undefined {
    for (const [path, service] of this.services) if (target.endsWith(path)) return service;
    return undefined;
  }

  private open(
    service: StreamService,
    {
      caller,
      callerNonce,
      keyHint,
    }: { readonly caller: string; readonly callerNonce: string; readonly keyHint: unknown },
    socket: Duplex,
    early: Buffer,
  ): void {
    const hostNonce = newNonce();
    const parties = { purpose: service.purpose, host: service.host, caller };
    const { secret, secondSecret } = service;
    const isSecond = secondSecret !== undefined && keyHint === keyHintOf(secondSecret, callerNonce);
    const keys = sessionKeys(isSecond ? secondSecret : secret, parties, { callerNonce, hostNonce });
    prepareSocket(socket);
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${streamProtocol}\r\n` +
        `${nonceHeader}: ${hostNonce}\r\n${proofHeader}: ${keys.hostProof}\r\n\r\n`,
    );
    const stream = new HostedStream(service, caller, { socket, early, keys }, () => this.streams.delete(stream));
    this.streams.add(stream);
  }
}

/** Hands `server` an upgrade request that another server received. Returns false if no `StreamHost` takes it. */
export function offerStream(server: Server, request: IncomingMessage, socket: Duplex, early: Buffer): boolean {
  return hosts.has(server) && isForStream(request) && server.emit('upgrade', request, socket, early);
}

function isForStream({ headers }: IncomingMessage): boolean {
  return headers.upgrade === streamProtocol;
}

function reject(socket: Duplex, status: number): void {
  socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`, () =>
    socket.destroy(),
  );
}
