import { describe, expect, it } from '@jest/globals';
import { describeHttpTransport, LoopbackPeer } from '@toystore/contracts/testing';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { runFleet } from '../fleet/run-fleet.js';
import { ShopperTransport } from './shopper-transport.js';

describeHttpTransport(
  'ShopperTransport',
  async (script, { answerBytesMax }) => {
    const peer = new LoopbackPeer(script);
    const transport = new ShopperTransport(await peer.start(), answerBytesMax);
    return {
      transport,
      stopPeer: () => peer.stop(),
      startPeer: async () => void (await peer.start()),
      connections: () => peer.connections,
      dispose: async () => void (await Promise.all([transport.close(), peer.stop()])),
    };
  },
  // Shoppers use only public routes, so their transport has no signer.
  { describe, it: (title, body) => (title.startsWith('signs ') ? undefined : it(title, body)) },
);

describe('the client against a hand-written HTTP server', () => {
  it('capitalizes every header name, and copes with one read per connection', async () => {
    const names = new Set<string>();
    let order = '{"quantity":100}';
    const server = createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.once('data', (data) => {
        const [head = '', body = ''] = String(data).split('\r\n\r\n');
        for (const name of head.match(/^[\w-]+(?=:)/gm) ?? []) names.add(name);
        order = body || order;
        const response = head.startsWith('POST') ? '{"order_number":0}' : order;
        socket.end(`HTTP/1.1 200 OK\r\nContent-Length: ${response.length}\r\n\r\n${response}`);
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

    const report = await runFleet({ url, toys: ['Tux'], clients: 1, requests: 1, probs: [1], seed: 1 }).finally(() =>
      server.close(),
    );

    expect([...names].sort().join(' ')).toBe('Connection Content-Length Content-Type Host Idempotency-Key Session-Id');
    expect(report.runs).toMatchObject([{ orders: { placed: 1 }, mismatches: [], retries: 0 }]);
  });
});
