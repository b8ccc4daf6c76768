import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import { publicRoutes } from '@toystore/contracts';

import { streamCallerOf } from '../auth/stream-caller.js';

import { afterEarlierResponses } from './pipelined-requests.js';
import { respondWithProblem, type GateLimits, rejectAtGate, type Rejection } from './request-gate.js';
import { RequestQueue } from './request-queue.js';
import { type ArrivalLimits, RequestTurns } from './request-turns.js';
import { resetStalledReaders } from './stalled-readers.js';

export interface ServerLimits extends GateLimits, ArrivalLimits {
  /** How long an idle connection stays open, in ms. */
  readonly keepAliveTimeoutMs: number;
  /** How long a client of a public server may take to accept one write before its connection is reset, in ms. */
  readonly sendTimeoutMs: number;
}

/** How often connections are checked against the timeouts, in ms. A timeout can fire up to this much too late. */
const connectionsCheckingIntervalMs = 250;
/** The maximum combined size of the request line and the headers, in bytes. */
const headerBytesMax = 16 * 1024;

export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

export interface ServerOptions {
  /**
   * A public server normalizes the request target, and queues its requests. An internal server leaves the target
   * exactly as it was signed, and starts each request immediately.
   */
  readonly kind: 'public' | 'internal';
  readonly limits: ServerLimits;
}

interface Connections {
  isDraining: boolean;
  readonly open: Set<Socket>;
}

const connectionsOf = new WeakMap<Server, Connections>();
const turnsOf = new WeakMap<Socket, RequestTurns>();
/** The connections whose last request has been received. */
const closing = new WeakSet<Socket>();

const unknownExpectation: Rejection = {
  code: 'expectation-failed',
  detail: 'The Expect header supports only 100-continue.',
};

/** Adds `Connection: close` to the responses to all further requests on this server. */
export function markDraining(server: Server): void {
  const connections = connectionsOf.get(server);
  if (connections !== undefined) connections.isDraining = true;
}

/**
 * Closes every connection that has no response in progress. Node's `closeIdleConnections` is not enough: it skips
 * connections with a partial request, and those that never sent one, such as a browser's spare connections. After
 * `close`, Node also stops applying timeouts to them.
 */
export function endIdleConnections(server: Server): void {
  for (const socket of connectionsOf.get(server)?.open ?? []) {
    if (currentResponse(socket) === undefined) socket.destroy();
  }
}

/** Creates an HTTP server that sends a response body even for malformed requests, and that times out slow clients. */
export function createHardenedServer(handler: RequestHandler, { kind, limits }: ServerOptions): Server {
  const connections: Connections = { isDraining: false, open: new Set() };
  const queue = kind === 'public' ? new RequestQueue() : undefined;
  const start: RequestHandler = (request, response) => {
    if (connections.isDraining) response.setHeader('connection', 'close');
    handler(request, response);
  };
  const receive = (request: IncomingMessage, response: ServerResponse, rejection: Rejection | undefined): void => {
    const { socket } = request;
    // A call on a stream has no turn, and never closes the connection that it shares.
    if (streamCallerOf(request) === undefined) {
      turnsOf.get(socket)?.add(response);
      // The request can never receive a response, so it only counts towards the limit of waiting requests.
      if (closing.has(socket)) return afterEarlierResponses(response, () => undefined);
      if (rejection !== undefined) closing.add(socket);
    }
    if (rejection !== undefined) return respondWithProblem(response, rejection);
    if (queue === undefined || isProbe(request, response)) return start(request, response);
    afterEarlierResponses(response, () =>
      queue.add(() => {
        // While the request waited, the client may have disconnected, or the request may have been rejected.
        if (socket.writable) start(request, response);
      }),
    );
  };
  const server = createServer(
    {
      headersTimeout: limits.headersTimeoutMs,
      requestTimeout: limits.requestTimeoutMs,
      keepAliveTimeout: limits.keepAliveTimeoutMs,
      connectionsCheckingInterval: connectionsCheckingIntervalMs,
      maxHeaderSize: headerBytesMax,
      // `rejectAtGate` rejects a missing `Host` instead, because Node's own response would have no body.
      requireHostHeader: false,
      // Without this option, Node keeps only the first of two `Host` or `Authorization` headers, and validation cannot
      // see the duplicate.
      joinDuplicateHeaders: true,
      noDelay: true,
    },
    (request, response) => receive(request, response, rejectAtGate(request, limits, kind)),
  );
  connectionsOf.set(server, connections);
  server.on('connection', (socket: Socket) => {
    queue?.noteConnection();
    connections.open.add(socket);
    turnsOf.set(socket, new RequestTurns(socket, limits));
    socket.once('close', () => connections.open.delete(socket));
  });
  if (kind === 'public') resetStalledReaders(server, connections.open, limits.sendTimeoutMs);
  // Node silently drops headers beyond this count. One extra lets `rejectAtGate` detect that there are too many.
  server.maxHeadersCount = limits.headersMax + 1;
  server.on('checkExpectation', (request, response) => receive(request, response, unknownExpectation));
  server.on('connect', (_request: IncomingMessage, socket: Socket) => {
    // Node.js has handed the socket over. It no longer forwards `drain`, so an earlier streamed response can stall.
    socket.on('error', () => socket.destroy()).setTimeout(limits.sendTimeoutMs, () => socket.destroy());
    turnsOf.get(socket)?.reject({ code: 'method-not-allowed', detail: 'The CONNECT method is not supported.' });
  });
  return server;
}

/** A health check skips the queue, because a restart would only add to an overload. A pipelined one has to wait. */
function isProbe({ url }: IncomingMessage, response: ServerResponse): boolean {
  return (url === publicRoutes.live || url === publicRoutes.ready) && response.socket !== null;
}

/** Responds in its turn to a request that failed in the HTTP parser or timed out, and closes the connection. */
export function respondToClientError(error: NodeJS.ErrnoException, socket: Socket): void {
  const turns = turnsOf.get(socket);
  if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT') turns?.timeOut();
  else turns?.reject(rejectionOf(error));
}

function rejectionOf(error: NodeJS.ErrnoException): Rejection {
  switch (error.code) {
    case 'HPE_HEADER_OVERFLOW':
      return {
        code: 'headers-too-large',
        detail: `The request line and headers are larger than ${headerBytesMax} bytes.`,
      };
    case 'HPE_CHUNK_EXTENSIONS_OVERFLOW':
      return { code: 'payload-too-large', detail: 'The chunk extensions are too large.' };
    // If the target contains a space, the parser reads the text after it as the HTTP version.
    case 'HPE_INVALID_URL':
    case 'HPE_INVALID_CONSTANT':
      return {
        code: 'bad-request',
        detail: 'The URL must be percent-encoded: %20 for a space, %C3%A9 for an é.',
      };
    default:
      return { code: 'bad-request', detail: 'The request is not valid HTTP/1.1.' };
  }
}

// Node stores a connection's current response in this private property, and has no public API for it.
function currentResponse(socket: Socket): ServerResponse | undefined {
  return (socket as Socket & { _httpMessage?: ServerResponse | null })._httpMessage ?? undefined;
}
