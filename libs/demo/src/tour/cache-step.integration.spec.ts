import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import type { TourResult } from '@toystore/contracts';
import { causeCacheMiss } from './cache-step.js';
import type { TouredStore } from './toured-store.js';

/** What a frontend's cache holds: the version of a hit, nothing, or the frontend does not respond. */
type Held = `${number}.${number}` | 'nothing' | 'silent';

/** Runs the step on two frontends that hold version 2.9 until the first order. Every order has version 2;12. */
async function runStep(afterOrder: readonly (readonly Held[])[]): Promise<TourResult> {
  let orders = 0;
  const toy = { name: 'tux', price: 1, quantity: 9 };
  const server = createServer(({ method, url }, response) => {
    const data = method === 'POST' ? { order_number: orders++ } : url?.includes('/tux') ? toy : [toy];
    response.writeHead(200, { 'content-type': 'application/json', 'min-catalog-seq': '2;12' });
    response.end(JSON.stringify({ data }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const explain = () => {
    const frontends = (afterOrder[orders - 1] ?? ['2.9', '2.9']).map((held, offset) => ({
      name: `frontend-${offset + 1}`,
      kind: held === 'silent' ? 'silent' : 'explained',
      ...(held === 'nothing' ? { wouldServe: 'load', version: null } : { wouldServe: 'hit', version: held }),
    }));
    return Promise.resolve({ frontends });
  };
  const traffic = { stop: () => Promise.resolve() };
  const store = { url, urls: [url, url], hasCache: true, services: [], cuts: [], traffic, explain };
  return causeCacheMiss(store as unknown as TouredStore).finally(() => server.close());
}

describe("the guided tour's step that sells a cached toy", () => {
  // prettier-ignore
  it.each<[string, Held[][], string]>([
    ['no cache has the toy', [['nothing', 'nothing']], 'the next request would be a miss'],
    ['a reader has loaded the version of the sale', [['2.12', 'nothing']], 'version 2.12 has replaced 2.9'],
    ['a reader has loaded it after further sales or a restock', [['nothing', '2.100']], 'version 2.100 has replaced 2.9'],
    ['a reader has loaded it from a new catalog leader', [['3.1', '3.1']], 'version 3.1 has replaced 2.9'],
    ['a second sale clears up a version between the two', [['2.10', 'nothing'], ['nothing', 'nothing']], 'Order 1 sold one'],
  ])('passes if %s', async (_case, held, found) => {
    expect(await runStep(held)).toEqual({ ok: true, found: expect.stringContaining(found) });
  });

  // prettier-ignore
  it.each<[string, Held[][], string]>([
    ['the first frontend keeps its entry', [['2.9', 'nothing']], 'frontend-1 would still serve version 2.9'],
    ['only the second frontend keeps its entry', [['2.12', '2.9']], 'frontend-2 would still serve version 2.9'],
    ['an entry that was loaded just before the sale survives the next one too', [['2.10', 'nothing'], ['2.10', 'nothing']], 'frontend-1 would still serve version 2.10'],
  ])('reports a violation if %s', async (_case, held, found) => {
    expect(await runStep(held)).toEqual({ ok: false, found: expect.stringContaining(found) });
  });

  it('cannot finish if a frontend does not respond after the sale', async () => {
    await expect(runStep([['nothing', 'silent']])).rejects.toMatchObject({ code: 'not-ready' });
  });
});
