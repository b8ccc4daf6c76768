import { once } from 'node:events';
import type { Server as HttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';

import { acceptBacklog } from './request-queue.js';

const secondListeners = new WeakMap<HttpServer, Server>();

/** Makes a listening server also accept connections to its port at the IP address `host`. */
export async function listenAlsoOn(server: HttpServer, host: string): Promise<void> {
  const listener = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => server.emit('connection', socket));
  secondListeners.set(server, listener);
  const { port } = server.address() as AddressInfo;
  await once(listener.listen({ host, port, backlog: acceptBacklog }), 'listening');
}

/** Stops accepting connections at all of a server's addresses, and resolves when the open ones have ended. */
export async function closeListeners(server: HttpServer): Promise<void> {
  const listeners = [server, secondListeners.get(server) ?? []].flat();
  await Promise.all(listeners.map((listener) => new Promise((resolve) => listener.close(resolve))));
}
