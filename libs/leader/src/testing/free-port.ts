import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers';

const host = '127.0.0.1';
/**
 * Below the ports that Linux (from 32768), macOS and Windows (from 49152) give to `listen(0)` and outgoing connections.
 * Narrow, so that whoever needs a row of ports finds one above it.
 */
const range = { lowest: 12_000, highest: 20_000 } as const;
const attemptsMax = 200;
const reservationMs = 600_000;

/**
 * A TCP port of 127.0.0.1 for a server whose address must be known before it listens, or that stops and starts again.
 *
 * The system does not hand this port out by itself, as it does one that `listen(0)` found and gave back. No other call gets
 * it either, in any process, for ten minutes or until the caller's process ends.
 */
export function freePort(): Promise<number> {
  return firstFreePort(Array.from({ length: attemptsMax }, () => randomInt(range.lowest, range.highest)));
}

export async function firstFreePort(candidates: readonly number[]): Promise<number> {
  let cause: unknown;
  for (const port of candidates) {
    try {
      // In this order: a probe of somebody else's port could be in the way of that server's start.
      await reserve(port);
      await probe(port);
      return port;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`None of ${candidates.length} ports tried on ${host} is free. The last one: ${cause}`, { cause });
}

/** The UDP port of the same number is the lock: it leaves the TCP port free, and ends with its process. */
function reserve(port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const lock = createSocket('udp4');
    lock.once('error', (error) => lock.close(() => reject(error)));
    lock.bind({ port, address: host, exclusive: true }, () => {
      lock.unref();
      setTimeout(() => lock.close(), reservationMs).unref();
      resolve();
    });
  });
}

function probe(port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy()).once('error', reject);
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve()));
  });
}
