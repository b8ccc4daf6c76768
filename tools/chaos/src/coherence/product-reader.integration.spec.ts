import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { until } from '@toystore/harness';
import { Prng } from '@toystore/simulate/world/prng';
import { StockBound } from '../verdict/stock-bound.js';
import { readProducts } from './product-reader.js';
import { ReadTally } from './read-tally.js';
import { ChangeClock } from './change-clock.js';

const depth = 4;
let server: Server;
let stop: AbortController;
let reading: Promise<void>;
let tally: ReadTally;
let bound: StockBound;

/** Starts a fake frontend that sells `tux`, and one reader that is connected to it. */
async function readFrom(answer: (response: ServerResponse, request: number) => void): Promise<void> {
  let requests = 0;
  server = createServer((_request, response) => answer(response, (requests += 1)));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  stop = new AbortController();
  tally = new ReadTally();
  bound = new StockBound();
  bound.learn('tux', 100);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const frontend = { name: 'frontend-2', url };
  const random = Prng.fromState(1);
  reading = readProducts({
    frontend,
    products: ['tux'],
    random,
    bound,
    changeClock: new ChangeClock(),
    tally,
    depth,
    stop: stop.signal,
  });
}

/** Stops the reader's check for a stalled frontend, which exceeds `depth` whenever this process stalls for 150 ms. */
function suspendStallCheck(): void {
  jest.useFakeTimers({
    doNotFake: ['nextTick', 'setImmediate', 'setTimeout', 'clearTimeout', 'performance', 'hrtime'],
  });
}

function show(response: ServerResponse, quantity: number, cacheStatus = 'frontend; hit; ttl=59'): void {
  const body = JSON.stringify({ data: { name: 'tux', price: 9.99, quantity } });
  response.writeHead(200, { 'cache-status': cacheStatus, 'content-length': body.length }).end(body);
}

afterEach(async () => {
  stop.abort();
  await reading.catch(() => undefined);
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  jest.useRealTimers();
});

describe("readProducts, the chaos test's reader that checks responses for stale stock", () => {
  it('accepts responses that reflect every acknowledged sale', async () => {
    await readFrom((response, request) => show(response, 97, request % 2 === 0 ? undefined : 'frontend; fwd=uri-miss'));
    bound.attempted('tux', 3);
    bound.sold('tux', 3);

    await until(() => tally.checked > 100);

    expect(tally.wrong).toEqual([]);
    const reads = tally.at('frontend-2');
    expect(reads.checked).toBe(tally.checked);
    expect(Math.abs(reads.checked - 2 * reads.hits)).toBeLessThanOrEqual(1);
  });

  it('reports every response that does not reflect a sale acknowledged before the request was sent', async () => {
    suspendStallCheck();
    await readFrom((response) => show(response, 100));
    await until(() => tally.checked > 20);
    expect(tally.wrong).toEqual([]);

    bound.attempted('tux', 3);
    bound.sold('tux', 3);
    const before = tally.checked;
    await until(() => tally.checked > before + 3 * depth);

    // Reads that were in flight when the sale was acknowledged may show the old or the new stock.
    expect(tally.wrongCount).toBeGreaterThanOrEqual(tally.checked - before - depth);
    expect(tally.wrong[0]).toMatch(/^frontend-2, from its cache, .* shown 100 × tux; .* had left 97/);
  });

  it('keeps sending requests to a stalled frontend, and requires their responses to reflect the sales made meanwhile', async () => {
    const held: ServerResponse[] = [];
    let isStalled = true;
    await readFrom((response) => (isStalled ? held.push(response) : show(response, 97)));
    await until(() => held.length >= depth);
    bound.attempted('tux', 3);
    bound.sold('tux', 3);
    const before = held.length;
    // Wait for two more requests. At most one of them was already in flight when the sale was acknowledged.
    await until(() => held.length >= before + 2);

    isStalled = false;
    for (const response of held) show(response, 100);
    await until(() => tally.checked >= held.length);

    expect(tally.wrongCount).toBeGreaterThanOrEqual(1);
    expect(tally.wrongCount).toBeLessThanOrEqual(held.length - before);
  });

  it('counts the requests that a crashed frontend never responds to, and reconnects', async () => {
    suspendStallCheck();
    await readFrom((response, request) => (request === 10 ? response.req.socket.destroy() : show(response, 100)));

    await until(() => tally.at('frontend-2').unanswered > 0 && tally.checked > 50);

    expect(tally.at('frontend-2').unanswered).toBeLessThanOrEqual(depth);
    expect(tally.wrong).toEqual([]);
  });

  it('counts error responses without checking their stock', async () => {
    const body = '{"status":503}';
    await readFrom((response, request) =>
      request <= 6 ? response.writeHead(503, { 'content-length': body.length }).end(body) : show(response, 100),
    );

    await until(() => tally.checked > 20);

    expect(tally.at('frontend-2').refused).toBe(6);
  });

  it('fails if the server sends a response that it cannot parse', async () => {
    await readFrom((response) => response.end('a body without a length, in chunks'.repeat(2000)));

    await expect(reading).rejects.toMatchObject({ name: 'UnreadableAnswerError' });
  });
});
