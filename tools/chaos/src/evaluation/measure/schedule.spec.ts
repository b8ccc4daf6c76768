import { describe, expect, it } from '@jest/globals';
import { planRounds, type ScheduleOptions } from './schedule.js';

const probs = [0, 0.2, 0.4, 0.6, 0.8, 1];
const options: ScheduleOptions = { seed: 3, probs, rounds: 12, victims: ['leader', 'follower'] };

describe('the schedule of an evaluation', () => {
  const steps = planRounds(options).flat();

  it.each(['withCache', 'withoutCache', 'withKills'])('centres every point of %s on the same time', (store) => {
    for (const prob of probs) {
      const times = steps.flatMap((step, at) => (step.store === store && step.prob === prob ? [at] : []));

      expect(times.reduce((sum, at) => sum + at, 0) / times.length).toBe((steps.length - 1) / 2);
    }
  });

  it('has the same kills at every probability', () => {
    const killsAt = (prob: number): object[] =>
      steps.flatMap((step) => ('fault' in step && step.prob === prob ? [{ ...step.fault, which: 0 }] : []));

    expect(killsAt(0)).toMatchObject([{ victim: 'leader' }, { victim: 'follower' }]);
    for (const prob of probs) expect(killsAt(prob)).toEqual(killsAt(0));
  });

  it('is determined by the seed', () => {
    expect(planRounds(options).flat()).toEqual(steps);
    expect(planRounds({ ...options, seed: 4 }).flat()).not.toEqual(steps);
  });
});
