import type { Server } from 'node:http';

import { closeListeners } from './second-listener.js';
import { endIdleConnections, markDraining } from './server-factory.js';

const idleSweepMs = 25;

/**
 * Shuts a server down gracefully. It stops accepting connections, closes idle connections, and waits
 * for in-flight requests, whose connections close after their responses. Connections that are still open after
 * `graceMs` are destroyed. Resolves to true if none had to be destroyed.
 */
export async function drainServer(server: Server, graceMs: number): Promise<boolean> {
  markDraining(server);
  if (!server.listening) return true;
  let isClean = true;
  const closed = closeListeners(server);
  endIdleConnections(server);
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
