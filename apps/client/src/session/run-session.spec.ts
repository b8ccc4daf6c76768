import { describe, expect, it } from '@jest/globals';
import { StoreClient } from '@toystore/contracts';
import { MemoryTransport, type PeerAnswer } from '@toystore/contracts/testing';
import type { Visit } from '../plan/session-plan.js';
import { MemoryOrderRecords } from '../records/order-records.js';
import { FakeStore, problem } from '../testing/fake-store.js';
import { type Interruption, runSession, type SessionClock } from './run-session.js';

/** A clock that advances only when the simulated shopper sleeps. */
class FakeClock implements SessionClock {
  readonly sleeps: number[] = [];
  private nowMs = 0;

  now(): number {
    return this.nowMs;
  }

  sleep(ms: number): Promise<void> {
    this.sleeps.push(ms);
    this.nowMs += ms;
    return Promise.resolve();
  }
}

async function shop(
  store: Pick<FakeStore, 'respond'>,
  visits: readonly Visit[],
  records = new MemoryOrderRecords(),
  interruption?: Interruption,
) {
  const clock = new FakeClock();
  const latencies = { query: [] as number[], order: [] as number[], visits: 0 };
  let keys = 0;
  const report = await runSession(
    {
      store: new StoreClient(new MemoryTransport(store.respond)),
      records,
      clock,
      observer: {
        queried: (ms) => latencies.query.push(ms),
        ordered: (ms) => latencies.order.push(ms),
        visited: () => (latencies.visits += 1),
      },
      newKey: () => `key-${(keys += 1)}`,
    },
    { client: 'client-1', visits, ...(interruption && { interruption }) },
  );
  return { report, clock, latencies, records };
}

const queryOnly = (product: string): Visit => ({ product, order: undefined });
const buy = (product: string, quantity = 1): Visit => ({ product, order: { quantity } });
/** Returns a planned product visit that aborts `stop` as soon as the session starts that visit. */
const stopsAt = (stop: AbortController, product: string): Visit => ({
  get product() {
    stop.abort();
    return product;
  },
  order: { quantity: 1 },
});

