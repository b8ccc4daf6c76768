import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { explainPath, productPath, publicRoutes } from '@toystore/contracts';
import { probeProduct, fetchCluster, fetchExplanation, fetchToyNames } from './lab-api.js';

const requests: { path: string; cache: string | undefined }[] = [];
const originalFetch = globalThis.fetch;
afterEach(() => {
  globalThis.fetch = originalFetch;
  requests.length = 0;
});

function respondWith(status: number, body: unknown, headers: Record<string, string> = {}): void {
  globalThis.fetch = jest.fn<typeof fetch>(async (path, init) => {
    requests.push({ path: String(path), cache: (init as { cache?: string } | undefined)?.cache });
    return new Response(JSON.stringify(body), { status, headers });
  });
}

describe("the demo page's HTTP requests to the frontend service", () => {
  it('use the routes of the shared API contract and bypass the browser cache', async () => {
    respondWith(200, { data: [] });

    await fetchCluster();
    await fetchExplanation('toy car');
    await fetchToyNames();
    await probeProduct('toy car');

    expect(requests).toEqual(
      [publicRoutes.cluster, explainPath('toy car'), publicRoutes.products, productPath('toy car')].map((path) => ({
        path: path.slice(1),
        cache: 'no-store',
      })),
    );
  });

  it('return the status and cache outcome of a product request', async () => {
    respondWith(200, { data: { name: 'tux', price: 1, quantity: 7 } }, { 'cache-status': 'frontend; hit; ttl=9' });
    expect(await probeProduct('tux')).toEqual({ status: 200, cacheStatus: 'frontend; hit; ttl=9', quantity: 7 });

    respondWith(503, { title: 'Unavailable' });
    expect(await probeProduct('tux')).toEqual({ status: 503, cacheStatus: 'not from the cache', quantity: undefined });
  });

  it('return undefined when the frontend is down or sends an unexpected response', async () => {
    respondWith(503, {});
    expect(await fetchCluster()).toBeUndefined();

    globalThis.fetch = jest.fn<typeof fetch>(() => Promise.reject(new TypeError('failed to fetch')));
    expect(await fetchCluster()).toBeUndefined();
    expect(await probeProduct('tux')).toBeUndefined();
  });
});
