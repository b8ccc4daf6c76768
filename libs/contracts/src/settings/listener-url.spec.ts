import { describe, expect, it } from '@jest/globals';

import { listenerUrl } from './listener-url.js';

describe('listenerUrl', () => {
  it.each([
    ['127.0.0.1', 'http://127.0.0.1:8080'],
    ['localhost', 'http://localhost:8080'],
    ['::1', 'http://[::1]:8080'],
    ['0.0.0.0', 'http://127.0.0.1:8080'],
    ['::', 'http://[::1]:8080'],
  ])('converts the bind address %s to the URL %s', (host, url) => {
    expect(listenerUrl(host, 8080)).toBe(url);
  });
});