describe('runSession (one simulated shopper)', () => {
  it('stops verifying after a minute of failed lookups, even if they are not consecutive', async () => {
    const store = new FakeStore();
    const transport = new MemoryTransport((call) =>
      /^\/orders\/[024]/.test(call.path) ? problem(503, 'unavailable') : store.respond(call),
    );
    const ignore = (): void => undefined;

    const report = await runSession(
      {
        store: new StoreClient(transport),
        records: new MemoryOrderRecords(),
        clock: new FakeClock(),
        observer: { queried: ignore, ordered: ignore, visited: ignore },
        newKey: () => `key-${store.orders.length}`,
      },
      {
        client: 'client-1',
        visits: Array.from({ length: 5 }, () => buy('tux')),
        retry: { retriesMax: 1, retryDelayMs: 30_000 },
        readBackFailuresMax: 2,
      },
    );

    expect(report).toMatchObject({ mismatches: [{ number: 0 }, { number: 2 }], unverified: 2 });
  });

  it('queries each product, places the planned orders and reads them back', async () => {
    const store = new FakeStore();

    const { report, latencies, records } = await shop(store, [queryOnly('tux'), buy('lego', 3), buy('tux', 2)]);

    expect(report).toMatchObject({ queries: 3, placed: 2, refused: 0, retries: 0, mismatches: [], wrongAnswers: [] });
    expect(store.orders).toEqual([
      { number: 0, name: 'lego', quantity: 3 },
      { number: 1, name: 'tux', quantity: 2 },
    ]);
    expect(records.acknowledged().map(({ number, key }) => [number, key])).toEqual([
      [0, 'key-1'],
      [1, 'key-2'],
    ]);
    expect(latencies).toEqual({ query: [0, 0, 0], order: [0, 0], visits: 3 });
  });

  it.each([
    [77.97, []],
    [undefined, []],
    [77.98, ['order 0 was acknowledged with a cost of 77.97, but the store reports 77.98']],
  ])(
    'reports a cost mismatch only if an order is read back with a cost other than the acknowledged 77.97 (cost read back: %s)',
    async (stored, details) => {
      const store = new FakeStore();
      store.priceCents = 2_599;
      const respond: FakeStore['respond'] = (call) => {
        if (stored === undefined) store.costs.delete(0);
        else store.costs.set(0, stored);
        return store.respond(call);
      };

      const { report, records } = await shop({ respond }, [buy('tux', 3)]);

      expect(records.acknowledged()).toMatchObject([{ number: 0, cost: 77.97 }]);
      expect(report.mismatches.map(({ detail }) => detail)).toEqual(details);
    },
  );

  it('does not order a product whose query returned 404', async () => {
    const store = new FakeStore();

    const { report } = await shop(store, [buy('ghost')]);

    expect(report).toMatchObject({ notFound: 1, placed: 0 });
    expect(store.keysSeen).toEqual([]);
  });

  it('does not order a product that is out of stock', async () => {
    const store = new FakeStore();
    store.stock = 0;

    const { report } = await shop(store, [buy('tux'), queryOnly('tux')]);

    expect(store.keysSeen).toEqual([]);
    expect(report).toMatchObject({ wanted: 1, soldOut: 1, placed: 0 });
  });

  it('counts an order that exceeds the stock as rejected', async () => {
    const store = new FakeStore();
    store.stock = 2;

    const { report, records } = await shop(store, [buy('tux', 5)]);

    expect(report).toMatchObject({ refused: 1, placed: 0, mismatches: [] });
    expect(records.pending()).toEqual([]);
  });

  it.each<[string, PeerAnswer]>([
    ['a refused connection', { kind: 'refuse_connection' }],
    ['a broken connection', { kind: 'break_connection' }],
    ['a timeout', { kind: 'stay_silent' }],
    ['408', problem(408, 'request-timeout')],
    ['503', problem(503, 'no-leader')],
    ['504', problem(504, 'outcome-unknown')],
    ['502', { kind: 'answer', status: 502 }],
  ])('retries with the same key two seconds after %s, and places the order once', async (_, fault) => {
    const store = new FakeStore();
    store.faults.push(fault, fault);

    const { report, clock, latencies } = await shop(store, [buy('tux')]);

    expect(report).toMatchObject({ placed: 1, retries: 2, mismatches: [] });
    expect(store.keysSeen).toEqual(['key-1', 'key-1', 'key-1']);
    expect(store.orders).toHaveLength(1);
    expect(clock.sleeps).toEqual([2000, 2000]);
    expect(latencies.order).toEqual([4000]);
  });

  it('counts an order as failed when all four attempts get 503', async () => {
    const store = new FakeStore();
    store.faults.push(...Array.from({ length: 4 }, () => problem(503, 'no-leader')));

    const { report, records } = await shop(store, [buy('tux')]);

    expect(report).toMatchObject({ failed: 1, unresolved: 0, retries: 3 });
    expect(records.pending()).toEqual([]);
  });

  it('leaves an order with an unknown outcome pending, and resolves it at the start of the next run', async () => {
    const store = new FakeStore();
    store.faults.push(...Array.from({ length: 4 }, (): PeerAnswer => ({ kind: 'break_connection' })));

    const first = await shop(store, [buy('tux', 4)]);
    const pendingAfterFirst = first.records.pending();
    const second = await shop(store, [], first.records);

    expect(first.report).toMatchObject({ unresolved: 1, placed: 0 });
    expect(pendingAfterFirst).toEqual([{ key: 'key-1', name: 'tux', quantity: 4 }]);
    expect(second.report).toMatchObject({ resumed: 1, placed: 1, mismatches: [] });
    expect(store.orders).toHaveLength(1);
    expect(second.records.pending()).toEqual([]);
  });

  it('leaves an earlier run’s order pending when every retry gets 503, because that run may have placed it', async () => {
    const store = new FakeStore();
    store.faults.push(...Array.from({ length: 4 }, () => problem(503, 'no-leader')));
    const records = new MemoryOrderRecords();
    await records.intend({ key: 'earlier', name: 'tux', quantity: 4 });

    const { report } = await shop(store, [], records);

    expect(report).toMatchObject({ unresolved: 1, failed: 0, resumed: 0 });
    expect(records.pending()).toMatchObject([{ key: 'earlier' }]);
  });

  it('reports an acknowledged order that the store has lost', async () => {
    const store = new FakeStore();
    const forgetful = buy('tux');

    const { report } = await shop(store, [
      forgetful,
      {
        product: 'lego',
        get order() {
          store.orders.length = 0;
          return undefined;
        },
      },
    ]);

    expect(report.mismatches).toEqual([
      { client: 'client-1', number: 0, detail: 'order 0 (1 tux) was acknowledged, but the store does not have it' },
    ]);
  });

  it('reports an acknowledged order that is read back with different content', async () => {
    const store = new FakeStore();

    const { report } = await shop(store, [
      buy('tux'),
      {
        product: 'lego',
        get order() {
          store.orders[0] = { number: 0, name: 'lego', quantity: 9 };
          return undefined;
        },
      },
    ]);

    expect(report.mismatches[0]?.detail).toBe(
      'order 0 was acknowledged as 1 tux, but the store returns 9 lego as order 0',
    );
  });

  it("reports a 422 key-reused response as invalid if the order's idempotency key has never been used before", async () => {
    const store = new FakeStore();
    store.faults.push(problem(422, 'key-reused'));

    const { report } = await shop(store, [buy('tux')]);

    expect(report).toMatchObject({ placed: 0, wrongAnswers: [expect.stringContaining('key-reused')] });
  });

  it('queries no further product after the stop signal, and still verifies its orders', async () => {
    const stop = new AbortController();
    const store = new FakeStore();

    const { report } = await shop(store, [buy('tux'), stopsAt(stop, 'lego'), buy('barbie')], new MemoryOrderRecords(), {
      stop: stop.signal,
      giveUp: new AbortController().signal,
    });

    expect(report).toMatchObject({ wanted: 1, placed: 1, unverified: 0, mismatches: [] });
    expect(store.orders).toHaveLength(1);
  });

  it('does not retry once the giveUp signal aborts its requests: the order in flight stays pending, and placed orders are reported as unverified', async () => {
    const [stop, giveUp] = [new AbortController(), new AbortController()];
    const store = new FakeStore();
    const respond: FakeStore['respond'] = (call) => {
      if (store.orders.length === 1 && call.method === 'POST') {
        stop.abort();
        giveUp.abort();
      }
      return store.respond(call);
    };

    const { report, records, clock } = await shop(
      { respond },
      [buy('tux'), buy('lego'), buy('barbie')],
      new MemoryOrderRecords(),
      { stop: stop.signal, giveUp: giveUp.signal },
    );

    expect(report).toMatchObject({ wanted: 2, placed: 1, unresolved: 1, unverified: 1, mismatches: [] });
    expect(records.pending()).toMatchObject([{ name: 'lego' }]);
    expect(clock.sleeps).toEqual([]);
  });

  it('pauses for pauseMs after each product visit', async () => {
    const clock = new FakeClock();
    const store = new StoreClient(new MemoryTransport(new FakeStore().respond));
    const observer = { queried: () => undefined, ordered: () => undefined, visited: () => undefined };

    await runSession(
      { store, records: new MemoryOrderRecords(), clock, observer, newKey: () => 'key' },
      { client: 'client-1', visits: [queryOnly('tux'), buy('tux')], pauseMs: 50 },
    );

    expect(clock.sleeps).toEqual([50, 50]);
  });

  it('saves an order in its own records before it sends the order to the shop', async () => {
    const store = new FakeStore();
    const records = new MemoryOrderRecords();
    const intend = records.intend.bind(records);
    let sentBefore: number | undefined;
    records.intend = (order) => {
      sentBefore = store.keysSeen.length;
      return intend(order);
    };

    await shop(store, [buy('tux')], records);

    expect(sentBefore).toBe(0);
  });
});
