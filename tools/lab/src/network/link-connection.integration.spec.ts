import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { until } from '@toystore/harness';
import { earlyBytesMax, LinkConnection } from './link-connection.js';
import type { LinkCondition } from './link-table.js';

const host = '127.0.0.1';
const healthy: LinkCondition = { refused: false, forwardHeld: false, backHeld: false };
const partitioned: LinkCondition = { refused: false, forwardHeld: true, backHeld: true };
/** The maximum size of one socket read, and so the most by which a connection can exceed its buffer limit. */
const readBytesMax = 64 * 1024;
const flood = Buffer.alloc(32 * 1024 * 1024, 'x');

/** `lab` is the proxy's listener, which accepts the clients' connections. `target` is their destination. */
let lab: Server;
let target: Server;
let received: number;
const sockets: Socket[] = [];

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

beforeEach(async () => {
  received = 0;
  lab = createServer({ allowHalfOpen: true });
  target = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => undefined).on('data', (bytes) => (received += bytes.length));
  });
  await Promise.all([lab, target].map((server) => once(server.listen({ port: 0, host }), 'listening')));
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await Promise.all([lab, target].map((server) => new Promise((resolve) => server.close(resolve))));
});

async function openThrough(
  condition: LinkCondition,
  dial = (): Socket => connect({ port: portOf(target), host, allowHalfOpen: true }),
): Promise<{ sender: Socket; client: Socket; connection: LinkConnection }> {
  const sender = connect({ port: portOf(lab), host });
  sender.on('error', () => undefined);
  const [client] = (await once(lab, 'connection')) as [Socket];
  sockets.push(sender, client);
  return { sender, client, connection: new LinkConnection(client, { condition, dial, onClosed: () => undefined }) };
}

/** Waits for enough turns of the event loop to complete all pending reads. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 200; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}

describe('a connection through the fault-injecting TCP proxy during a partition', () => {
  it('buffers a bounded number of bytes if it was opened during the partition, and delivers all data after healing', async () => {
    const { sender, client, connection } = await openThrough(partitioned);

    sender.write(flood);
    await until('the buffer is full', () => client.bytesRead >= earlyBytesMax);
    await turns();
    expect(client.bytesRead).toBeLessThanOrEqual(earlyBytesMax + 2 * readBytesMax);

    connection.apply(healthy);
    await until('all bytes have arrived', () => received === flood.length);
  });

  it('buffers a bounded number of bytes if it was already open, and delivers all data after healing', async () => {
    const { sender, client, connection } = await openThrough(healthy);
    sender.write('first');
    await until('the first bytes have arrived', () => received === 5);

    connection.apply(partitioned);
    sender.write(flood);
    await until('the buffer is full', () => client.bytesRead >= client.readableHighWaterMark);
    await turns();
    expect(client.bytesRead).toBeLessThanOrEqual(client.readableHighWaterMark + 2 * readBytesMax);
    expect(received).toBe(5);

    connection.apply(healthy);
    await until('all bytes have arrived', () => received === 5 + flood.length);
  });
});

describe('a connection through the fault-injecting TCP proxy that is reset', () => {
  it("also aborts the proxy's pending connection attempt to the target", async () => {
    const attempt = connect({ host: 'nowhere.invalid', port: 1, lookup: () => undefined });
    sockets.push(attempt);
    const { client, connection } = await openThrough(healthy, () => attempt);
    expect(attempt.connecting).toBe(true);

    connection.reset();

    expect([client.destroyed, attempt.destroyed]).toEqual([true, true]);
  });

  it.each([
    ['client', 'the lab'],
    ['target', 'the lab'],
    ['client', 'an error at the other end'],
    ['target', 'an error at the other end'],
  ])("closes the %s's socket if %s resets it during its shutdown", async (side, cause) => {
    const dialed = connect({ port: portOf(target), host, allowHalfOpen: true });
    sockets.push(dialed);
    await once(dialed, 'connect');
    const { client, connection } = await openThrough(healthy, () => dialed);
    const [ending, other] = side === 'client' ? [client, dialed] : [dialed, client];
    // This rejects if the socket reports an error first.
    const closed = once(ending, 'close');

    ending.end();
    // The shutdown has started by the next tick, and needs a turn of the event loop to complete.
    process.nextTick(() => (cause === 'the lab' ? connection.reset() : other.destroy(new Error('read ECONNRESET'))));

    await expect(closed).resolves.toEqual([false]);
  });
});
