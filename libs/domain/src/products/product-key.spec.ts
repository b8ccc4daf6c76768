import { describe, expect, it } from '@jest/globals';
import { productKey, productKeyInPath, productNameIn } from './product-key.js';

describe('the cache key of a product', () => {
  it.each(['tux', 'ball/bat', 'Lego® car (red), 3+', 'café'])('converts back to the name %s', (name) => {
    expect(productNameIn(productKey(name))).toBe(name);
  });

  it('is the same for the composed and the decomposed Unicode form of a name, and undefined for an invalid name', () => {
    expect(productKeyInPath('cafe\u0301')).toBe(productKey('café'));
    expect(productKeyInPath(' ')).toBeUndefined();
    expect(productKeyInPath(undefined)).toBeUndefined();
  });
});
