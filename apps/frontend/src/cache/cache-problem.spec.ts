import { describe, expect, it } from '@jest/globals';
import { GatewayTimeoutException, NotFoundException, ServiceUnavailableException } from '@nestjs/common';
import { CacheOverloadedError } from '@quorumkit/cache';
import { CatalogReader } from '../catalog/catalog-reader.js';
import { publicApp } from '../testing/public-app.js';
import { cacheProblem } from './cache-problem.js';

describe('an error of the cache', () => {
  it('becomes a 503 with a retry delay when too many loads are in flight', () => {
    const rejection = new ServiceUnavailableException('x', { cause: new CacheOverloadedError('tux' as never, 1) });

    expect(cacheProblem(rejection)).toMatchObject({ code: 'unavailable', status: 503, extra: { retryAfterMs: 1000 } });
  });

  it('becomes a 503 with a retry delay when a load times out', async () => {
    const application = await publicApp();
    application.get(CatalogReader).product = () => new Promise(() => undefined);

    const response = await application.inject('/products/tux').finally(() => application.close());

    expect([response.statusCode, response.headers['retry-after']]).toEqual([503, '1']);
  }, 60_000);

  it.each([new NotFoundException(), new ServiceUnavailableException(), new GatewayTimeoutException(), new TypeError()])(
    'is not an error of the application: %s',
    (error) => {
      expect(cacheProblem(error)).toBeUndefined();
    },
  );
});
