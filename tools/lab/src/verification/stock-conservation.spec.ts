import { describe, expect, it } from '@jest/globals';
import type { ProductAudit } from '@toystore/contracts';
import { checkProduct, stockViolations } from './stock-conservation.js';

describe('the stock conservation check for a toy whose stock was adjusted manually or that was removed', () => {
  it.each<[Partial<ProductAudit>, string[]]>([
    [{ adjusted: 5, current: 12 }, []],
    [{ adjusted: -7, current: 0, removed: true }, []],
    [{ adjusted: -2, current: 7 }, ['10 initial + 0 restocked − 2 adjusted − 3 sold = 5, but the stock is 7.']],
    [{ current: 7, removed: true }, ['It was removed, but the stock is 7.']],
  ])(
    'requires the stock to equal initial + restocked + adjusted − sold, and to be 0 after removal (figures %j, violations %j)',
    (figures, details) => {
      const verdict = checkProduct({ name: 'tux', initial: 10, restocked: 0, sold: 3, current: 7, ...figures });

      expect(stockViolations([verdict]).map(({ detail }) => detail)).toEqual(details);
    },
  );
});
