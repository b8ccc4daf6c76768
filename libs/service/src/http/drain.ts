import type { Server, ServerResponse } from 'node:http';

import { closeListeners } from './second-listener.js';
import { endIdleConnections, markDraining } from './server-factory.js';

const streams = new WeakMap<Server, Set<ServerResponse>>();

/**
 * Registers a long-lived response, such as an event stream, to be ended when its server shuts down. Otherwise the
 * response would delay the shutdown until the grace period expires.
 */
export function endOnShutdown(response: ServerResponse): void {
  const { server } = (response.socket ?? {}) as { server?: Server };
  if (server === undefined) return;
  const open = streams.get(server) ?? new Set();
  streams.set(server, open);
  open.add(response);
  response.once('close', () => open.delete(response));
}

const idleSweepMs = 25;

/**
 * Shuts a server down gracefully. It stops accepting connections, closes idle connections and event streams, and waits
 * for in-flight requests, whose connections close after their responses. Connections that are still open after
 * `graceMs` are destroyed. Resolves to true if none had to be destroyed.
 */
export async function drainServer(server: Server, graceMs: number): Promise<boolean> {
  markDraining(server);
  if (!server.listening) return true;
  let isClean = true;
  const closed = closeListeners(server);
  endIdleConnections(server);
  for (const response of streams.get(server) ?? []) response.end();
  const sweep = setInterval(() => endIdleConnections(server), idleSweepMs);
  const graceTimer = setTimeout(() => {
    isClean = false;
    server.closeAllConnections();
  }, graceMs);
  await closed;
  clearInterval(sweep);
  clearTimeout(graceTimer);
  return isClean;
}
