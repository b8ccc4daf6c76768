import { beforeEach, describe, expect, it } from '@jest/globals';
import { Logger } from '@nestjs/common';

import type { HttpResponse, HttpCall, HttpCaller } from './calls/http-caller.js';
import type { Scheduler } from './calls/scheduler.js';
import type { CachePublisher } from './publishing/cache-publisher.js';
import { createPublisherInMemory, createSubscriberInMemory, type Endpoint } from './testing/callers-in-memory.js';
import { ManualScheduler, settled } from './testing/manual-scheduler.js';

Logger.overrideLogger(false);

/** Carries the requests from one process to another, and their responses. Either direction can lose messages. */
class Link implements HttpCaller {
  requests: 'arrive' | 'lost' = 'arrive';
  responses: 'arrive' | 'lost' = 'arrive';
  responseMs = 0;
  readonly arrived: string[] = [];
  /** The requests that have arrived, so that a test can deliver a duplicate. */
  readonly copies: HttpCall[] = [];

  constructor(
    private readonly scheduler: Scheduler,
    private readonly serve: (call: HttpCall) => HttpResponse,
  ) {}

  async call(call: HttpCall): Promise<HttpResponse> {
    await Promise.resolve();
    if (this.requests === 'lost') return this.timeOut(call);
    this.arrived.push(`${call.method} ${call.path}`);
    this.copies.push(call);
    const response = this.serve(JSON.parse(JSON.stringify(call)) as HttpCall);
    if (this.responses === 'lost' || this.responseMs > call.timeoutMs) return this.timeOut(call);
    if (this.responseMs > 0) await new Promise<void>((resolve) => this.scheduler.after(this.responseMs, resolve));
    return response;
  }

  /** Delivers a duplicate of the first request with this method, and discards the response. */
  repeat(method: HttpCall['method']): void {
    this.serve(this.copies.find((call) => call.method === method) as HttpCall);
  }

  async close(): Promise<void> {}

  private timeOut({ timeoutMs }: HttpCall): Promise<never> {
    return new Promise((_resolve, reject) => this.scheduler.after(timeoutMs, () => reject(new Error('timed out'))));
  }
}

class OwnerProcess {
  readonly publisher: CachePublisher;
  readonly serve: Endpoint;
  sequence = 0;
  quantity = 10;
  reads = 0;

  constructor(
    scheduler: Scheduler,
    readonly epoch: number,
    linkTo: () => Link,
  ) {
    const times = { leaseMs: 2_000, heartbeatMs: 500, renewGuardMs: 250 };
    const { publisher, endpoint } = createPublisherInMemory(times, { scheduler, callerOf: linkTo });
    this.publisher = publisher;
    this.serve = endpoint;
  }

  sell(): Promise<{ waitedMs: number }> {
    return this.publisher.mutate('products/tux', () => {
      this.sequence += 1;
      this.quantity -= 1;
      return { sequence: this.sequence, result: undefined };
    });
  }

  read = async () => {
    this.reads += 1;
    return { value: this.quantity, epoch: this.epoch, sequence: this.sequence };
  };
}

