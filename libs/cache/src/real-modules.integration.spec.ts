import 'reflect-metadata';

import { createHmac, timingSafeEqual } from 'node:crypto';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Param,
  UseInterceptors,
  type ModuleMetadata,
  type NestApplicationOptions,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { freePort } from '@quorumkit/leader/testing';
import { until } from '@toystore/harness';

import {
  absent,
  cacheGroup,
  CacheInterceptor,
  CacheInvalidationModule,
  Cached,
  CachePublisher,
  CachePublisherModule,
  CoherentCache,
  CoherentCacheModule,
  formatMinimumVersion,
  LeaseRenewer,
  versioned,
  type CachePublisherOptions,
  type CallAuthenticator,
  type IncomingCall,
  type OutgoingCall,
} from './index.js';
import { createGate, type Gate } from './testing/gate.js';
import { holdLease } from './testing/hold-lease.js';

const secret = 'only for this test';

/**
 * Signs the method, path, receiver and body with one shared key. That is enough to check that every call is signed and
 * verified.
 */
function authenticator(self: string): CallAuthenticator {
  const mac = (method: string, path: string, receiver: string, body: Uint8Array) =>
    createHmac('sha256', secret).update(`${method} ${path} ${receiver}\n`).update(body).digest('hex');
  return {
    sign: ({ method, path, receiver, body }: OutgoingCall) => ({ 'x-mac': mac(method, path, receiver, body) }),
    verify: ({ method, path, headers, body }: IncomingCall) => {
      const expected = Buffer.from(mac(method, path, self, body));
      const given = Buffer.from(String(headers['x-mac'] ?? ''));
      if (given.length !== expected.length || !timingSafeEqual(given, expected)) throw new Error('no valid signature');
    },
  };
}

/**
 * A fake of the service that owns the stock quantities. An order takes one item, and a read captures the quantity and
 * its version in the same event loop turn.
 */
class Stock {
  epoch = 1;
  sequence = 0;
  readonly quantities = new Map<string, number>([
    ['tux', 10],
    ['fox', 10],
  ]);
  reads = 0;
  /** If set, the next read returns its result only after the test calls `open()` on this object. */
  holdNextRead: Gate<void> | undefined;

  async read(name: string) {
    this.reads += 1;
    const { epoch, sequence } = this;
    const quantity = this.quantities.get(name);
    const gate = this.holdNextRead;
    this.holdNextRead = undefined;
    await gate?.passed;
    return { name, quantity, epoch, sequence };
  }

  sell(name: string) {
    this.sequence += 1;
    const left = (this.quantities.get(name) ?? 0) - 1;
    this.quantities.set(name, left);
    return { sequence: this.sequence, result: left };
  }
}

@Controller('products')
@UseInterceptors(CacheInterceptor)
class ProductsController {
  constructor(private readonly stock: Stock) {}

  @Get(':name')
  @Cached({ key: ({ name }) => `products/${name}` })
  async product(@Param('name') name: string) {
    const { quantity, epoch, sequence } = await this.stock.read(name);
    const groups = name.includes('x') ? ['toys with an x'] : [];
    return quantity === undefined
      ? absent({ epoch, sequence })
      : versioned({ data: { name, quantity } }, { epoch, sequence }, { groups });
  }
}

interface Owner {
  readonly stock: Stock;
  readonly publisher: CachePublisher;
  readonly url: string;
  close(): Promise<void>;
}

interface Frontend {
  readonly cache: CoherentCache;
  readonly lease: LeaseRenewer;
  readonly internalUrl: string;
  get(
    name: string,
    headers?: Record<string, string>,
  ): Promise<{ status: number; quantity: number | undefined; cacheStatus: string }>;
  /** Makes the frontend unreachable for invalidation requests (DELETE). Its outgoing calls still work. */
  blockInvalidations(): Promise<void>;
  close(): Promise<void>;
}

const running: { close(): Promise<void> }[] = [];

async function listening(app: NestFastifyApplication, port?: number): Promise<string> {
  await app.listen(port ?? (await freePort()), '127.0.0.1');
  return app.getUrl();
}

function createApp(metadata: ModuleMetadata, options: NestApplicationOptions = {}): Promise<NestFastifyApplication> {
  const root = { module: class AppModule {}, ...metadata };
  return NestFactory.create<NestFastifyApplication>(root, new FastifyAdapter(), { logger: false, ...options });
}

async function startOwner(stock: Stock, options: Partial<CachePublisherOptions> = {}, port?: number): Promise<Owner> {
  const publishing = CachePublisherModule.forRoot({
    auth: authenticator('catalog'),
    leaseMs: 60_000,
    heartbeatMs: 100,
    // An invalidation that times out is sent again, and a test counts them.
    deliveryTimeoutMs: 60_000,
    metrics: false,
    ...options,
  });
  const app = await createApp({ imports: [publishing] }, { rawBody: true });
  const owner = {
    stock,
    publisher: app.get(CachePublisher),
    url: await listening(app, port),
    close: () => app.close(),
  };
  running.push(owner);
  return owner;
}

