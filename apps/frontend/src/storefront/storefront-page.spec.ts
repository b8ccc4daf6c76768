import { describe, expect, it } from '@jest/globals';
import fastify, { type LightMyRequestResponse } from 'fastify';
import { readStorefront } from './storefront-page.js';

async function open({ isObserved = true, storeTag = 'c0ffee', headers = {} }): Promise<LightMyRequestResponse> {
  const server = fastify();
  const page = await readStorefront({ isObserved, storeTag });
  server.get('/', (request, reply) => page.open(request, reply));
  return server.inject({ url: '/', headers }).finally(() => server.close());
}

describe('the storefront', () => {
  it('links to the /lab dashboard only if the dashboard is enabled', async () => {
    expect((await open({ isObserved: true })).body).toContain('href="lab"');
    expect((await open({ isObserved: false })).body).not.toContain('href="lab"');
  });

  it('responds with a new page instead of 304 Not Modified when the store’s tag has changed', async () => {
    const cached = await open({ storeTag: 'c0ffee' });

    const response = await open({ storeTag: 'decade', headers: { 'if-none-match': cached.headers.etag } });

    expect(cached.headers['cache-control']).toBe('no-cache');
    expect(response.statusCode).toBe(200);
    expect(response.body).toContain('data-store-tag="decade"');
  });
});
