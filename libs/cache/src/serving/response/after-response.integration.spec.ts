import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';

import { expect, it } from '@jest/globals';

import { afterResponse } from './after-response.js';

it.each(['sent', 'aborted'])('calls early and late callbacks once when a response is %s', async (outcome) => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  try {
    client.write('GET / HTTP/1.1\r\nHost: shop\r\n\r\n');
    const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
    const { socket } = response.req;
    const before = socket.listeners('close');
    let calls = 0;
    for (let count = 0; count < 20; count += 1) afterResponse(response, () => (calls += 1));
    expect([calls, response.listenerCount('close'), socket.listenerCount('close')]).toEqual([0, 0, before.length + 1]);

    if (outcome === 'sent') response.end();
    else client.destroy();
    await once(response, 'close');
    await new Promise<void>((resolve) => afterResponse(response, resolve));

    expect(calls).toBe(20);
    expect(before).toEqual(expect.arrayContaining(socket.listeners('close')));
  } finally {
    client.destroy();
    server.close();
  }
});
