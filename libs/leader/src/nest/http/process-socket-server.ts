import { type Server as HttpServer, createServer as createHttpServer } from 'node:http';
import { type Server, type Socket, createServer } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { isOneOf } from '../../wire/signing/derived-macs.js';
import { offerStream } from '../../wire/stream/stream-host.js';
import { colocatedHeader, processSocketOf, socketProofHeader, socketProofs } from './process-socket.js';

const headBytesMax = 256 * 1024;
const headTimeoutMs = 5000;
const headEnd = '\r\n\r\n';
const proofLine = new RegExp(`\r\n${socketProofHeader}: ([0-9a-f]{64})(?=\r\n)`, 'i');

/**
 * The response to a request that is not authenticated with the group's shared secret. The status is 503 instead of 401,
 * because the credentials of the client whose request was forwarded are not at fault.
 */
const rejection = JSON.stringify({
  type: 'about:blank',
  title: 'Service Unavailable',
  status: 503,
  detail:
    "The leader's local socket requires the group's secret, and the request did not prove it. Nothing was done. " +
    'Give all processes the same secret and the same release, then retry.',
  code: 'NO_LEADER',
  definite: true,
});

/**
 * Additionally serves the application, without TLS, on a socket for other processes on the same host. Any of them can
 * connect, so the first request of a connection must be authenticated with the group's shared secret.
 *
 * Members whose `auth` derives no key cannot do that. Their requests are served only if the application listens on a
 * TCP port without TLS, which any local process could call anyway.
 *
 * @returns The server, or undefined if it would be unable to accept any request.
 */
export function serveProcessSocket(
  application: HttpServer,
  { bootId, auth }: { readonly bootId: string; readonly auth: CallAuthenticator | 'none' },
): Server | undefined {
  const proofs = socketProofs(auth, bootId);
  const isPortOpen = !(application instanceof TlsServer) && typeof application.address() !== 'string';
  if (proofs.length === 0 && !isPortOpen) return undefined;
  const isAdmitted = (head: string): boolean => {
    const given = proofLine.exec(head)?.[1];
    if (given === undefined) return isPortOpen && head.includes(`\r\n${colocatedHeader}: ${bootId}\r\n`);
    return isOneOf(given, proofs);
  };
  const streamsOnly = streamsOnlyServer(application);
  const server = createServer((socket) => {
    // A local socket has no address, and applications that trust proxies by their address need one.
    Object.defineProperty(socket, 'remoteAddress', { value: '127.0.0.1' });
    readHead(socket, (head, rest) => {
      socket.unshift(Buffer.concat([Buffer.from(head.replace(proofLine, ''), 'latin1'), rest]));
      handOverConnection(isAdmitted(head) ? application : streamsOnly, socket);
      socket.resume();
    });
  });
  // Without `exclusive`, the workers of a cluster would share the listening socket.
  return server.listen({ path: processSocketOf(bootId), exclusive: true });
}

/** Passes an open socket to the HTTP server. HTTPS needs `secureConnection`, or it would repeat the handshake. */
function handOverConnection(server: HttpServer, socket: Socket): void {
  server.emit(server instanceof TlsServer ? 'secureConnection' : 'connection', socket);
}

/** Creates a server that accepts only upgrades to member streams, whose own handshake authenticates the caller. */
function streamsOnlyServer(application: HttpServer): HttpServer {
  return createHttpServer((_request, response) => {
    response.writeHead(503, { 'content-type': 'application/json', connection: 'close' }).end(rejection);
  }).on('upgrade', (request, socket, early) => {
    if (!offerStream(application, request, socket, early)) socket.destroy();
  });
}

/**
 * Reads the head of the first request, pauses the socket, and calls `received`. Closes the connection if the head is
 * too long or arrives too late.
 */
function readHead(socket: Socket, received: (head: string, rest: Buffer) => void): void {
  const close = (): void => void socket.destroy();
  const timer = setTimeout(close, headTimeoutMs);
  let bytes = Buffer.alloc(0);
  const collect = (chunk: Buffer): void => {
    bytes = Buffer.concat([bytes, chunk]);
    const end = bytes.indexOf(headEnd);
    if (end < 0) return bytes.length > headBytesMax ? close() : undefined;
    clearTimeout(timer);
    socket.off('data', collect).pause();
    received(bytes.toString('latin1', 0, end + headEnd.length), bytes.subarray(end + headEnd.length));
  };
  socket.on('data', collect).on('error', close);
  socket.once('close', () => clearTimeout(timer));
}
