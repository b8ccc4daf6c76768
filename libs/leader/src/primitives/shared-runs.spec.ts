import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { sharedRuns } from './shared-runs.js';

it.each(['resolve', 'reject'] as const)(
  'lets the calls during a run share the next one, after the first run has ended with %s',
  async (end) => {
    const runs: PromiseWithResolvers<unknown>[] = [];
    const run = sharedRuns(() => runs[runs.push(Promise.withResolvers()) - 1]!.promise);
    const first = Promise.allSettled([run()]);
    await setImmediate();

    const later = [run(), run()];
    await setImmediate();
    expect(runs).toHaveLength(1);
    runs[0]![end]('first');
    await first;
    await setImmediate();
    runs[1]!.resolve('second');

    expect([await Promise.all(later), runs.length]).toEqual([['second', 'second'], 2]);
  },
);
