import { afterEach, describe, expect, it, jest } from '@jest/globals';
import {
  type CallOptions,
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

/** A reader whose catalog never responds. `deadlines` lists the deadline of each request. */
function readerOverSilence() {
  jest.useFakeTimers();
  const deadlines: (number | undefined)[] = [];
  const hang = (options?: CallOptions): Promise<never> => {
    deadlines.push(options?.deadlineMs);
    return Promise.reject(timedOut);
  };
  const getProduct = (_: string, options?: CallOptions): Promise<never> => hang(options);
  return { reader: new CatalogReader({ getProduct, listProducts: hang, getCurrency: hang }), deadlines };
}

afterEach(() => void jest.useRealTimers());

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

  it('gives a short deadline to a read that was queued behind one that timed out', async () => {
    const { reader, deadlines } = readerOverSilence();

    const [, queued] = await Promise.all([reader.currency(), reader.currency()]);

    expect(queued).toMatchObject({ detail: expect.stringContaining('within 3000 ms') });
    expect(deadlines).toEqual([3000, 250]);
  });

  it('shortens the deadline only for the same data, and only for 250 ms after a full timeout', async () => {
    const { reader, deadlines } = readerOverSilence();
    await reader.product('fox');

    jest.advanceTimersByTime(249);
    await reader.product('fox');
    await reader.product('tux');
    jest.advanceTimersByTime(1);
    await reader.product('fox');

    expect(deadlines).toEqual([3000, 250, 3000, 3000]);
  });

  it('throws when the catalog responds with 500, instead of returning the result "unavailable"', async () => {
    await expect(readerOver(serverError).answer).rejects.toBe(serverError);
  });
});
