import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { ReplayWindow, sessionsPerSenderMax } from './replay-window.js';
import { serialsTrackedMax } from './serial-window.js';

const windowMs = 5000;
const accept = (window: ReplayWindow, serial: number, session = 's', nowMs = 0): boolean =>
  window.accept({ session, serial, timeMs: nowMs, nowMs });

describe('ReplayWindow (rejects replayed calls by their serial numbers)', () => {
  it('accepts every serial number at most once, in any order of arrival', () => {
    const serials = fc.array(fc.oneof(fc.integer({ min: 1, max: 50 }), fc.integer({ min: 1, max: 200_000 })), {
      maxLength: 200,
    });

    fc.assert(
      fc.property(serials, (order) => {
        const window = new ReplayWindow(windowMs);
        const accepted = order.filter((serial) => accept(window, serial));

        expect(new Set(accepted).size).toBe(accepted.length);
      }),
    );
  });

  it('accepts reordered calls within the window', () => {
    const window = new ReplayWindow(windowMs);

    expect([3, 1, 2, 1000, 4].map((serial) => accept(window, serial))).toEqual([true, true, true, true, true]);
    expect([3, 1, 2, 1000, 4].map((serial) => accept(window, serial))).toEqual([false, false, false, false, false]);
  });

  it('rejects a serial number that is older than the window', () => {
    const window = new ReplayWindow(windowMs);
    accept(window, 1);
    accept(window, 2 + serialsTrackedMax);

    expect(accept(window, 1)).toBe(false);
    expect(accept(window, 2)).toBe(false);
    expect(accept(window, 3)).toBe(true);
  });

  it('accepts an unseen serial number after a jump of several window sizes', () => {
    const window = new ReplayWindow(windowMs);
    accept(window, 5);
    accept(window, 5 + serialsTrackedMax * 3);

    expect(accept(window, 5 + serialsTrackedMax * 3 - 1)).toBe(true);
  });

  it("tracks serial numbers separately for each run of the sender's process", () => {
    const window = new ReplayWindow(windowMs);

    expect([accept(window, 1, 'a'), accept(window, 1, 'b'), accept(window, 1, 'a')]).toEqual([true, true, false]);
  });

  it("limits how many runs of one sender's process it tracks, and rejects calls from a further run until a tracked run expires", () => {
    const window = new ReplayWindow(windowMs);
    for (let session = 0; session < sessionsPerSenderMax; session += 1) accept(window, 1, `s${session}`, 0);

    expect(accept(window, 1, 'one more', windowMs)).toBe(false);
    expect(accept(window, 1, 'one more', windowMs + 1)).toBe(true);
  });
});
