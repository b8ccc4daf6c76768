import { describe, expect, it } from '@jest/globals';
import { GatewayTimeoutException, NotFoundException, ServiceUnavailableException } from '@nestjs/common';
import { CacheOverloadedError } from '@quorumkit/cache';
import { CatalogReader } from '../catalog/catalog-reader.js';
import { publicApp } from '../testing/public-app.js';
import { cacheRefusal } from './cache-refusal.js';

describe('a refusal of the cache', () => {
  it('is a 503 that says when to try again, when too many loads are in flight', () => {
    const refusal = new ServiceUnavailableException('x', { cause: new CacheOverloadedError('tux' as never, 1) });

    expect(cacheRefusal(refusal)).toMatchObject({ code: 'unavailable', status: 503, extra: { retryAfterMs: 1000 } });
  });

  it('is a 503 that says when to try again, when a load times out', async () => {
    const application = await publicApp();
    application.get(CatalogReader).product = () => new Promise(() => undefined);

    const response = await application.inject('/products/tux').finally(() => application.close());

    expect([response.statusCode, response.headers['retry-after']]).toEqual([503, '1']);
  }, 60_000);

  it.each([new NotFoundException(), new ServiceUnavailableException(), new GatewayTimeoutException(), new TypeError()])(
    'is not an error of the application: %s',
    (error) => {
      expect(cacheRefusal(error)).toBeUndefined();
    },
  );
});
