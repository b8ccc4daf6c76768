import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { MemoryStorage } from '../../testing/memory-storage.js';
import { Checkout, type Pending } from './checkout.js';
import { JsonStorage } from './json-storage.js';
import { OpenPurchases } from './open-purchases.js';

const dayMs = 24 * 60 * 60 * 1000;
const purchase = { name: 'fox', quantity: 3, key: 'k', offer: { price: 1.15, currency: 'EUR' } };
const problem =
  (status: number, name: string, headers = {}) =>
  (): Response =>
    Response.json({ type: `urn:toystore:problem:${name}` }, { status, headers });

const definite = {
  placed: () => Response.json({ data: { order_number: 7 } }),
  'too little stock': problem(400, 'insufficient-stock'),
  'an unknown toy': problem(404, 'unknown-product'),
  'a higher price': problem(409, 'price-too-high'),
};
const invalid = problem(400, 'validation-failed');
const indefinite = {
  'no response': (): Response => {
    throw new TypeError('Failed to fetch');
  },
  '408': problem(408, 'request-timeout'),
  '422': problem(422, 'key-reused'),
  '429': problem(429, 'overloaded'),
  '503': problem(503, 'no-leader'),
  '504': problem(504, 'outcome-unknown'),
  'a proxy’s 400': () => new Response('Bad Request', { status: 400 }),
  'a proxy’s 404': () => Response.json(null, { status: 404 }),
  'a proxy’s 200': () => new Response('<html>'),
};

describe('Checkout', () => {
  let open: OpenPurchases;
  let currency: string | undefined;
  let sent: { key?: string; maxCost?: string; atMs: number; isKept: boolean }[];
  let closing: AbortController;
  beforeEach(() => {
    jest.useFakeTimers({ now: 0 });
    const storage = new MemoryStorage();
    const json = new JsonStorage(() => storage as never);
    open = new OpenPurchases(json, json, '/');
    [currency, sent, closing] = ['EUR', [], new AbortController()];
  });
  afterEach(() => {
    jest.restoreAllMocks();
    jest.useRealTimers();
  });

  /** The last response is repeated. */
  async function submit(responses: (() => Response)[], known: Pending = { kind: 'not_sent' }) {
    jest.spyOn(globalThis, 'fetch').mockImplementation(async (path, init) => {
      if (path === 'store') return Response.json({ data: { currency } });
      const { 'idempotency-key': key, 'max-cost': maxCost } = init?.headers as Record<string, string>;
      sent.push({ key, maxCost, atMs: Date.now(), isKept: open.find('k') !== undefined } as never);
      return (responses[sent.length - 1] ?? responses.at(-1)!)();
    });
    const outcome = new Checkout(open, () => undefined).submit(purchase, {
      known,
      signal: closing.signal,
      onRetry: () => undefined,
    });
    await jest.runAllTimersAsync();
    return outcome;
  }

  describe.each(Object.entries(indefinite))('after %s', (_name, first) => {
    it.each(Object.entries(definite))(
      'retries under the same key, and accepts the stored outcome: %s',
      async (name, second) => {
        const outcome = await submit([first, second]);

        expect([outcome.kind, open.all()]).toEqual([name === 'placed' ? 'placed' : 'rejected', []]);
        expect(sent).toMatchObject(Array(2).fill({ key: 'k', maxCost: '3.45', isKept: true }));
      },
    );

    it.each(Object.entries({ ...indefinite, invalid }))(
      'keeps the key if every retry ends with: %s',
      async (_other, second) => {
        const outcome = await submit([first, second]);

        expect([outcome, sent.length]).toEqual([{ kind: 'unconfirmed', sinceMs: 0 }, 5]);
        expect(open.all()).toMatchObject([{ purchase, sinceMs: 0 }]);
      },
    );
  });

  it('accepts the store’s 400 for the only attempt', async () => {
    expect([(await submit([invalid])).kind, sent.length, open.all()]).toEqual(['invalid', 1, []]);
  });

  it('does not accept that 400 if another tab has sent the order in the meantime', async () => {
    const shared = (): Response => (open.keep({ purchase, sinceMs: 0, isShared: true }), invalid());

    expect([(await submit([shared])).kind, open.all().length]).toEqual(['unconfirmed', 1]);
  });

  it('sends nothing while the currency is unknown, and casts no doubt on that', async () => {
    currency = undefined;

    expect([await submit([definite.placed]), sent, open.all()]).toEqual([{ kind: 'not_sent' }, [], []]);
  });

  it('accepts no cost in another currency', async () => {
    currency = 'USD';

    expect(await submit([definite['a higher price']])).toEqual({ kind: 'rejected', reason: 'other_currency' });
    expect(sent).toMatchObject([{ maxCost: '0.00' }]);
  });

  it('waits for Retry-After, but at most 30 s', async () => {
    await submit([
      ...['7', '3600'].map((seconds) => problem(503, 'unavailable', { 'retry-after': seconds })),
      definite.placed,
    ]);

    expect(sent.map(({ atMs }) => atMs)).toEqual([0, 7_000, 37_000]);
  });

  it('stops retrying when the store may have forgotten the key', async () => {
    const known = { kind: 'unconfirmed', sinceMs: 1_500 - dayMs } as const;

    expect([await submit([indefinite['503']], known), sent.length]).toEqual([known, 2]);
  });

  it('stops retrying when the confirmation is closed', async () => {
    setTimeout(() => closing.abort(), 1_500);

    expect([(await submit([indefinite['503']])).kind, sent.length, open.all().length]).toEqual(['unconfirmed', 2, 1]);
  });
});
