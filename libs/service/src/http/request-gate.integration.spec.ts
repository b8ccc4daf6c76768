import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, describe, expect, it } from '@jest/globals';
import fastify from 'fastify';
import { createHardenedServer, type ServerLimits } from './server-factory.js';
import { Page } from '../pages/page.js';
import { staticFile } from '../pages/static-file.js';

const limits: ServerLimits = {
  headersTimeoutMs: 60_000,
  requestTimeoutMs: 60_000,
  keepAliveTimeoutMs: 60_000,
  sendTimeoutMs: 60_000,
  targetBytesMax: 4096,
  headersMax: 100,
};
const page = new Page(new Map([['index.html', staticFile(Buffer.from('<!doctype html>'), 'text/html')]]));
const application = fastify({ serverFactory: (handler) => createHardenedServer(handler, { kind: 'public', limits }) });
for (const path of ['/', '/docs']) application.get(path, (request, reply) => page.open(request, reply));
await application.listen({ host: '127.0.0.1', port: 0 });

afterAll(() => application.close());

describe('a page of a public server', () => {
  it.each([
    ['/', 200, undefined],
    ['http://shop/', 200, undefined],
    ['http://shop/?a=/', 200, undefined],
    ['http://shop/docs', 200, undefined],
    ['/docs/', 308, '../docs'],
    ['http://shop/docs/?a', 308, '../docs?a'],
  ])('responds to the request target %s with %i', async (path, status, location) => {
    const { port } = application.server.address() as AddressInfo;

    const [response] = (await once(get({ host: '127.0.0.1', port, path, agent: false }), 'response')) as [
      IncomingMessage,
    ];
    response.resume();

    expect([response.statusCode, response.headers.location]).toEqual([status, location]);
  });
});
