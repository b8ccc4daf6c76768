import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startStoreUnderTest, until, type StoreUnderTest } from './store-under-test.js';

interface Problem {
  type: string;
  title: string;
  status: number;
  detail: string;
  error: { code: number; message: string };
}

describe('the public API', () => {
  let sut: StoreUnderTest;
  let url: string;
  beforeAll(async () => {
    sut = await startStoreUnderTest();
    url = sut.store.url;
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  const order = (body: string, headers: Record<string, string> = {}): Promise<Response> =>
    fetch(`${url}/orders`, { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body });

  async function expectProblem(response: Response, status: number): Promise<Problem> {
    const text = await response.text();
    expect([response.status, text]).toEqual([status, text]);
    expect(response.headers.get('content-type')).toContain('application/problem+json');
    const problem = JSON.parse(text) as Problem;
    expect(problem).toMatchObject({ status, error: { code: status, message: problem.detail } });
    expect(problem.detail.length).toBeGreaterThan(10);
    return problem;
  }

  it('lists products in catalog order, with prices as decimals', async () => {
    const response = await fetch(`${url}/products`);

    const { data } = (await response.json()) as { data: { name: string; price: number; quantity: number }[] };
    expect(data.length).toBeGreaterThanOrEqual(10);
    expect(data.find(({ name }) => name === 'tux')).toEqual({ name: 'tux', price: 25.99, quantity: 100 });
  });

  it('serves a cached product with cache headers, and responds with 304 to its ETag', async () => {
    // Nothing is cached while the frontend has no lease, which a stall can cost it.
    const hit = await until('a second read is a hit', async () => {
      await fetch(`${url}/products/whale`);
      const second = await fetch(`${url}/products/whale`);
      return /; ?hit/.test(second.headers.get('cache-status') ?? '') && second;
    });
    const etag = hit.headers.get('etag') ?? '';

    const unchanged = await fetch(`${url}/products/whale`, { headers: { 'if-none-match': etag } });

    expect(await hit.json()).toEqual({ data: { name: 'whale', price: expect.any(Number), quantity: 100 } });
    expect(hit.headers.get('cache-control')).toBe('no-cache');
    expect(Number(hit.headers.get('age'))).toBeGreaterThanOrEqual(0);
    expect(etag).toMatch(/^".+"$/);
    expect([unchanged.status, await unchanged.text()]).toEqual([304, '']);
  }, 120_000);

  it('places an order and returns it by number', async () => {
    const placed = await order('{"name":"tux","quantity":3}');
    expect(placed.status).toBe(200);
    const { data } = (await placed.json()) as { data: { order_number: number } };

    const response = await fetch(`${url}/orders/${data.order_number}`);

    expect(await response.json()).toEqual({
      data: { number: data.order_number, name: 'tux', quantity: 3, cost: 77.97, time: expect.any(String) },
    });
    const shown = (await (await fetch(`${url}/products/tux`)).json()) as { data: { quantity: number } };
    expect(shown.data.quantity).toBe(97);
  }, 30_000);

  it("accepts an order with curl's default content type and a trailing slash in the URL", async () => {
    const placed = await fetch(`${url}/orders/`, {
      method: 'POST',
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body: '{"name":"dolphin","quantity":1}',
    });

    expect([placed.status, await placed.json()]).toEqual([
      200,
      { data: { order_number: expect.any(Number), cost: expect.any(Number), time: expect.any(String) } },
    ]);
  }, 30_000);

  it.each([
    ['/docs/', '/docs'],
    ['/docs/?a=b/c', '/docs?a=b/c'],
    ['/lab/', '/lab'],
  ])('redirects %s to the page at %s, also under the path prefix of a proxy', async (path, target) => {
    const { status, headers } = await fetch(`${url}${path}`, { redirect: 'manual' });
    const page = await fetch(`${url}${path}`);

    expect(status).toBe(308);
    expect(new URL(String(headers.get('location')), `${url}/shop${path}`).href).toBe(`${url}/shop${target}`);
    expect([page.url, page.headers.get('content-type')]).toEqual([`${url}${target}`, expect.stringContaining('html')]);
  });

  const badBodies: [string, string, number][] = [
    ['malformed JSON', '{"name":', 400],
    ['an unknown property', '{"name":"fox","quantity":1,"price":0}', 400],
    ['a duplicate property', '{"name":"fox","quantity":1,"quantity":2}', 400],
    ['__proto__', '{"name":"fox","quantity":1,"__proto__":{"x":1}}', 400],
    ['quantity 0', '{"name":"fox","quantity":0}', 400],
    ['a negative quantity', '{"name":"fox","quantity":-5}', 400],
    ['a fractional quantity', '{"name":"fox","quantity":1.5}', 400],
    ['a quantity that is a string', '{"name":"fox","quantity":"1"}', 400],
    ['no quantity', '{"name":"fox"}', 400],
    ['an illegal name', '{"name":" tux","quantity":1}', 400],
    ['an array', '[]', 400],
    ['a body over 16 KiB', JSON.stringify({ name: 'fox', quantity: 1, note: 'x'.repeat(20_000) }), 413],
    ['an unknown product', '{"name":"unicorn","quantity":1}', 404],
    ['a quantity above the stock', '{"name":"fox","quantity":101}', 400],
  ];
  it.each(badBodies)('rejects an order with %s and leaves the stock unchanged', async (_what, body, status) => {
    await expectProblem(await order(body), status);

    const shown = (await (await fetch(`${url}/products/fox`)).json()) as { data: { quantity: number } };
    expect(shown.data.quantity).toBe(100);
  });

  it.each([
    ['GET', '/products/unicorn', 404],
    ['GET', '/products/TUX', 404],
    ['GET', '/products/%00', 404],
    ['GET', '/products/..%2Forders', 404],
    ['GET', '/orders/999999', 404],
    ['GET', '/orders/-1', 404],
    ['GET', '/orders/01', 404],
    ['GET', '/nothing', 404],
    ['DELETE', '/cache/products/tux', 404],
    ['GET', '/leader/status', 404],
    ['PUT', '/orders', 405],
  ])(
    'returns a problem+json error for an unknown resource or an unsupported method: %s %s gets %i',
    async (method, path, status) => {
      await expectProblem(await fetch(`${url}${path}`, { method }), status);
    },
  );

  it('distinguishes insufficient stock from an invalid body by the problem type', async () => {
    const short = await expectProblem(await order('{"name":"fox","quantity":101}'), 400);
    const bad = await expectProblem(await order('{"name":"fox","quantity":0}'), 400);

    expect(short.type).toContain('insufficient-stock');
    expect(bad.type).not.toBe(short.type);
  });

  it('replays the response to a repeated Idempotency-Key, quoted or not, and rejects the key with a different body', async () => {
    const key = randomUUID();
    const headers = { 'idempotency-key': key };
    const first = (await (await order('{"name":"lego","quantity":1}', headers)).json()) as {
      data: { order_number: number };
    };

    const again = (await (await order('{"name":"lego","quantity":1}', headers)).json()) as typeof first;
    const quoted = await order('{"name":"lego","quantity":1}', { 'idempotency-key': `"${key}"` });
    const other = await order('{"name":"lego","quantity":2}', headers);

    expect(again).toEqual(first);
    expect([await quoted.json(), quoted.headers.get('idempotency-replayed')]).toEqual([first, 'true']);
    await expectProblem(other, 422);
    await expectProblem(await order('{"name":"lego","quantity":1}', { 'idempotency-key': 'ä'.repeat(3) }), 400).catch(
      (error: unknown) => {
        // fetch itself rejects header values outside Latin-1, in which case no request was sent.
        if (!(error instanceof TypeError)) throw error;
      },
    );
  }, 30_000);

  it('serves liveness, readiness, metrics and its own documentation', async () => {
    const statusOf = async (path: string): Promise<number> => (await fetch(`${url}${path}`)).status;

    expect(await statusOf('/health/live')).toBe(200);
    expect(await statusOf('/health/ready')).toBe(200);
    expect(await statusOf('/metrics')).toBe(200);
    expect(await statusOf('/docs')).toBe(200);
    expect(await statusOf('/')).toBe(200);
  });

  it('responds with 503 in bounded time while the catalog is down, and recovers by itself', async () => {
    await sut.store.kill('catalog');
    const startMs = performance.now();
    await expectProblem(await fetch(`${url}/products/elephant`), 503);
    // Even the first order after the catalog's crash gets 503 (certainly not placed), and not 504 (outcome unknown).
    await expectProblem(await order('{"name":"elephant","quantity":1}'), 503);
    expect(performance.now() - startMs).toBeLessThan(20_000);

    sut.store.start('catalog');

    await until('the product is shown again', async () => (await fetch(`${url}/products/elephant`)).status === 200);
    await until('orders are taken again', async () => (await order('{"name":"elephant","quantity":1}')).status === 200);
  }, 180_000);

  it('responds to an order with 503 or 504 while two of three order replicas are down, and recovers by itself', async () => {
    const replicas = ['order-1', 'order-2', 'order-3'];
    await Promise.all(replicas.slice(0, 2).map((name) => sut.store.kill(name)));

    const rejected = await order('{"name":"elephant","quantity":1}');

    await expectProblem(rejected.clone() as Response, rejected.status === 504 ? 504 : 503);
    for (const name of replicas.slice(0, 2)) sut.store.start(name);
    await until('orders are taken again', async () => (await order('{"name":"elephant","quantity":1}')).status === 200);
    expect((await sut.store.verify()).violations).toEqual([]);
  }, 240_000);
});
