import { describe, expect, it } from '@jest/globals';
import { ConnectionFailedError } from '@toystore/contracts';
import { readFrontendConfig } from '../config/frontend.config.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';

const refused = new ConnectionFailedError(
  { receiver: 'catalog', method: 'GET', path: '/store' },
  { definite: true, cause: 'refused' },
);

describe('GET /store', () => {
  it.each([
    { stored: 'EUR', own: '', shown: 'EUR' },
    { stored: 'EUR', own: 'GBP', shown: 'EUR' },
    { stored: 'USD', own: 'GBP', shown: 'USD' },
    { stored: undefined, own: 'GBP', shown: 'GBP' },
    { stored: undefined, own: '', shown: 'USD' },
  ])('reports $shown if the catalog has stored $stored, and CURRENCY is "$own"', async ({ stored, own, shown }) => {
    const catalog = Object.assign(new MemoryCatalog(), { currency: stored });
    const application = await publicApp({ catalog, env: { CURRENCY: own } });

    const store = await application.inject('/store');
    await application.close();

    expect(store.json()).toEqual({ data: { currency: shown } });
    expect(store.headers['cache-control']).toBe('no-cache');
  });

  it.each([
    { own: '', before: 503 },
    { own: 'GBP', before: 'GBP' },
  ])('follows the catalog, and reports $before until it responds if CURRENCY is "$own"', async ({ own, before }) => {
    const catalog = new MemoryCatalog();
    const application = await publicApp({ catalog, env: { CURRENCY: own } });
    const shownWith = async (state: Partial<MemoryCatalog>) => {
      Object.assign(catalog, { failure: undefined }, state);
      const response = await application.inject('/store');
      return response.statusCode === 200 ? response.json().data.currency : response.statusCode;
    };

    const shown = [
      await shownWith({ failure: refused }),
      await shownWith({ currency: 'EUR' }),
      await shownWith({ currency: 'JPY' }),
      await shownWith({ failure: refused }),
    ];
    await application.close();

    expect(shown).toEqual([before, 'EUR', 'JPY', 'JPY']);
  });

  it('responds while a read from the catalog hangs', async () => {
    const catalog = Object.assign(new MemoryCatalog(), { getCurrency: () => new Promise(() => undefined) });
    const application = await publicApp({ catalog });

    const store = await application.inject('/store');
    await application.close();

    expect(store.statusCode).toBe(503);
  });
});

describe('the CURRENCY setting', () => {
  it.each(['eur', 'EURO', '€', 'ABC', 'EUR"'])('is rejected when it is %j, which is not an ISO 4217 code', (code) => {
    expect(() => readFrontendConfig({ CURRENCY: code })).toThrow(/CURRENCY.*ISO 4217/);
  });
});
