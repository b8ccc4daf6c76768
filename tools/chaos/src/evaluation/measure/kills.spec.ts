import { describe, expect, it } from '@jest/globals';
import type { Fault } from '../../faults/fault-plan.js';
import { CourseRecorder, type RunReport } from '@toystore/report';
import type { Sighting } from '../evaluation.js';
import { describeKill } from './kills.js';

const now = performance.now();
const epochMs = (sinceNow: number): number => performance.timeOrigin + now + sinceNow;
const kill: Fault = { kind: 'kill', victim: 'leader', which: 0, gapMs: 0, downMs: 300 };
const outage = { fault: kill, names: ['order-3'], counterparts: [], fromMs: now + 1_000, untilMs: now + 3_000 };

function shopping(...orderedAfterMs: readonly number[]): RunReport {
  const course = new CourseRecorder(epochMs(0));
  for (const ms of orderedAfterMs) course.placed(epochMs(ms), 40);
  return { course: course.course() } as RunReport;
}

describe('the replica kills in a performance evaluation', () => {
  it('are reported with the longest gap between orders while the replica was down, ignoring gaps before and after', () => {
    const runs = [shopping(0, 900, 990, 1_140, 1_150, 2_900, 3_010, 9_000)];

    const { withoutOrdersMs, slowestOrderMs } = describeKill(outage, { runs, sightings: [] });

    expect(withoutOrdersMs).toBeGreaterThanOrEqual(1_749);
    expect(withoutOrdersMs).toBeLessThanOrEqual(1_751);
    expect(slowestOrderMs).toBe(40);
  });

  it('are reported with null as the longest gap between orders if no orders were placed', () => {
    expect(describeKill(outage, { runs: [shopping()], sightings: [] })).toMatchObject({
      withoutOrdersMs: null,
      slowestOrderMs: null,
      missedEntries: null,
    });
  });

  it('are reported with the number of log entries that the other replicas committed during the outage', () => {
    const sighting = { leader: null, held: [], hits: 0, lookUps: 0 };
    const sightings: Sighting[] = [
      { ...sighting, atMs: epochMs(900), appliedIndexes: { 'order-1': 10, 'order-3': 9 } },
      { ...sighting, atMs: epochMs(2_900), appliedIndexes: { 'order-1': 59 } },
    ];

    expect(describeKill(outage, { runs: [], sightings }).missedEntries).toBe(50);
  });
});
