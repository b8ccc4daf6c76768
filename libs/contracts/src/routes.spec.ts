import { describe, expect, it } from '@jest/globals';

import { parseDeadlineMs, productPath } from './routes.js';

describe('the route helpers', () => {
  it('productPath encodes a product name into a single path segment', () => {
    expect(productPath('a/b?c #%é')).toBe('/products/a%2Fb%3Fc%20%23%25%C3%A9');
  });

  it.each([
    ['0', 0],
    ['900', 900],
    ['999999999', 60_000],
  ])('parseDeadlineMs parses a whole number of milliseconds and caps it at 60 s: %s', (raw, ms) => {
    expect(parseDeadlineMs(raw)).toBe(ms);
  });

  it.each(['', '-1', '1.5', '1e3', 'soon', undefined, ['1'], '9'.repeat(10)])(
    'parseDeadlineMs returns undefined for anything but a string of one to nine digits: %j',
    (raw) => {
      expect(parseDeadlineMs(raw)).toBeUndefined();
    },
  );
});
