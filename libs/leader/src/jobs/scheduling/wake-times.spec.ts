import { expect, it } from '@jest/globals';
import { WakeTimes } from './wake-times.js';

it('WakeTimes returns each due job name once, ordered by the wake time that was last set for it', () => {
  const times = new WakeTimes();
  const expected = new Map<string, number>();
  for (let step = 1; step <= 5000; step++) {
    const [name, at] = [`job-${step % 300}`, step % 11 === 0 ? Infinity : (step * 7919) % 10_007];
    times.set(name, at);
    expected.set(name, at);
  }

  const [early, late] = [[...times.takeDue(5000)], [...times.takeDue(10_007)]];

  const sorted = [...expected].filter(([, at]) => at < Infinity).sort((one, other) => one[1] - other[1]);
  expect([...early, ...late]).toEqual(sorted.map(([name, at]) => [at, name]));
  expect(early).toHaveLength(sorted.filter(([, at]) => at <= 5000).length);
});
