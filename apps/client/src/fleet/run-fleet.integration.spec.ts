import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { LoopbackPeer, type PeerAnswer } from '@toystore/contracts/testing';
import { fleetPage } from '@toystore/report';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reportText } from '../report/report-text.js';
import { FakeStore, problem } from '../testing/fake-store.js';
import { runFleet } from './run-fleet.js';

const store = { fake: new FakeStore(), sessions: new Set<string>(), faultyLists: 0, lateCalls: 0, isForeign: false };
/** Returns the `Cache-Status` of the next response to a product query. */
let cacheStatus: (() => string) | undefined;
let peer: LoopbackPeer;
let url: string;
let folder: string;

beforeEach(async () => {
  store.fake = new FakeStore();
  store.fake.stock = 10_000;
  store.sessions.clear();
  store.faultyLists = 0;
  store.lateCalls = 0;
  store.isForeign = false;
  cacheStatus = undefined;
  folder = mkdtempSync(join(tmpdir(), 'client-fleet-'));
  peer = new LoopbackPeer((call) => {
    store.sessions.add(String(call.headers['session-id']));
    if (store.isForeign) return { kind: 'answer', status: 404 };
    if ((store.lateCalls -= 1) >= 0) return { kind: 'answer', status: 408 };
    if (call.path === '/products' && (store.faultyLists -= 1) >= 0) return problem(503, 'unavailable');
    const response = store.fake.respond(call) as PeerAnswer;
    const isQuery = call.path.startsWith('/products/') && response.kind === 'answer' && response.status === 200;
    return isQuery && cacheStatus ? { ...response, headers: { 'cache-status': cacheStatus() } } : response;
  });
  url = await peer.start();
});

afterEach(async () => {
  await peer.stop();
  rmSync(folder, { recursive: true, force: true });
});

const rowsOf = (client: number): string[] =>
  readFileSync(join(folder, `client-${client}.csv`), 'utf8')
    .trimEnd()
    .split('\n')
    .slice(1);

