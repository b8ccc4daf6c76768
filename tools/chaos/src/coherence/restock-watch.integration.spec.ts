import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import { lengthenDeadlines } from '@toystore/harness';
import { StockBound } from '../verdict/stock-bound.js';
import { ChangeClock } from './change-clock.js';
import { watchRestocks } from './restock-watch.js';

/**
 * A frontend's reaction to one poll: the product list at a catalog sequence number, an error response, or a dropped
 * connection.
 */
type Poll = { readonly sequence: number; readonly stock: Readonly<Record<string, number>> } | 'refused' | 'cut';

// Each scripted response is sent only once, so a stall must not make its poll time out.
lengthenDeadlines(UndiciTransport);

const servers: Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await new Promise((resolve) => server.close(resolve));
});

/** Starts a fake frontend that gives these responses in order, and stops the watcher at the last one. */
async function frontend(polls: readonly Poll[], stop: AbortController): Promise<string> {
  let requested = 0;
  const server = createServer((request, response) => {
    const poll = polls[requested++] ?? 'refused';
    if (requested >= polls.length) stop.abort();
    if (poll === 'cut') request.socket.destroy();
    else if (poll === 'refused') response.writeHead(503).end();
    else {
      const data = Object.entries(poll.stock).map(([name, quantity]) => ({ name, price: 1, quantity }));
      response.writeHead(200, { etag: `"1.${poll.sequence}"` }).end(JSON.stringify({ data }));
    }
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Three units of each product, all of them sold. */
function soldOut(): StockBound {
  const bound = new StockBound();
  for (const name of ['tux', 'fox']) {
    bound.learn(name, 3);
    bound.attempted(name, 3);
    bound.sold(name, 3, { epoch: 1, sequence: 9 });
  }
  return bound;
}

async function watch(polls: readonly Poll[], bound: StockBound) {
  const stop = new AbortController();
  const changeClock = new ChangeClock();
  const restocks = await watchRestocks({
    frontends: [{ name: 'frontend', url: await frontend(polls, stop) }],
    products: ['tux', 'fox'],
    bound,
    changeClock,
    stop: stop.signal,
  });
  return { restocks, isFresh: (name: string) => changeClock.isFresh(name, performance.now() - 1_000) };
}

describe('watchRestocks, which polls the product list to track restocks in a chaos test', () => {
  const before: Poll = { sequence: 10, stock: { tux: 0, fox: 0 } };
  const oneRound: Poll = { sequence: 12, stock: { tux: 3, fox: 0 } };
  const twoRounds: Poll = { sequence: 14, stock: { tux: 3, fox: 3 } };

  it('treats a restock as complete once a later poll shows that the catalog has made further restocks', async () => {
    const bound = soldOut();

    const { restocks, isFresh } = await watch([before, oneRound, twoRounds], bound);

    expect(restocks).toBe(1);
    expect(bound.known('tux')).toEqual({ position: 4, version: { epoch: 1, sequence: 11 } });
    expect(bound.known('fox').position).toBe(3);
    expect([isFresh('tux'), isFresh('fox')]).toEqual([true, false]);
  });

  it('does not count the most recent restocks, which the catalog may not have acknowledged yet', async () => {
    const bound = soldOut();

    const { restocks } = await watch([before, twoRounds], bound);

    expect(restocks).toBe(0);
    expect([bound.known('tux').position, bound.known('fox').position]).toEqual([3, 3]);
  });

  it('continues when a frontend returns an error or does not respond', async () => {
    const bound = soldOut();

    const { restocks } = await watch([before, 'refused', oneRound, 'cut', twoRounds], bound);

    expect(restocks).toBe(1);
  });
});
