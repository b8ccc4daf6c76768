import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { NestInterceptor } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { ConnectionFailedError, type ProductList } from '@toystore/contracts';
import { SubmitOrder } from '@toystore/domain/frontend';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { map } from 'rxjs';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';
import { RebuildBudget } from './rebuild-budget.js';

let catalog: MemoryCatalog;
let application: NestFastifyApplication;

beforeEach(() => {
  catalog = new MemoryCatalog();
  for (let number = 0; number < 1500; number++) catalog.set(`toy ${number}`, { priceCents: 100, quantity: 5 });
});

afterEach(() => application.close());

const sell = (): unknown => catalog.set('toy 0', { priceCents: 100, quantity: 4 });
const firstToy = async (url = '/products'): Promise<unknown> =>
  (await application.inject(url)).json<ProductList>().data[0];

it('writes a long list in slices, so that the send timeout sees the progress of a slow reader', async () => {
  for (let number = 1500; number < 5000; number++) catalog.set(`toy ${number}`, { priceCents: 100, quantity: 5 });
  const sizes: number[] = [];
  const noteWrites = async (_request: FastifyRequest, { raw }: FastifyReply): Promise<void> => {
    const write = raw.write.bind(raw);
    raw.write = ((slice: Buffer) => (sizes.push(slice.length), write(slice))) as typeof raw.write;
  };
  application = await publicApp({
    catalog,
    configure: (app) =>
      void app
        .getHttpAdapter()
        .getInstance()
        .addHook('onRequest', noteWrites as never),
  });

  const response = await application.inject('/products');
  const head = await application.inject({ method: 'HEAD', url: '/products' });

  expect([Math.max(...sizes), response.json<ProductList>().data.length]).toEqual([64 * 1024, 5000]);
  for (const { headers } of [response, head])
    expect(Number(headers['content-length'])).toBe(response.rawPayload.length);
});

it.each([
  ['delays a client that keeps reading a long list while orders are in flight', true],
  ['does not delay a client that reads a long list after each of its orders', false],
])('%s', async (_case, isConcurrent) => {
  application = await publicApp({ catalog });
  const execute = jest.spyOn(application.get(SubmitOrder), 'execute');
  const outcome = { kind: 'placed', orderNumber: 0, replayed: false };
  // With a constant clock, the budget does not recover.
  const clock = jest.spyOn(performance, 'now').mockReturnValue(0);

  try {
    for (let count = 0; count < 14; count++) {
      let ordering: Promise<unknown> | undefined;
      const finish = await new Promise<() => void>((started) => {
        execute.mockImplementation(() => new Promise((resolve) => started(() => resolve({ outcome } as never))));
        ordering = application
          .inject({ method: 'POST', url: '/orders', payload: { name: 'toy 0', quantity: 1 } })
          .then((response) => response);
      });
      sell();
      if (isConcurrent) await firstToy();
      finish();
      await ordering;
      await firstToy();
    }

    expect(application.get(RebuildBudget).delayMs(undefined) > 0).toBe(isConcurrent);
  } finally {
    clock.mockRestore();
  }
});

