import { describe, expect, it } from '@jest/globals';
import {
  ConnectionFailedError,
  DeadlineExceededError,
  type StockListResult,
  type StockResult,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { CatalogReader } from './catalog-reader.js';

const target = { method: 'GET', path: '/products/fox', receiver: 'catalog' };
const refused = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
const broken = new ConnectionFailedError(target, { definite: false, cause: new Error('ECONNRESET') });
const timedOut = new DeadlineExceededError(target, { deadlineMs: 900, definite: false });
const serverError = new UnexpectedAnswerError(target, { status: 500, reason: 'it failed' });

const stock: StockResult = {
  kind: 'stock',
  stock: { name: 'fox', priceCents: 2999, quantity: 10, epoch: 1, sequence: 2 },
};

function readerOver(...reactions: (StockResult | Error)[]) {
  let requestCount = 0;
  const catalog = {
    getProduct: async (): Promise<StockResult> => {
      const reaction = reactions[requestCount++];
      if (reaction === undefined || reaction instanceof Error)
        throw reaction ?? new Error('The script has no reaction left.');
      return reaction;
    },
    listProducts: async (): Promise<StockListResult> => ({
      kind: 'unavailable',
      detail: 'not in this test',
      retryAfterMs: undefined,
    }),
  };
  return {
    answer: new CatalogReader({ ...catalog, getCurrency: async () => ({ kind: 'currency' }) }).product('fox'),
    requestCount: () => requestCount,
  };
}

describe('CatalogReader', () => {
  it('returns the catalog’s response', async () => {
    await expect(readerOver(stock).answer).resolves.toEqual(stock);
  });

  it('retries once when a keep-alive connection turns out to be closed', async () => {
    await expect(readerOver(broken, stock).answer).resolves.toEqual(stock);
  });

  it.each([
    { circumstance: 'refuses connections', reactions: [refused], requestCount: 1 },
    { circumstance: 'breaks every connection', reactions: [broken, broken], requestCount: 2 },
    { circumstance: 'does not respond in time', reactions: [timedOut], requestCount: 1 },
  ])('returns the result "unavailable" when the catalog $circumstance', async ({ reactions, requestCount }) => {
    const reader = readerOver(...reactions);

    await expect(reader.answer).resolves.toMatchObject({ kind: 'unavailable' });
    expect(reader.requestCount()).toBe(requestCount);
  });

  it('fails the reads that were queued behind one that timed out, but not later ones', async () => {
    let requestCount = 0;
    const hang = () => (requestCount++, Promise.reject(timedOut));
    const reader = new CatalogReader({ getProduct: hang, listProducts: hang, getCurrency: hang });

    const [, queued] = await Promise.all([reader.currency(), reader.currency()]);
    expect([queued, requestCount]).toMatchObject([{ detail: expect.stringContaining('within 3000 ms') }, 1]);
    await new Promise(setImmediate);
    await reader.currency();
    expect(requestCount).toBe(2);
  });

  it('throws when the catalog responds with 500, instead of returning the result "unavailable"', async () => {
    await expect(readerOver(serverError).answer).rejects.toBe(serverError);
  });
});
