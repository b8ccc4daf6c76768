import { afterEach, expect, it, jest } from '@jest/globals';
import { interleavedRounds } from './interleaved-rounds.js';
import { reportBenchmark, steps } from './progress.js';

afterEach(() => void jest.restoreAllMocks());

it('reports the start of a benchmark and each step on stderr, before the step is measured', async () => {
  const events: string[] = [];
  jest.spyOn(console, 'error').mockImplementation((line: string) => void events.push(line));

  reportBenchmark('log', 1, 3);
  for (const engine of steps('engine', ['Raft', 'etcd']))
    await interleavedRounds([engine], 1, (name) => Promise.resolve(events.push(`measured ${name}`)));

  expect(events).toEqual([
    'log: starting benchmark 2 of 3',
    'log: engine 1 of 2',
    'log: round 1 of 1',
    'measured Raft',
    'log: engine 2 of 2',
    'log: round 1 of 1',
    'measured etcd',
  ]);
});