describe.each(['/products', '/products?page=1'])('the readers of %s', (url) => {
  it.each(['identity', 'gzip', 'br', 'deflate'])(
    'share one buffer for each version in the encoding %s',
    async (encoding) => {
      const payloads = new Set<unknown>();
      // Small buffers share a pool, so they differ only in their offset. Only the first slice of a list counts.
      const memories = new Map<unknown, number>();
      const notePayload = async (_request: FastifyRequest, { raw }: FastifyReply): Promise<void> => {
        let isFirst = true;
        const note = ({ buffer, byteOffset }: Buffer): void => {
          memories.set(buffer, memories.get(buffer) ?? memories.size);
          if (isFirst) payloads.add(`${memories.get(buffer)} ${byteOffset}`);
          isFirst = false;
        };
        const [write, end] = [raw.write.bind(raw), raw.end.bind(raw)];
        raw.write = ((slice: Buffer) => (note(slice), write(slice))) as typeof raw.write;
        raw.end = ((payload?: Buffer) => (payload && note(payload), end(payload))) as typeof raw.end;
      };
      application = await publicApp({
        catalog,
        configure: (app) =>
          void app
            .getHttpAdapter()
            .getInstance()
            .addHook('onRequest', notePayload as never),
      });
      const read = () => application.inject({ url, headers: { 'accept-encoding': encoding } });

      await Promise.all(Array.from({ length: 20 }, read));
      const { headers } = await read();
      expect([catalog.sentListCount, payloads.size, headers['content-encoding'] ?? 'identity']).toEqual([
        1,
        1,
        encoding,
      ]);
      expect(memories.has(undefined)).toBe(false);
      sell();
      await Promise.all(Array.from({ length: 20 }, read));
      expect([catalog.sentListCount, payloads.size]).toEqual([2, 2]);
    },
  );

  it('receive 304 without a transfer of the list from the catalog', async () => {
    application = await publicApp({ catalog });
    const headers = { 'if-none-match': String((await application.inject(url)).headers.etag) };

    const { statusCode } = await application.inject({ url, headers });

    expect([statusCode, catalog.requestCount, catalog.sentListCount]).toEqual([304, 2, 1]);
  });

  it('receive 503 instead of the known list or 304 while the catalog is unreachable', async () => {
    application = await publicApp({ catalog });
    const headers = { 'if-none-match': String((await application.inject(url)).headers.etag) };
    const target = { method: 'GET', path: url, receiver: 'catalog' };
    catalog.failure = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });

    const responses = [await application.inject(url), await application.inject({ url, headers })];

    expect(responses.map(({ statusCode }) => statusCode)).toEqual([503, 503]);
  });

  it('do not rely on a confirmation that the catalog sent before their request', async () => {
    let arrived = (): void => undefined;
    const arrival = (): Promise<void> => new Promise((resolve) => (arrived = () => void setImmediate(resolve)));
    application = await publicApp({
      catalog,
      configure: (app) => app.useGlobalGuards({ canActivate: () => (arrived(), true) }),
    });
    await firstToy(url);
    let deliver = (): void => undefined;
    const confirmation = new Promise<{ kind: 'unchanged' }>(
      (resolve) => (deliver = () => resolve({ kind: 'unchanged' })),
    );
    const listProducts = jest.spyOn(catalog, 'listProducts').mockReturnValueOnce(confirmation);
    const early = firstToy(url);
    while (listProducts.mock.calls.length === 0) await new Promise(setImmediate);

    sell();
    const late = firstToy(url);
    await arrival();
    deliver();

    expect([await early, await late]).toMatchObject([{ quantity: 5 }, { quantity: 4 }]);
  });
});

describe('a list that other readers have received', () => {
  it('is denied by a guard', async () => {
    let isAllowed = true;
    application = await publicApp({
      catalog,
      configure: (app) => app.useGlobalGuards({ canActivate: () => isAllowed }),
    });
    await firstToy();
    isAllowed = false;

    expect((await application.inject('/products')).statusCode).toBe(403);
  });

  it.each<[string, (body: ProductList) => unknown, object]>([
    ['wraps it', (body) => ({ wrapped: body }), { wrapped: { data: { length: 1500 } } }],
    ['changes a toy', (body) => (Object.assign(body.data[0] ?? {}, { price: 0 }), body), { data: { 0: { price: 0 } } }],
    ['replaces its data', (body) => Object.assign(body, { data: [] }), { data: { length: 0 } }],
    ['adds a field', (body) => Object.assign(body, { shop: 'a' }), { shop: 'a', data: { length: 1500 } }],
  ])('is changed only for the request whose interceptor %s', async (_, change, expected) => {
    const interceptor: NestInterceptor = {
      intercept: (context, next) =>
        context.switchToHttp().getRequest<FastifyRequest>().headers['x-change']
          ? next.handle().pipe(map(change))
          : next.handle(),
    };
    application = await publicApp({ catalog, configure: (app) => app.useGlobalInterceptors(interceptor) });
    const before = await application.inject('/products');

    const changed = await application.inject({ url: '/products', headers: { 'x-change': 'yes' } });

    expect(
      JSON.parse(changed.body, (key, value) => (key === 'data' ? { 0: value[0], length: value.length } : value)),
    ).toMatchObject(expected);
    expect((await application.inject('/products')).body).toBe(before.body);
  });
});
