import { describe, expect, it } from '@jest/globals';
import { readFrontendConfig } from '../config/frontend.config.js';
import { publicApp } from '../testing/public-app.js';

describe('the CURRENCY setting', () => {
  it('is reported by GET /store and in the OpenAPI document', async () => {
    const application = await publicApp({ env: { CURRENCY: 'EUR' } });

    const [store, document] = [await application.inject('/store'), await application.inject('/docs/openapi.json')];
    await application.close();

    expect(store.json()).toEqual({ data: { currency: 'EUR' } });
    expect(store.headers['cache-control']).toBe('no-cache');
    expect(document.body).toContain('Prices and costs are in EUR.');
  });

  it.each(['eur', 'EURO', '€', 'ABC', 'EUR"'])('is rejected when it is %j, which is not an ISO 4217 code', (code) => {
    expect(() => readFrontendConfig({ CURRENCY: code })).toThrow(/CURRENCY.*ISO 4217/);
  });
});
