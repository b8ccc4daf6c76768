import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { serialsTrackedMax, SerialWindow } from './serial-window.js';

describe('SerialWindow (rejects replayed calls by their serial numbers)', () => {
  it('accepts every serial number at most once, in any order of arrival', async () => {
    const serials = fc.array(fc.oneof(fc.integer({ min: 1, max: 50 }), fc.integer({ min: 1, max: 200_000 })), {
      maxLength: 200,
    });

    await fc.assert(
      fc.property(serials, (order) => {
        const window = new SerialWindow();
        const accepted = order.filter((serial) => window.accept(serial));

        expect(new Set(accepted).size).toBe(accepted.length);
      }),
    );
  });

  it('accepts reordered calls within the window', () => {
    const window = new SerialWindow();

    expect([3, 1, 2, 1000, 4].map((serial) => window.accept(serial))).toEqual([true, true, true, true, true]);
    expect([3, 1, 2, 1000, 4].map((serial) => window.accept(serial))).toEqual([false, false, false, false, false]);
  });

  it('rejects a serial number that is older than the window', () => {
    const window = new SerialWindow();
    window.accept(1);
    window.accept(2 + serialsTrackedMax);

    expect(window.accept(1)).toBe(false);
    expect(window.accept(2)).toBe(false);
    expect(window.accept(3)).toBe(true);
  });

  it('accepts an unseen serial number after a jump of several window sizes', () => {
    const window = new SerialWindow();
    window.accept(5);
    window.accept(5 + serialsTrackedMax * 3);

    expect(window.accept(5 + serialsTrackedMax * 3 - 1)).toBe(true);
  });
});
