import { describe, expect, it } from '@jest/globals';
import { type ChaosCase, chaosRun } from './chaos-run.js';

describe('a store whose processes are killed or paused under load', () => {
  const cases: ChaosCase[] = [
    { title: 'kill -9 of the leader', victims: ['leader'], pauseShare: 0, seed: 11 },
    { title: 'kill -9 of a follower', victims: ['follower'], pauseShare: 0, seed: 12 },
    { title: 'kill -9 of the catalog', victims: ['catalog'], pauseShare: 0, seed: 13 },
    { title: 'kill -9 of all order replicas together', victims: ['all-orders'], pauseShare: 0, seed: 14 },
    { title: 'kill -9 of the frontend', victims: ['frontend'], pauseShare: 0, seed: 15 },
    { title: 'leader and catalog paused (SIGSTOP)', victims: ['leader', 'catalog'], pauseShare: 1, seed: 16 },
    {
      title: 'random kills and pauses of all processes',
      victims: ['leader', 'follower', 'catalog', 'all-orders', 'frontend'],
      pauseShare: 0.3,
      seed: 17,
    },
  ];

  it.each(cases)(
    'loses no acknowledged order, duplicates no order and shows no stale stock with the fault: $title',
    async (each) => {
      const report = await chaosRun(each);

      expect(report.violations).toEqual([]);
      expect(report.verify.ok).toBe(true);
      expect(report.acknowledged).toBeGreaterThan(0);
      expect(report.reads).toBeGreaterThan(0);
      expect(report.faults.length).toBeGreaterThan(0);
    },
    300_000,
  );
});
