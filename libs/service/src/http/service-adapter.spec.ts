import { expect, it } from '@jest/globals';

import { ServiceAdapter } from './service-adapter.js';

it('ServiceAdapter reports middleware even if none was added, so that no caller skips any', () => {
  expect(new ServiceAdapter('public')).toHaveProperty('hasMiddleware', true);
});
