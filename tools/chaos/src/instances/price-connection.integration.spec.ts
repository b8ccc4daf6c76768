import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { PriceConnection } from './price-connection.js';

it.each([
  ['a flat object', '{"status":504}'],
  ['a nested object', '{"status":504,"error":{"code":504}}'],
  ['text with a blank line', 'Délai\r\n\r\ndépassé }}'],
  ['larger than one read', `{"error":{"message":"${'x'.repeat(200_000)}"}}`],
  ['empty', ''],
])('matches pipelined responses to their requests after an error whose body is %s', async (_, body) => {
  const server = createServer(({ url = '' }, response) => {
    response.statusCode = url === '/error' ? 504 : 200;
    if (url === '/2') response.setHeader('cache-status', 'prices; hit');
    response.end(url === '/error' ? body : `{"price":${url.slice(1)}}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connection = new PriceConnection((server.address() as AddressInfo).port);
  try {
    const responses = await Promise.all(['/1', '/error', '/2', '/30'].map((path) => connection.request('GET', path)));

    expect(responses).toEqual([
      { price: 1, isHit: false },
      undefined,
      { price: 2, isHit: true },
      { price: 30, isHit: false },
    ]);
  } finally {
    connection.close();
    server.close();
  }
});