/** Resolves when the frontend holds a lease. */
async function startFrontend(owner: Owner, id = 'frontend-1'): Promise<Frontend> {
  let internalUrl = '';
  const caching = CoherentCacheModule.forRoot({
    name: 'frontend',
    subscriberId: id,
    origin: { url: owner.url, receiver: 'catalog' },
    callbackUrl: () => internalUrl,
    auth: authenticator(id),
    heartbeatMs: 100,
    metrics: false,
  });
  const providers = [{ provide: Stock, useValue: owner.stock }];
  const app = await createApp({ imports: [caching], controllers: [ProductsController], providers });
  const cache = app.get(CoherentCache);
  const invalidation = CacheInvalidationModule.forRoot({ cache, auth: authenticator(id) });
  const internal = await createApp({ imports: [invalidation] }, { rawBody: true });
  internalUrl = await listening(internal);
  const url = await listening(app);
  const frontend: Frontend = {
    cache,
    lease: app.get(LeaseRenewer),
    internalUrl,
    async get(name, headers = {}) {
      const response = await fetch(`${url}/products/${name}`, { headers });
      const body = (await response.json()) as { data?: { quantity: number } };
      return {
        status: response.status,
        quantity: body.data?.quantity,
        cacheStatus: response.headers.get('cache-status') ?? '',
      };
    },
    blockInvalidations: () => internal.close(),
    async close() {
      await app.close();
      await internal.close();
    },
  };
  running.push(frontend);
  await until('a lease', () => cache.stats().leaseInForce);
  return frontend;
}

function sellTux({ publisher, stock }: Owner) {
  return publisher.mutate('products/tux', () => stock.sell('tux'));
}

function signedDelete(path: string, receiver: string): RequestInit {
  const method = 'DELETE';
  return { method, headers: authenticator('catalog').sign({ method, path, receiver, body: new Uint8Array() }) };
}

afterEach(async () => {
  for (const part of running.splice(0).reverse()) await part.close();
});

