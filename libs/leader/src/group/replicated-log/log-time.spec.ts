import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import {
  type LogTime,
  type TimeStamp,
  advanceLogTime,
  advanceToWallClock,
  beforeTheFirstEntry,
  slewRatio,
} from './log-time.js';

const hour = 3_600_000;
const day = 24 * hour;
const noon = Date.UTC(2030, 0, 1, 12);

/**
 * One entry: whether a new leader proposes it, how long after that leader's previous entry, and at what wall clock
 * time.
 */
interface Step {
  readonly isNewLeader: boolean;
  readonly afterMs: number;
  readonly wallMs: number;
}

const anyStep: fc.Arbitrary<Step> = fc.record({
  isNewLeader: fc.boolean(),
  afterMs: fc.oneof(fc.nat(5), fc.nat(10_000), fc.nat(3 * day)),
  // The wall clock is correct, off by days, or wildly wrong.
  wallMs: fc.oneof(
    fc.constant(noon),
    fc.integer({ min: noon - 9 * day, max: noon + 9 * day }),
    fc.integer({ min: -noon, max: 100 * noon }),
  ),
});

/** Returns the replicated clock (`LogTime`) after each entry, with the leaders' total monotonic time until then. */
function run(steps: readonly Step[]): { readonly time: LogTime; readonly measuredMs: number }[] {
  let time = beforeTheFirstEntry;
  let stamp: TimeStamp = { wallMs: 0, term: 1, leadingMs: 0 };
  let measuredMs = 0;
  return steps.map(({ isNewLeader, afterMs, wallMs }) => {
    stamp = {
      wallMs,
      term: stamp.term + (isNewLeader ? 1 : 0),
      leadingMs: (isNewLeader ? 0 : stamp.leadingMs) + afterMs,
    };
    time = advanceLogTime(time, stamp, stamp.term);
    measuredMs += afterMs;
    return { time, measuredMs };
  });
}

describe('log time (the clock that replicas derive from the timestamps of log entries)', () => {
  it("deviates by at most one hour per day from the elapsed time that the leaders' monotonic clocks measure, whatever the wall clocks show", async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { minLength: 2, maxLength: 30 }), fc.nat(), fc.nat(), (steps, one, other) => {
        const times = run(steps);
        const [earlier, later] = [one % steps.length, other % steps.length].sort((left, right) => left - right) as [
          number,
          number,
        ];
        const passed = (times[later]?.time.ms ?? 0) - (times[earlier]?.time.ms ?? 0);
        const measured = (times[later]?.measuredMs ?? 0) - (times[earlier]?.measuredMs ?? 0);
        const rounding = 1;

        expect(passed).toBeGreaterThanOrEqual(measured * (1 - slewRatio) - rounding);
        expect(passed).toBeLessThanOrEqual(measured * (1 + slewRatio) + rounding);
      }),
    );
  });

  it('never decreases, even if the timestamps are in an order that no leader would produce', async () => {
    const anyStamp = fc.record({
      wallMs: fc.integer({ min: -noon, max: 100 * noon }),
      term: fc.nat(3),
      leadingMs: fc.nat(day),
    });
    await fc.assert(
      fc.property(fc.array(fc.tuple(anyStamp, fc.nat(3)), { maxLength: 30 }), (entries) => {
        let time = beforeTheFirstEntry;
        for (const [stamp, entryTerm] of entries) {
          const next = advanceLogTime(time, stamp, entryTerm);
          expect(next.ms).toBeGreaterThanOrEqual(time.ms);
          time = next;
        }
      }),
    );
  });

  it('starts at the wall clock time of the leader that proposes the first command', () => {
    expect(advanceLogTime(beforeTheFirstEntry, { wallMs: noon, term: 3, leadingMs: 20 }, 3)).toEqual({
      ms: noon,
      term: 3,
      leadingMs: 20,
    });
  });

  it('catches up by one hour per day after falling a day behind the wall clock', () => {
    const before: LogTime = { ms: noon, term: 1, leadingMs: 0 };
    const wallMs = (leadingMs: number): number => noon + day + leadingMs;
    let time = before;
    for (let leadingMs = 0; leadingMs <= 25 * day; leadingMs += hour) {
      time = advanceLogTime(time, { wallMs: wallMs(leadingMs), term: 2, leadingMs }, 2);
      if (leadingMs === day) expect(Math.round(time.ms)).toBe(noon + day + hour);
    }

    expect(Math.round(time.ms)).toBe(wallMs(25 * day));
  });

  it("runs slower by one hour per day, instead of jumping back, while it is ahead of the leader's wall clock", () => {
    const ahead: LogTime = { ms: noon + 25 * hour, term: 1, leadingMs: 0 };

    const time = advanceLogTime(ahead, { wallMs: noon + day, term: 1, leadingMs: day }, 1);

    expect(Math.round(time.ms)).toBe(noon + 25 * hour + 23 * hour);
  });

  it("ignores a timestamp taken in an earlier term than its entry's, because the timestamp counts from the start of the wrong term", () => {
    const before: LogTime = { ms: noon, term: 4, leadingMs: 50 };

    expect(advanceLogTime(before, { wallMs: noon + 30 * day, term: 4, leadingMs: 30 * day }, 5)).toBe(before);
  });

  it('follows the wall clock, but only forward, for old-format entries without a monotonic timestamp', () => {
    const before: LogTime = { ms: noon, term: 0, leadingMs: 0 };

    expect(advanceToWallClock(before, noon + day).ms).toBe(noon + day);
    expect(advanceToWallClock(before, noon - day).ms).toBe(noon);
  });
});