describe('runFleet (the load-testing client)', () => {
  it('performs one run with all clients for each order probability, and reads each order back', async () => {
    const report = await runFleet({ url, clients: 3, requests: 10, probs: [0, 0.5, 1], seed: 1 });

    expect(report).toMatchObject({ ok: true, seed: 1, out: null });
    expect(report.runs.map(({ prob, queries, orders }) => [prob, queries, orders.placed])).toEqual([
      [0, 30, 0],
      [0.5, 30, 15],
      [1, 30, 30],
    ]);
    expect(report.runs[1]?.latency).toMatchObject({ query: { count: 30 }, order: { count: 15 } });
  });

  it('reports the latency of order lookups', async () => {
    const report = await runFleet({ url, clients: 1, requests: 20, probs: [0, 1], seed: 1 });

    expect(report.runs.map(({ latency }) => latency.lookup?.count)).toEqual([0, 20]);
    expect(reportText(report)).toMatch(/lookups +p50.*\n +1 +20 +\d/);
    expect(fleetPage(report)).toContain('Order lookups');
  });

  it.each([
    [[0], false],
    [[0, 1], true],
  ])('warns about the warm-up, and names npm run evaluate, only in a sweep: %j', async (probs, warns) => {
    const report = await runFleet({ url, clients: 1, requests: 1, probs, seed: 1 });

    expect([reportText(report), fleetPage(report)].map((text) => /warm-up.*npm run evaluate/.test(text))).toEqual([
      warns,
      warns,
    ]);
  });

  it('reports the hit rate of each probability, from the queries of that run alone', async () => {
    let queries = 0;
    cacheStatus = () => (++queries <= 15 ? 'frontend; hit; ttl=59' : 'frontend; fwd=uri-miss; stored');

    const report = await runFleet({ url, clients: 2, requests: 5, probs: [0, 0.5, 1], seed: 1 });

    expect(report.runs.map(({ cache }) => cache)).toEqual([10, 5, 0].map((hits) => ({ hits, misses: 10 - hits })));
    expect(reportText(report)).toMatch(/^prob +hit rate +queries.*\n +0 +100% +10 .*\n +0.5 +50% +10 .*\n +1 +0% +10 /);
    expect(fleetPage(report)).toMatch(/hit rate.*>100%<.*>50%<.*>0%</s);
  });

  it('reports no hit rate for a store that sends no Cache-Status', async () => {
    const report = await runFleet({ url, clients: 1, requests: 5, probs: [0, 1], seed: 1 });

    expect(reportText(report) + fleetPage(report)).not.toContain('hit rate');
  });

  it('stops at its time limit, with all orders verified', async () => {
    const report = await runFleet({ url, clients: 2, requests: 50_000, seconds: 0.3, probs: [0.5], seed: 1 });

    const [run] = report.runs;
    expect(report).toMatchObject({ ok: true, interrupted: false });
    expect(run?.orders).toMatchObject({ placed: store.fake.orders.length, unverified: 0 });
    expect(run?.queries).toBeLessThan(100_000);
    expect(run?.course.slices.reduce((sum, { orders }) => sum + orders, 0)).toBe(run?.orders.placed);
  });

  it('gives each client one connection and one session id', async () => {
    await runFleet({ url, clients: 4, requests: 10, probs: [0.5], seed: 1 });

    expect(peer.connections).toBe(4);
    expect(store.sessions.size).toBe(4);
  });

  it('assigns the clients to the frontend URLs round-robin', async () => {
    const second = new LoopbackPeer((call) => store.fake.respond(call));
    try {
      const report = await runFleet({
        url: [url, await second.start()],
        clients: 5,
        requests: 4,
        probs: [0.5],
        seed: 1,
      });

      expect(report.ok).toBe(true);
      expect([peer.connections, second.connections]).toEqual([3, 2]);
    } finally {
      await second.stop();
    }
  });

  it('writes a row for each acknowledged order into the CSV file of the client that placed it', async () => {
    await runFleet({ url, clients: 2, requests: 5, probs: [1], seed: 1, out: folder });

    const rows = [...rowsOf(1), ...rowsOf(2)];
    expect(rows.map((row) => Number(row.split(',')[0])).sort((a, b) => a - b)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    for (const row of rows) {
      const [number, name, quantity] = row.split(',');
      expect(store.fake.orders[Number(number)]).toMatchObject({ name, quantity: Number(quantity) });
    }
  });

  it('retries an order whose outcome the previous run left unknown, and places it only once', async () => {
    store.fake.faults.push({ kind: 'break_connection' }, problem(503, 'no-leader'));
    const retry = { retriesMax: 1, retryDelayMs: 1 };

    const first = await runFleet({ url, clients: 1, requests: 1, probs: [1], seed: 1, out: folder, retry });
    const second = await runFleet({ url, clients: 1, requests: 0, probs: [0], seed: 1, out: folder, retry });

    expect(first).toMatchObject({ ok: false, runs: [{ orders: { placed: 0, unresolved: 1 }, retries: 1 }] });
    expect(second).toMatchObject({ ok: true, runs: [{ orders: { placed: 1, resumed: 1 } }] });
    expect(store.fake.orders).toHaveLength(1);
    expect(rowsOf(1)).toHaveLength(1);
  });

  it('requests the same products and orders for the same seed, with new idempotency keys', async () => {
    const options = { url, clients: 1, requests: 20, probs: [0.5], seed: 9 };
    await runFleet(options);
    await runFleet(options);

    const [first, second] = [store.fake.orders.slice(0, 10), store.fake.orders.slice(10)];
    expect(second.map(({ name, quantity }) => [name, quantity])).toEqual(
      first.map(({ name, quantity }) => [name, quantity]),
    );
    expect(new Set(store.fake.keysSeen).size).toBe(20);
  });

  it('retries the initial product list request when the store responds with 503', async () => {
    store.faultyLists = 2;

    const report = await runFleet({
      url,
      clients: 1,
      requests: 2,
      probs: [0],
      seed: 1,
      retry: { retriesMax: 2, retryDelayMs: 1 },
    });

    expect(report.runs[0]?.queries).toBe(2);
  });

  it('still recognizes the store, and retries its orders, after a proxy’s 408 for the first request', async () => {
    store.lateCalls = 1;
    store.fake.faults.push({ kind: 'break_connection' });
    const retry = { retriesMax: 2, retryDelayMs: 1 };

    const report = await runFleet({ url, clients: 1, requests: 1, probs: [1], seed: 1, retry });

    expect(report.runs[0]?.orders.placed).toBe(1);
  });

  it('ends early with a partial report when it is interrupted', async () => {
    const interruption = new AbortController();

    const report = await runFleet({
      url,
      clients: 2,
      requests: 1000,
      probs: [1, 1],
      seed: 1,
      onVisit: () => {
        if (store.fake.orders.length >= 10) interruption.abort();
      },
      signal: interruption.signal,
    });

    const [run] = report.runs;
    expect(report).toMatchObject({ interrupted: true, visitsPlanned: 4000, runs: [{ mismatches: [], prob: 1 }] });
    expect(run?.orders.placed).toBe(store.fake.orders.length);
    expect(run?.orders).toMatchObject({ unverified: 0, unresolved: 0 });
  });

  it('throws STORE_UNREACHABLE when the server at the URL returns no product list', async () => {
    store.isForeign = true;

    await expect(runFleet({ url, clients: 1, requests: 1, probs: [0], seed: 1 })).rejects.toMatchObject({
      code: 'STORE_UNREACHABLE',
      message: expect.stringContaining('does not return a product list'),
    });
  });

  it('throws RECORDS_UNUSABLE when the output folder cannot be created', async () => {
    const file = join(folder, 'file');
    writeFileSync(file, '');

    await expect(runFleet({ url, clients: 1, requests: 1, probs: [1], seed: 1, out: file })).rejects.toMatchObject({
      code: 'RECORDS_UNUSABLE',
      message: expect.stringMatching(/EEXIST.*ordered nothing.*--out/),
    });
  });

  it('throws STORE_UNREACHABLE with a hint when nothing listens at the URL', async () => {
    await peer.stop();

    await expect(runFleet({ url, clients: 1, requests: 1, probs: [0], seed: 1 })).rejects.toMatchObject({
      code: 'STORE_UNREACHABLE',
      message: expect.stringMatching(/npm start.*--url/),
    });
  });
});
