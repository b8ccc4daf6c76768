import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { Server as TlsServer } from 'node:tls';
import { secretHeader, withSecret } from '../signing/secret-header.js';

const upgradeHeaders = new Set(['upgrade', 'http2-settings']);

/**
 * Hands an upgrade request for an unsupported protocol back to the server as an ordinary request. If a server has no
 * `upgrade` listener, Node.js serves such a request normally. Clients rely on that, because some of them offer HTTP/2
 * with every request. Adding a listener disables this behaviour, so this function makes the server parse the request
 * again without its upgrade headers.
 */
export function passOnAsRequest(server: Server, request: IncomingMessage, socket: Duplex, early: Buffer): void {
  const { method, url, httpVersion, rawHeaders } = request;
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at] as string;
    const value = rawHeaders[at + 1] as string;
    if (name.toLowerCase() === 'connection') lines.push(`${name}: ${withoutUpgrade(value)}`);
    else if (!upgradeHeaders.has(name.toLowerCase())) lines.push(`${name}: ${value}`);
  }
  const secret = withSecret({}, request)[secretHeader];
  if (secret !== undefined) lines.push(`${secretHeader}: ${String(secret)}`);
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), early]));
  handOverConnection(server, socket);
}

/** Passes an open socket to the HTTP server. HTTPS needs `secureConnection`, or it would repeat the handshake. */
export function handOverConnection(server: Server, socket: Duplex): void {
  server.emit(server instanceof TlsServer ? 'secureConnection' : 'connection', socket);
}

function withoutUpgrade(connection: string): string {
  const options = connection.split(',').map((option) => option.trim());
  return options.filter((option) => !upgradeHeaders.has(option.toLowerCase())).join(', ') || 'keep-alive';
}
