import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { problemTypeUri, publicRoutes } from '@toystore/contracts';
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

/** A frontend that can be killed, paused and brought back. It counts the reads and the orders that it serves. */
async function startFrontend() {
  const toy = { name: 'tux', price: 1, quantity: 9 };
  const served = { GET: 0, POST: 0 };
  const frontend = { state: 'running' as 'running' | 'killed' | 'paused', served, waiting: 0 };
  const server = createServer(async ({ method, url, socket }, response) => {
    if (frontend.state === 'killed') socket.destroy();
    const isShopper = Number(url !== publicRoutes.live);
    frontend.waiting += isShopper;
    while (frontend.state === 'paused' && !socket.destroyed) await sleep(10);
    frontend.waiting -= isShopper;
    if (socket.destroyed) return;
    if (method === 'POST' || url === '/products/tux') served[method as 'GET' | 'POST'] += 1;
    const data = method === 'POST' ? { order_number: 0 } : url === '/products/tux' ? toy : [toy];
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ data }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return Object.assign(frontend, { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

it.each([
  ['first', 'killed'],
  ['second', 'killed'],
  ['first', 'paused'],
  ['second', 'paused'],
] as const)(
  'the simulated shoppers move all reads and orders away from the %s frontend while it is %s, and back afterwards',
  async (which, state) => {
    const [first, second] = [await startFrontend(), await startFrontend()];
    const [victim, other] = which === 'first' ? [first, second] : [second, first];
    const shopping = new Shopping([first.url, second.url], { perSecond: 40, orderShare: 0.5, seconds: 50 });
    const untilServedBy = async ({ served }: typeof first): Promise<void> => {
      Object.assign(served, { GET: 0, POST: 0 });
      while (shopping.isOpen && Math.min(served.GET, served.POST) < 10) await sleep(10);
    };

    await untilServedBy(victim);
    victim.state = state;
    await untilServedBy(other);
    // The requests that were waiting at the victim must move as well.
    while (shopping.isOpen && victim.waiting > 0) await sleep(10);
    victim.state = 'running';
    await untilServedBy(victim);
    const hasServedAll = shopping.isOpen;
    shopping.close();
    await shopping.finished;
    for (const { server } of [first, second]) server.close().closeAllConnections();

    const { orders, reads, unplaced } = shopping.record.view(performance.now()).totals;
    expect({ hasServedAll, unplaced }).toEqual({ hasServedAll: true, unplaced: 0 });
    // Reads and orders alternate, so their numbers differ by more only if requests were dropped.
    expect(Math.abs(reads - orders)).toBeLessThanOrEqual(2);
  },
  90_000,
);

it('the simulated shoppers count an outage that lasts from their start until they stop', async () => {
  const frontend = await startFrontend();
  frontend.state = 'paused';

  const shopping = new Shopping([frontend.url], { perSecond: 40, orderShare: 0.5, seconds: 1 });
  await shopping.finished;
  frontend.server.close().closeAllConnections();

  expect(shopping.record.view(performance.now()).totals.longestSilenceMs).toBe(1_000);
}, 60_000);
