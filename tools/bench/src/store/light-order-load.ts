import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { LoadOptions } from '../harness/http-load.js';
import { randomProduct } from './bench-store.js';

type LightLoadOptions = Pick<LoadOptions, 'url' | 'connections' | 'seconds'> & {
  /** Returns the next raw request, for a load that mixes reads with the orders. */
  readonly nextRequest?: () => string;
};

/**
 * Places orders sequentially on each connection, each for a random toy and with its own key. It uses raw sockets,
 * because a normal HTTP client needs nearly three times the CPU time, which it would take from the service. Resolves to
 * the latencies of the orders acknowledged in time, in ms. Throws if any order is not placed.
 */
export async function lightOrderLoad({
  url,
  connections,
  seconds,
  nextRequest = orderRequest,
}: LightLoadOptions): Promise<readonly number[]> {
  const { hostname, port } = new URL(url);
  const sockets = await Promise.all(
    Array.from({ length: connections }, async () => {
      const socket = connect({ host: hostname, port: Number(port), noDelay: true });
      await once(socket, 'connect');
      return socket;
    }),
  );
  const latenciesMs: number[] = [];
  const endsAt = performance.now() + seconds * 1000;
  try {
    await Promise.all(sockets.map((socket) => orderOver(endsAt, socket, latenciesMs, nextRequest)));
  } finally {
    for (const socket of sockets) socket.destroy();
  }
  return latenciesMs;
}

function orderOver(endsAt: number, socket: Socket, latenciesMs: number[], nextRequest: () => string): Promise<void> {
  return new Promise((resolve, reject) => {
    let received = '';
    let sentAt = 0;
    let placedBefore = 0;
    const send = (): void => {
      sentAt = performance.now();
      placedBefore = latenciesMs.length;
      socket.write(nextRequest(), 'latin1');
    };
    socket.setEncoding('latin1');
    socket.on('data', (text: string) => {
      received += text;
      if (!isComplete(received)) return;
      if (!received.startsWith('HTTP/1.1 200 ')) {
        const others = `${latenciesMs.length - placedBefore} others were placed in the ${Math.round(performance.now() - sentAt)} ms meanwhile`;
        return reject(new Error(`An order was not placed; ${others}:\n${received}`));
      }
      received = '';
      const now = performance.now();
      if (now > endsAt) return resolve();
      latenciesMs.push(now - sentAt);
      send();
    });
    socket.on('error', reject);
    socket.on('close', () => reject(new Error('The service closed the connection.')));
    send();
  });
}

export function orderRequest(): string {
  const body = `{"name":"${randomProduct()}","quantity":1}`;
  return `POST /orders HTTP/1.1\r\nhost: shop\r\ncontent-type: application/json\r\nidempotency-key: ${randomUUID()}\r\ncontent-length: ${body.length}\r\n\r\n${body}`;
}

function isComplete(response: string): boolean {
  const headEnd = response.indexOf('\r\n\r\n');
  if (headEnd === -1) return false;
  const [, length] = /\r\ncontent-length: (\d+)/i.exec(response) ?? [];
  return response.length >= headEnd + 4 + Number(length);
}
