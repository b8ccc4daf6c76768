import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { problemTypeUri } from '@toystore/contracts';
import { Shopping } from './shopping.js';

it('the simulated shoppers order another toy when the chosen toy has been removed from the catalog', async () => {
  // The fake server treats the first toy that is ordered as removed. The first order for the other toy stops the
  // shoppers.
  let removed: string | undefined;
  const server = createServer(async (request, response) => {
    const send = (status: number, body: object): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (request.method === 'GET')
      return send(200, { data: ['tux', 'fox'].map((name) => ({ name, price: 1, quantity: 9 })) });
    const { name } = (await json(request)) as { name: string };
    removed ??= name;
    if (name === removed) return send(404, { type: problemTypeUri('unknown-product'), detail: 'Removed.' });
    shopping.close();
    send(200, { data: { order_number: 0 } });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const shopping: Shopping = new Shopping([url], { perSecond: 20, orderShare: 1, seconds: 30 });
  await shopping.finished;
  server.close();

  expect(shopping.acknowledged.length).toBeGreaterThan(0);
  expect(shopping.record.view(performance.now()).totals.unplaced).toBe(0);
}, 60_000);

it.each([
  ['orders', 'POST', 'GET'],
  ['reads', 'GET', 'POST'],
])(
  'the simulated shoppers send their other requests while all the %s that they may send are waiting',
  async (_kind, held, served) => {
    const waitingMax = 128;
    const counts = { waiting: 0, servedMeanwhile: 0 };
    const toy = { name: 'tux', price: 1, quantity: 9 };
    const server = createServer((request, response) => {
      const send = (data: object): void =>
        void response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ data }));
      if (request.url?.split('?')[0] === '/products') return send([toy]);
      if (request.method === held) return void (counts.waiting += 1);
      send(served === 'GET' ? toy : { order_number: 0 });
      if (counts.waiting === waitingMax && (counts.servedMeanwhile += 1) === 20) shopping.abandon();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

    // The run ends before the first waiting request times out.
    const shopping: Shopping = new Shopping([url], { perSecond: 200, orderShare: 0.5, seconds: 10 });
    await shopping.finished;
    server.close().closeAllConnections();

    expect(counts.waiting).toBe(waitingMax);
    expect(counts.servedMeanwhile).toBeGreaterThanOrEqual(20);
  },
  60_000,
);