describe('a service that owns data (the owner) and frontends that cache it, as Nest applications over HTTP', () => {
  let owner: Owner;

  beforeEach(async () => {
    owner = await startOwner(new Stock());
    owner.publisher.open(1, { graceMs: 0 });
  });

  it('a frontend serves the second request from its cache, and a write invalidates every frontend before it completes', async () => {
    const frontends = await Promise.all([startFrontend(owner, 'frontend-1'), startFrontend(owner, 'frontend-2')]);
    for (const frontend of frontends)
      expect(await frontend.get('tux')).toMatchObject({ quantity: 10, cacheStatus: 'frontend; fwd=uri-miss; stored' });
    for (const frontend of frontends)
      expect(await frontend.get('tux')).toMatchObject({
        quantity: 10,
        cacheStatus: expect.stringMatching(/^frontend; hit; ttl=\d+$/),
      });

    const { result, waitedMs } = await sellTux(owner);

    expect(result).toBe(9);
    expect(waitedMs).toBeGreaterThanOrEqual(0);
    for (const frontend of frontends)
      expect(await frontend.get('tux')).toMatchObject({ quantity: 9, cacheStatus: 'frontend; fwd=uri-miss; stored' });
  });

  it('a load that is invalidated in flight stores no stale value, and its reader gets the new value', async () => {
    const frontend = await startFrontend(owner);
    const gate = createGate();
    owner.stock.holdNextRead = gate;
    const early = frontend.get('tux');
    await until('the fill has read the old value', () => owner.stock.reads === 1);

    await sellTux(owner);
    gate.open();

    expect((await early).quantity).toBe(9);
    expect(await frontend.get('tux')).toMatchObject({ quantity: 9, cacheStatus: expect.stringContaining('; hit;') });
    expect(frontend.cache.stats().staleFillsPrevented).toBe(1);
  });

  it('a reader that arrives after a write has completed does not share a load from before the write', async () => {
    const frontend = await startFrontend(owner);
    const gate = createGate();
    owner.stock.holdNextRead = gate;
    const early = frontend.get('tux');
    await until('the fill has read the old value', () => owner.stock.reads === 1);
    await sellTux(owner);

    const late = await frontend.get('tux');

    expect(late).toMatchObject({ quantity: 9, cacheStatus: 'frontend; fwd=uri-miss; stored' });
    expect(owner.stock.reads).toBe(2);
    expect(frontend.cache.stats().lateJoinsPrevented).toBe(1);
    gate.open();
    await early;
  });

  it('a frontend makes one load for 100 concurrent requests for an uncached key', async () => {
    const frontend = await startFrontend(owner);
    const gate = createGate();
    owner.stock.holdNextRead = gate;
    const responses = Array.from({ length: 100 }, () => frontend.get('fox'));
    await until('99 have joined', () => frontend.cache.stats().collapsed === 99);

    gate.open();

    expect((await Promise.all(responses)).every(({ status, quantity }) => status === 200 && quantity === 10)).toBe(
      true,
    );
    expect(owner.stock.reads).toBe(1);
  });

  it('the owner sends one invalidation, with the newest version, for writes to one key in the same event loop tick', async () => {
    const frontend = await startFrontend(owner);
    const { invalidations } = frontend.cache.runtime;
    // A heartbeat response may deliver the same invalidation, before or after the DELETE.
    const deletes = () => invalidations.of('delete', 'raised') + invalidations.of('delete', 'unchanged');

    await Promise.all(Array.from({ length: 20 }, () => sellTux(owner)));

    await until('a DELETE', () => deletes() > 0);
    expect(deletes()).toBe(1);
    expect(frontend.cache.explain('products/tux').floor).toEqual({ epoch: 1, sequence: 20 });
  });

  it('a frontend caches a 404 until the product is created and its key is invalidated', async () => {
    const frontend = await startFrontend(owner);
    expect((await frontend.get('owl')).status).toBe(404);
    expect(await frontend.get('owl')).toMatchObject({
      status: 404,
      cacheStatus: expect.stringMatching(/; hit; ttl=\d; detail=absent$/),
    });

    await owner.publisher.mutate('products/owl', () => {
      owner.stock.quantities.set('owl', 4);
      return owner.stock.sell('owl');
    });

    expect(await frontend.get('owl')).toMatchObject({ status: 200, quantity: 3 });
  });

  it('a write does not wait for a frontend that has shut down', async () => {
    const frontend = await startFrontend(owner);
    await frontend.close();

    const { waitedMs } = await sellTux(owner);

    expect(waitedMs).toBeLessThan(30_000);
    expect(owner.publisher.stats().subscribers).toBe(0);
  });

  it('one mutate() call invalidates a group of entries on every frontend', async () => {
    const frontends = await Promise.all([startFrontend(owner, 'frontend-1'), startFrontend(owner, 'frontend-2')]);
    for (const frontend of frontends) for (const name of ['tux', 'fox']) await frontend.get(name);

    const { version } = await owner.publisher.mutate(cacheGroup('toys with an x'), () => {
      owner.stock.sell('fox');
      return owner.stock.sell('tux');
    });

    expect(version).toEqual({ epoch: 1, sequence: 2 });
    for (const frontend of frontends)
      for (const name of ['tux', 'fox']) expect(await frontend.get(name)).toMatchObject({ quantity: 9 });
  });

  it('a write in background mode does not wait for caches, and the Min-Version header still lets the writer read it', async () => {
    const frontend = await startFrontend(owner);
    await frontend.get('tux');
    // This frontend is not notified of the sale, either by a DELETE or by a heartbeat response.
    await frontend.blockInvalidations();
    await frontend.lease.stop();
    holdLease(frontend.cache);
    await frontend.get('tux');

    const { version, waitedMs } = await owner.publisher.mutate('products/tux', () => owner.stock.sell('tux'), {
      mode: 'background',
    });

    expect(waitedMs).toBe(0);
    expect(await frontend.get('tux')).toMatchObject({ quantity: 10, cacheStatus: expect.stringContaining('; hit;') });
    const own = { 'min-version': formatMinimumVersion(version) };
    expect(await frontend.get('tux', own)).toMatchObject({ quantity: 9, cacheStatus: 'frontend; fwd=request; stored' });
    expect(await frontend.get('tux')).toMatchObject({ quantity: 9, cacheStatus: expect.stringContaining('; hit;') });
  });

  it('a frontend serves /cache/explain on its internal port only to a caller with a valid signature', async () => {
    const frontend = await startFrontend(owner);
    await frontend.get('tux');
    const { sign } = authenticator('anybody');
    const explain = async (
      path: string,
      headers = sign({ method: 'GET', path, receiver: 'frontend-1', body: new Uint8Array(0) }),
    ) => {
      const response = await fetch(frontend.internalUrl + path, { headers });
      return { status: response.status, body: (await response.json()) as Record<string, unknown> };
    };

    expect(await explain('/cache/explain/products/tux')).toMatchObject({
      status: 200,
      body: {
        key: 'products/tux',
        wouldServe: 'hit',
        held: 'value',
        version: { epoch: 1, sequence: 0 },
        because: expect.stringMatching(/fresh/),
        pastRequests: [{ outcome: 'miss', reason: 'not-held', count: 1, lastAgoMs: expect.any(Number) }],
      },
    });
    expect(await explain('/cache/explain/products/tux?epoch=1&sequence=9')).toMatchObject({
      body: { wouldServe: 'load', because: expect.stringMatching(/older than version 1\.9/) },
    });
    expect(await explain('/cache/explain/products/owl')).toMatchObject({
      body: { wouldServe: 'load', held: 'nothing' },
    });
    expect(await explain('/cache/explain/groups/plush')).toMatchObject({ status: 400 });
    expect(await explain('/cache/explain/products/tux', {})).toMatchObject({ status: 401 });
  });

  it('a frontend rejects an invalidation request that is unsigned or signed for another receiver, and keeps the entry', async () => {
    const frontend = await startFrontend(owner);
    await frontend.get('tux');
    const path = '/cache/products/tux?epoch=1&sequence=99';

    const unsigned = await fetch(frontend.internalUrl + path, { method: 'DELETE' });
    const misdirected = await fetch(frontend.internalUrl + path, signedDelete(path, 'frontend-2'));

    expect([unsigned.status, misdirected.status]).toEqual([401, 401]);
    expect(unsigned.headers.get('content-type')).toContain('application/problem+json');
    expect((await frontend.get('tux')).cacheStatus).toContain('; hit;');
  });

  it('a frontend keeps an entry that is newer than a delayed invalidation request, and responds with 204', async () => {
    const frontend = await startFrontend(owner);
    for (let sale = 0; sale < 3; sale += 1) await sellTux(owner);
    await frontend.get('tux');
    const path = '/cache/products/tux?epoch=1&sequence=2';

    const late = await fetch(frontend.internalUrl + path, signedDelete(path, 'frontend-1'));

    expect([late.status, late.headers.get('cache-applied')]).toEqual([204, 'unchanged']);
    expect(await frontend.get('tux')).toMatchObject({ quantity: 7, cacheStatus: expect.stringContaining('; hit;') });
  });

  it('after the owner restarts, the frontend drops its entries, and no write completes until earlier leases have expired', async () => {
    const frontend = await startFrontend(owner);
    await frontend.get('tux');
    await owner.close();
    running.splice(running.indexOf(owner), 1);
    const { stock } = owner;
    stock.epoch = 2;

    const restarted = await startOwner(stock, {}, Number(new URL(owner.url).port));
    const openedAt = performance.now();
    restarted.publisher.open(2, { graceMs: 300 });
    await restarted.publisher.mutate('products/tux', () => stock.sell('tux'));

    expect(performance.now() - openedAt).toBeGreaterThanOrEqual(300);
    await until('registered with the new life', () => frontend.cache.stats().epoch === 2);
    expect(await frontend.get('tux')).toMatchObject({ quantity: 9, cacheStatus: 'frontend; fwd=uri-miss; stored' });
  });
});

