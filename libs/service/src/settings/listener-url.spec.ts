import { describe, expect, it } from '@jest/globals';

import { listenerUrl } from './listener-url.js';

describe('listenerUrl', () => {
  it.each([
    ['127.0.0.1', 'http://127.0.0.1:8080'],
    ['localhost', 'http://localhost:8080'],
    ['::1', 'http://[::1]:8080'],
    ['0.0.0.0', 'http://127.0.0.1:8080'],
    ['::', 'http://[::1]:8080'],
  ])(
    'builds a URL that a client can connect to, using loopback for a wildcard bind address (%s gives %s)',
    (host, url) => {
      expect(listenerUrl(host, 8080)).toBe(url);
    },
  );
});
