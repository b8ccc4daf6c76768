import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { CoherentCache } from '@quorumkit/cache';
import { holdLease } from '@quorumkit/cache/testing';
import { injectSigned } from '@toystore/cluster/testing';
import { productPath, UnexpectedAnswerError } from '@toystore/contracts';
import { ScriptedOrderGroup } from '@toystore/domain/testing';
import { ServiceAdapter } from '@toystore/service';
import { PRODUCT_CACHE } from '../cache/product-cache.module.js';
import { InternalModule } from '../internal/internal.module.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';

const catalog = new MemoryCatalog().set('tux', { priceCents: 2599, quantity: 100 });
const group = new ScriptedOrderGroup();
let application: NestFastifyApplication;
let internal: NestFastifyApplication;

beforeAll(async () => {
  application = await publicApp({ catalog, group });
  const cache = application.get<CoherentCache>(PRODUCT_CACHE);
  holdLease(cache, { epoch: catalog.epoch });
  internal = await NestFactory.create(InternalModule.alongside(application), new ServiceAdapter('internal'), {
    logger: false,
    abortOnError: false,
  });
  await internal.init();
});

afterAll(async () => {
  await application?.close();
  await internal?.close();
});

describe('a toy whose name has special characters', () => {
  it.each([
    'Lego® car (red), 3+',
    'AT&T phone',
    'ball/bat',
    '/',
    'ball/',
    'a%2Fb',
    '100% cotton?#;:',
    '<b>"bold"</b>\\',
    'café',
    '👨‍👩‍👧 ❤️',
    '=1+1',
    '人'.repeat(64),
  ])('is found, cached and invalidated under the name %j', async (name) => {
    const get = () => application.inject(productPath(name));
    catalog.set(name, { priceCents: 100, quantity: 2 });
    const first = await get();
    const second = await get();
    catalog.set(name, { priceCents: 100, quantity: 1 });
    const { statusCode } = await injectSigned(internal, {
      method: 'DELETE',
      url: `/cache/products/${encodeURIComponent(name)}?epoch=${catalog.epoch}&sequence=${catalog.sequence}`,
      headers: { 'cache-capability': application.get<CoherentCache>(PRODUCT_CACHE).runtime.capability },
    });

    expect(first.json()).toEqual({ data: { name, price: 1, quantity: 2 } });
    expect(second.headers['cache-status']).toContain('; hit;');
    expect(second.headers.etag).toBe(first.headers.etag);
    expect(statusCode).toBe(204);
    expect((await get()).json()).toEqual({ data: { name, price: 1, quantity: 1 } });
  });
});

describe('a request for an unknown toy whose name differs from an existing one only in letter case', () => {
  const didYouMean = {
    type: 'urn:toystore:problem:unknown-product',
    detail: "There is no 'Tux'; did you mean 'tux'?",
  };

  it('gets a 404 from GET /products/:name that suggests the existing toy', async () => {
    const response = await application.inject('/products/Tux');

    expect(response.statusCode).toBe(404);
    expect(response.json()).toMatchObject(didYouMean);
  });

  it('gets a 404 from POST /orders that suggests the existing toy', async () => {
    group.play({ placements: [{ kind: 'unknown_product', detail: "There is no product 'Tux'." }] });

    const response = await application.inject({
      method: 'POST',
      url: '/orders',
      payload: { name: 'Tux', quantity: 1 },
    });

    expect(response.statusCode).toBe(404);
    expect(response.json()).toMatchObject(didYouMean);
    expect(response.headers['idempotency-key']).toBeDefined();
  });

  it('gets the plain unknown-product error from POST /orders when the lookup of a suggestion fails', async () => {
    group.play({ placements: [{ kind: 'unknown_product', detail: "There is no product 'Tux'." }] });
    application.get<CoherentCache>(PRODUCT_CACHE).clear();
    catalog.failure = new UnexpectedAnswerError(
      { method: 'GET', path: '/products/Tux', receiver: 'catalog' },
      { status: 500, reason: 'it failed' },
    );
    const order = { method: 'POST', url: '/orders', payload: { name: 'Tux', quantity: 1 } } as const;

    const response = await application.inject(order).finally(() => (catalog.failure = undefined));

    expect(response.json()).toMatchObject({ detail: "There is no product 'Tux'." });
  });
});