describe('a data owner that cannot reach a frontend cache', () => {
  it('delivers the invalidation in a heartbeat response, and accepts the next heartbeat as the acknowledgement', async () => {
    const owner = await startOwner(new Stock(), { deliveryTimeoutMs: 50 });
    owner.publisher.open(1, { graceMs: 0 });
    const frontend = await startFrontend(owner);
    await frontend.get('tux');
    await frontend.blockInvalidations();

    await sellTux(owner);

    expect((await frontend.get('tux')).quantity).toBe(9);
    expect(frontend.cache.stats().sessionVoids).toBe(0);
  });

  it("completes a write only after the unreachable frontend's lease has expired", async () => {
    const owner = await startOwner(new Stock(), { leaseMs: 1_000, renewGuardMs: 100, deliveryTimeoutMs: 50 });
    owner.publisher.open(1, { graceMs: 0 });
    const session = `${'0'.repeat(32)}.1`;
    const send = async (method: string, path: string, message: object) => {
      const body = JSON.stringify(message);
      const mac = authenticator('catalog').sign({ method, path, receiver: 'catalog', body: Buffer.from(body) });
      const headers = { ...mac, 'content-type': 'application/json' };
      const response = await fetch(owner.url + path, { method, headers, body });
      return { status: response.status, body: (await response.json()) as Record<string, unknown> };
    };
    const registered = await send('POST', '/subscribers', {
      id: 'frontend-9',
      session,
      callbackUrl: 'http://127.0.0.1:1',
    });
    expect(registered).toEqual({ status: 201, body: { epoch: 1, grant: 1, heartbeatMs: 100 } });
    const leasedAt = performance.now();
    const beat = { session, epoch: 1, grant: 1, acknowledged: [] };
    expect(await send('PUT', '/subscribers/frontend-9/heartbeat', beat)).toMatchObject({ status: 200 });

    await sellTux(owner);

    expect(performance.now() - leasedAt).toBeGreaterThanOrEqual(1_000);
    expect(owner.publisher.stats().subscribers).toBe(0);
  });
});
