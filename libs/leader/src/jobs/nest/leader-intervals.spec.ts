import { describe, expect, it } from '@jest/globals';
import { ManualClock } from '../../testing/manual-clock.js';
import { LeaderIntervals } from './leader-intervals.js';

function setUp(run: () => unknown) {
  const clock = new ManualClock();
  const runs: number[] = [];
  const failures: string[] = [];
  const method = { name: 'Job.tick', intervalMs: 100, run: () => (runs.push(clock.now()), run()) };
  const intervals = new LeaderIntervals([method], clock, (name, error) =>
    failures.push(`${name}: ${(error as Error).message}`),
  );
  return { clock, runs, failures, intervals };
}

describe('LeaderIntervals, which runs methods periodically on the leader', () => {
  it('first runs a method one interval after the leader starts serving, and repeats until leadership ends', async () => {
    const { clock, runs, intervals } = setUp(() => undefined);

    await clock.advance(500);
    intervals.setServing(true);
    await clock.advance(350);
    intervals.setServing(false);
    await clock.advance(500);

    expect(runs).toEqual([600, 700, 800]);
  });

  it('never runs a method concurrently with itself', async () => {
    const { clock, runs, intervals } = setUp(
      () => new Promise<void>((resolve) => clock.setTimer(clock.now() + 250, resolve)),
    );

    intervals.setServing(true);
    await clock.advance(1000);

    expect(runs).toEqual([100, 450, 800]);
  });

  it('continues after a failure, and reports it', async () => {
    const { clock, runs, failures, intervals } = setUp(() => Promise.reject(new Error('no')));

    intervals.setServing(true);
    await clock.advance(250);

    expect([runs, failures]).toEqual([
      [100, 200],
      ['Job.tick: no', 'Job.tick: no'],
    ]);
  });

  it('does not set a second timer when leadership was lost and regained during a run', async () => {
    const { clock, runs, intervals } = setUp(
      () => new Promise<void>((resolve) => clock.setTimer(clock.now() + 50, resolve)),
    );
    intervals.setServing(true);
    await clock.advance(110);

    intervals.setServing(false);
    intervals.setServing(true);
    await clock.advance(100);

    expect(runs).toEqual([100, 210]);
  });
});
