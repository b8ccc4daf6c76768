import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { parsePriceCents, priceCentsMax, toCents, toDecimal } from './price.js';

describe('price conversion', () => {
  it.each([
    ['25.99', 2599],
    ['25.9', 2590],
    ['25', 2500],
    ['0', 0],
    ['0.05', 5],
    ['0.29', 29],
    ['1.15', 115],
    ['99999999.99', priceCentsMax],
  ])('parses %s to the exact number of cents', (raw, cents) => {
    expect(parsePriceCents(raw)).toBe(cents);
  });

  it.each(['', '-1', '+1', '1.', '.5', '1.234', '01', '1e2', ' 1', '1,5', 'NaN', '99999999999'])(
    'rejects the invalid price %j',
    (raw) => {
      expect(parsePriceCents(raw)).toBeUndefined();
    },
  );

  it('converts any number of cents to a decimal number and back without loss', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: priceCentsMax }), (cents) => {
        const shown = JSON.stringify(toDecimal(cents));

        expect(parsePriceCents(shown)).toBe(cents);
        expect(toCents(JSON.parse(shown) as number)).toBe(cents);
      }),
    );
  });

  it.each([[0.001], [-1], [1.005], [Number.NaN], [Number.POSITIVE_INFINITY]])(
    'returns undefined when converting the invalid price %d to cents',
    (price) => {
      expect(toCents(price)).toBeUndefined();
    },
  );
});
