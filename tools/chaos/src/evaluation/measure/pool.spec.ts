import { describe, expect, it } from '@jest/globals';
import { CourseRecorder, type RunReport } from '@toystore/report';
import { pool } from './pool.js';
import type { Measurement } from './shoppers.js';

function measurement(order: number[], atMs: number): Measurement {
  const course = new CourseRecorder(0);
  for (const ms of order) course.placed(atMs, ms);
  const run = { orders: { placed: order.length }, course: course.course() } as RunReport;
  return { run, samples: { query: [], order, lookup: [] } };
}

describe('pool', () => {
  it('adds up the rounds, and computes percentiles from all their samples', () => {
    const run = pool([measurement([100], 20_000), measurement([4, 2, 1, 3], 150)]);

    expect(run).toMatchObject({
      orders: { placed: 5 },
      latency: { order: { count: 5, p50Ms: 3, maxMs: 100 }, lookup: { count: 0, p50Ms: null } },
    });
    expect(run?.course.slices.slice(-2)).toMatchObject([{ orders: 1 }, { orders: 4 }]);
  });
});