describe('a data owner and a frontend cache under network faults', () => {
  let ownerTime: ManualScheduler;
  let frontendTime: ManualScheduler;
  let owner: OwnerProcess;
  let frontend: ReturnType<typeof createSubscriberInMemory>;
  let toOwner: Link;
  let toFrontend: Link;

  const advance = async (ms: number, stepMs = 10) => {
    for (let passed = 0; passed < ms; passed += stepMs) {
      await frontendTime.advance(stepMs);
      await ownerTime.advance(stepMs);
    }
  };
  const startOwner = (epoch: number, graceMs: number) => {
    owner = new OwnerProcess(ownerTime, epoch, () => toFrontend);
    owner.publisher.open(epoch, { graceMs });
  };
  const startFrontend = () => {
    toOwner = new Link(frontendTime, (call) => owner.serve(call));
    frontend = createSubscriberInMemory({ subscriberId: 'frontend-1' }, { scheduler: frontendTime, owner: toOwner });
    frontend.lease.start();
  };
  const read = () => frontend.cache.fetch('products/tux', owner.read);
  const servedFromCache = async () => {
    const before = owner.reads;
    await read();
    return owner.reads === before;
  };
  /** Measures how long an order waits for its acknowledgement, in steps of 10 ms. */
  const waitOf = async (order: Promise<unknown>, atMostMs = 5_000) => {
    let done = false;
    void order.then(() => (done = true));
    await settled();
    for (let waited = 0; waited <= atMostMs; waited += 10) {
      if (done) return waited;
      await advance(10);
    }
    throw new Error(`not acknowledged within ${atMostMs} ms`);
  };

  /** Makes `count` sales 200 ms apart, and returns their total wait for cache invalidation (resolution: 10 ms). */
  const waitsOfSales = async (count: number) => {
    let sum = 0;
    for (let sale = 0; sale < count; sale += 1) {
      sum += await waitOf(owner.sell());
      await advance(200);
    }
    return sum;
  };

  beforeEach(async () => {
    ownerTime = new ManualScheduler();
    frontendTime = new ManualScheduler();
    toFrontend = new Link(ownerTime, (call) => frontend.endpoint(call));
    startOwner(1, 0);
    startFrontend();
    await advance(10);
    await read();
  });

  it('without a fault, a write completes immediately and the frontend then serves the new value', async () => {
    expect(await servedFromCache()).toBe(true);

    expect(await waitOf(owner.sell())).toBe(0);

    expect(await read()).toBe(9);
    expect(toFrontend.arrived).toEqual(['DELETE /cache/products/tux?epoch=1&sequence=1']);
  });

  it('in a full partition, a write waits at most one lease, and the frontend stops serving and later drops its entries', async () => {
    toFrontend.requests = 'lost';
    toOwner.requests = 'lost';
    await advance(600);
    expect(await servedFromCache()).toBe(true);
    const sale = owner.sell();

    const waited = await waitOf(sale);

    expect(waited).toBeLessThanOrEqual(2_000);
    expect(frontend.cache.stats().leaseInForce).toBe(false);
    expect(await read()).toBe(9);
    toFrontend.requests = 'arrive';
    toOwner.requests = 'arrive';
    await advance(1_100);
    expect(frontend.cache.stats()).toMatchObject({ leaseInForce: true, sessionVoids: 1 });
    expect(await read()).toBe(9);
    expect(await servedFromCache()).toBe(true);
  });

  it('if the responses to invalidation requests are slow, a repeated request waits for its response', async () => {
    toFrontend.responseMs = 500;
    toOwner.requests = 'lost';

    expect(await waitOf(owner.sell())).toBeLessThan(1_500);
    expect(frontend.cache.stats().leaseInForce).toBe(true);
  });

  it('if invalidation requests are lost, the next heartbeat delivers the invalidation and the write completes', async () => {
    toFrontend.requests = 'lost';

    const waited = await waitOf(owner.sell());

    expect(waited).toBeLessThanOrEqual(530);
    expect(await read()).toBe(9);
    expect(frontend.cache.stats().sessionVoids).toBe(0);
    const { invalidations } = frontend.cache.runtime;
    expect([invalidations.of('heartbeat', 'dropped'), invalidations.of('delete', 'dropped')]).toEqual([1, 0]);
    expect(frontend.cache.stats().invalidations).toBeGreaterThanOrEqual(1);
  });

  it('if the responses to invalidation requests are lost, a heartbeat acknowledges them and the write completes', async () => {
    toFrontend.responses = 'lost';

    const waited = await waitOf(owner.sell());

    expect(waited).toBeLessThanOrEqual(530 + 500);
    expect(await read()).toBe(9);
  });

  it('if heartbeat responses and invalidations are lost, a write waits at most the acknowledgement deadline plus one lease', async () => {
    toOwner.responses = 'lost';
    toFrontend.requests = 'lost';

    const waited = await waitOf(owner.sell());

    expect(waited).toBeLessThanOrEqual(2_000 + 250 + 10);
    expect(frontend.cache.stats().leaseInForce).toBe(false);
    expect(await read()).toBe(9);
  });

  it('an unreachable frontend delays a series of writes, in total, by at most one lease plus the timeout for acknowledging an invalidation', async () => {
    toOwner.responses = 'lost';
    toFrontend.requests = 'lost';

    expect(await waitsOfSales(20)).toBeLessThanOrEqual(2_000 + 250 + 10);
  });

  it('a frontend that has never been reachable from the owner delays no write, even though its lease requests keep arriving', async () => {
    await frontend.lease.stop();
    startFrontend();
    toOwner.responses = 'lost';
    toFrontend.requests = 'lost';
    await advance(1_000);

    expect(await waitsOfSales(20)).toBe(0);
    toOwner.responses = 'arrive';
    toFrontend.requests = 'arrive';
    await advance(2_000);
    expect(frontend.cache.stats()).toMatchObject({ leaseInForce: true });
  });

  it('a frontend whose lease expired in a partition drops its stale entries, even if the network redelivers its old subscribe request', async () => {
    toFrontend.requests = 'lost';
    toOwner.requests = 'lost';
    await waitOf(owner.sell());
    expect(frontend.cache.stats().leaseInForce).toBe(false);

    toOwner.repeat('POST');
    toFrontend.requests = 'arrive';
    toOwner.requests = 'arrive';
    await advance(1_500);

    expect(await read()).toBe(9);
    expect(frontend.cache.stats()).toMatchObject({ leaseInForce: true, sessionVoids: 1 });
  });

  it("if only the frontend's heartbeats are lost, it stops serving hits when its lease expires, and writes are not delayed", async () => {
    toOwner.requests = 'lost';
    expect(await waitOf(owner.sell())).toBe(0);
    await advance(2_000);

    expect(frontend.cache.stats().leaseInForce).toBe(false);
    expect(await servedFromCache()).toBe(false);
    expect(await waitOf(owner.sell())).toBe(0);
  });

  it('a frontend that was frozen for longer than its lease serves no hit until it renews, even if nothing was written', async () => {
    await read();
    await ownerTime.advance(3_000);
    frontendTime.freeze(3_000);

    expect(await servedFromCache()).toBe(false);
    await advance(600);
    expect(await servedFromCache()).toBe(true);
    expect(frontend.cache.stats().sessionVoids).toBe(0);
  });

  it('a frontend that missed a write while frozen for longer than its lease drops its entries and serves the new value', async () => {
    await read();
    toFrontend.requests = 'lost';
    const sale = owner.sell();
    await ownerTime.advance(3_000);
    await sale;
    frontendTime.freeze(3_000);
    toFrontend.requests = 'arrive';

    expect(await read()).toBe(9);
    await advance(600);
    expect(frontend.cache.stats()).toMatchObject({ sessionVoids: 1, leaseInForce: true });
    expect(await read()).toBe(9);
  });

  it('a write waits for the lease of a frontend’s previous process, because the restarted one cannot acknowledge for it', async () => {
    await frontendTime.advance(0);
    const previous = frontend;
    startFrontend();
    previous.cache.runtime.epochAhead.complete();
    const sale = owner.sell();
    await settled();

    expect(await Promise.race([sale.then(() => 'acknowledged'), settled().then(() => 'waiting')])).toBe('waiting');
    expect(toFrontend.arrived.length).toBeGreaterThan(0);
  });

  it('a restarted owner completes no write until its earlier leases have expired, and the frontend drops its old entries', async () => {
    const stock = { sequence: owner.sequence, quantity: owner.quantity };
    startOwner(2, 2_000);
    Object.assign(owner, { ...stock, sequence: 0 });

    const waited = await waitOf(owner.sell());

    expect(waited).toBeGreaterThanOrEqual(1_990);
    expect(frontend.cache.stats()).toMatchObject({ epoch: 2, sessionVoids: 1 });
    expect(await read()).toBe(9);
    expect(await servedFromCache()).toBe(true);
  });

  it('the frontend registers again immediately when a loaded value shows that the owner has restarted', async () => {
    startOwner(2, 2_000);
    frontend.cache.invalidate('products/tux');
    await advance(60);

    await read();
    await advance(10);

    expect(frontend.cache.stats()).toMatchObject({ epoch: 2, leaseInForce: true });
  });

  it('a frontend that shuts down releases its lease, so no write waits for it', async () => {
    await frontend.lease.stop();

    expect(await waitOf(owner.sell())).toBe(0);
    expect(await servedFromCache()).toBe(false);
    expect(owner.publisher.stats().subscribers).toBe(0);
  });

  it('an owner whose CachePublisher is not open yet responds to heartbeats with 503, and the frontend keeps retrying', async () => {
    owner = new OwnerProcess(ownerTime, 2, () => toFrontend);
    await advance(1_000);
    expect(frontend.cache.stats().heartbeatsFailed).toBeGreaterThan(0);

    owner.publisher.open(2, { graceMs: 0 });
    await advance(1_100);

    expect(frontend.cache.stats()).toMatchObject({ epoch: 2, leaseInForce: true });
  });

  it('a write in background mode completes without waiting, and the frontend still receives the invalidation', async () => {
    const { waitedMs } = await owner.publisher.mutate('products/tux', () => ({ sequence: 5, result: 1 }), {
      mode: 'background',
    });
    await settled();

    expect(waitedMs).toBe(0);
    expect(frontend.cache.explain('products/tux').floor).toEqual({ epoch: 1, sequence: 5 });
  });
});
