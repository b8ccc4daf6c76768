import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers';

const host = '127.0.0.1';
const attemptsMax = 200;
const reservationMs = 600_000;

/**
 * Reserves a port outside the ephemeral range. Like `freePort` of `@quorumkit/leader/testing`, which this project
 * cannot import, it binds the UDP port with the same number as a lock, so the two never return the same port.
 */
export async function freePort(): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(12_000, 20_000);
    const lock = createSocket('udp4').unref();
    try {
      await once(lock.bind({ port, address: host, exclusive: true }), 'listening');
      const probe = createServer((socket) => socket.destroy());
      await once(probe.listen({ port, host, exclusive: true }), 'listening');
      await once(probe.close(), 'close');
      setTimeout(() => lock.close(), reservationMs).unref();
      return port;
    } catch (cause) {
      lock.close();
      if (attempt === attemptsMax) throw new Error(`None of ${attemptsMax} ports tried on ${host} is free.`, { cause });
    }
  }
}
