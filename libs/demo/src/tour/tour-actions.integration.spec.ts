import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import { lengthenDeadlines } from '@toystore/harness';
import { unfinished } from './tour-actions.js';
import type { TouredStore } from './toured-store.js';

// A stall must not make the request for the toys time out, because the error would then omit the sold-out toys.
lengthenDeadlines(UndiciTransport);

// prettier-ignore
it.each([
  ['a dead replica', { services: [{ name: 'order-1', state: 'dead' }, { name: 'order-2', state: 'running' }] }, 9, 'order-1 is dead.'],
  ['a paused catalog', { services: [{ name: 'catalog', state: 'paused' }] }, 9, 'catalog is paused.'],
  ['a partition', { cuts: [{ a: 'order-1', b: 'order-2' }] }, 9, 'order-1 is partitioned from order-2.'],
  ['sold-out toys', {}, 0, 'Every toy is sold out. If restocking is off, restart the store with restocking on.'],
])('a tour step that cannot finish names %s, and no other cause', async (_cause, faults, quantity, cause) => {
  const data = [{ name: 'tux', price: 1, quantity }];
  const server = createServer((_request, response) => {
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ data }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const error = await unfinished({ url, services: [], cuts: [], ...faults } as unknown as TouredStore, 'Timed out.');
  server.close();

  expect(error.message).toBe(`Timed out. ${cause}`);
});
