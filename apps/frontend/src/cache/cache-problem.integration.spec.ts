import { describe, expect, it } from '@jest/globals';
import { GatewayTimeoutException, NotFoundException, ServiceUnavailableException } from '@nestjs/common';
import { CacheOverloadedError } from '@quorumkit/cache';
import { CatalogReader } from '../catalog/catalog-reader.js';
import { publicApp } from '../testing/public-app.js';
import { cacheProblem } from './cache-problem.js';

describe('cacheProblem (maps cache errors to HTTP error responses)', () => {
  it('returns a 503 with a retry delay when too many cache loads are in flight', () => {
    const rejection = new ServiceUnavailableException('x', { cause: new CacheOverloadedError('tux' as never, 1) });

    expect(cacheProblem(rejection)).toMatchObject({ code: 'unavailable', status: 503, extra: { retryAfterMs: 1000 } });
  });

  it('makes a product request respond with 503 and Retry-After when the cache load times out', async () => {
    const application = await publicApp();
    application.get(CatalogReader).product = () => new Promise(() => undefined);

    const response = await application.inject('/products/tux').finally(() => application.close());

    expect([response.statusCode, response.headers['retry-after']]).toEqual([503, '1']);
  }, 60_000);

  it.each([new NotFoundException(), new ServiceUnavailableException(), new GatewayTimeoutException(), new TypeError()])(
    'returns undefined for an error that did not come from the cache: %s',
    (error) => {
      expect(cacheProblem(error)).toBeUndefined();
    },
  );
});
