import { describe, expect, it } from '@jest/globals';
import { CourseRecorder } from './run-course.js';

describe('the time series of a load test run', () => {
  it('records the completed requests and the highest latency of each time slice', () => {
    const recorder = new CourseRecorder(1_000);
    recorder.queried(1_010, 4);
    recorder.queried(1_020, 9);
    recorder.placed(1_250, 30);

    expect(recorder.course()).toEqual({
      startedAtMs: 1_000,
      sliceMs: 100,
      slices: [
        { queries: 2, orders: 0, slowestQueryMs: 9, slowestOrderMs: 0 },
        { queries: 0, orders: 0, slowestQueryMs: 0, slowestOrderMs: 0 },
        { queries: 0, orders: 1, slowestQueryMs: 0, slowestOrderMs: 30 },
      ],
      pauses: [],
    });
  });

  it('keeps all counts in a bounded number of time slices, however long the run is', () => {
    const recorder = new CourseRecorder(0);
    for (let second = 0; second < 10_000; second += 1) recorder.placed(second * 1_000, second);

    const { slices, pauses } = recorder.course();

    expect(slices.length).toBeLessThanOrEqual(120);
    expect(slices.reduce((sum, { orders }) => sum + orders, 0)).toBe(10_000);
    expect(slices.at(-1)?.slowestOrderMs).toBe(9_999);
    expect(pauses).toHaveLength(40);
  });

  it('lists the longest gaps between orders chronologically', () => {
    const recorder = new CourseRecorder(0);
    // The timestamps produce a gap of 900 ms, then 50 gaps of 10 ms, and then a gap of 600 ms.
    for (const atMs of [0, 900, ...Array.from({ length: 50 }, (_, at) => 910 + at * 10), 2_000])
      recorder.placed(atMs, 1);

    const long = recorder.course().pauses.filter(({ fromMs, toMs }) => toMs - fromMs > 10);

    expect(long).toEqual([
      { fromMs: 0, toMs: 900 },
      { fromMs: 1_400, toMs: 2_000 },
    ]);
  });
});
