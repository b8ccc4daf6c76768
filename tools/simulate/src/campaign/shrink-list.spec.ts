import { describe, expect, it } from '@jest/globals';
import { shrinkList } from './shrink-list.js';

describe('shrinkList, which reduces a failing list of test inputs,', () => {
  const hundred = Array.from({ length: 100 }, (_, position) => position);
  const needing =
    (...needed: readonly number[]) =>
    async (items: readonly number[]): Promise<boolean> =>
      needed.every((item) => items.includes(item));

  it.each([
    ['nothing', []],
    ['one', [42]],
    ['the first', [0]],
    ['the last', [99]],
    ['two that lie apart', [7, 93]],
    ['some', [1, 2, 50, 51, 98]],
  ])('keeps only the items that the failure needs: %s', async (_, needed) => {
    expect(await shrinkList(hundred, needing(...needed))).toEqual(needed);
  });

  it('keeps every item if none can be removed', async () => {
    expect(await shrinkList([1, 2, 3], async () => false)).toEqual([1, 2, 3]);
  });

  it('returns the last list that still failed, so the caller can keep the result of that run', async () => {
    let smallest: readonly number[] = hundred;

    const left = await shrinkList(hundred, async (items) => {
      if (!(await needing(10, 20)(items))) return false;
      smallest = items;
      return true;
    });

    expect(left).toBe(smallest);
  });
});
