import { expect, it } from '@jest/globals';
import { mostSpecific } from './findings.js';

const stage = (...guarantees: string[]) => ({
  ...({ stage: 'replication', schedules: 9, committed: 0, cutShort: undefined } as const),
  failures: guarantees.map((promise, offset) => ({ seed: offset + 1, promise, detail: '' })),
});
const scenario = (name: string, promise: string) => ({ name, promise, rule: '', result: 'failed' as const });

it.each([
  ['a later seed that names a rule', [], [stage('Liveness', 'Linearizability', 'Honest Match')], { seed: 3 }],
  ['a scenario before a seed', [scenario('a', 'Leader Completeness')], [stage('Honest Match')], { scenario: 'a' }],
  [
    'a failed scenario before a blocked one',
    [scenario('a', 'Scenario Setup'), scenario('b', 'Commit Rule')],
    [],
    { scenario: 'b' },
  ],
  [
    'a broken rule before missing progress',
    [scenario('a', 'Progress With a Majority')],
    [stage('Commit Rule')],
    { seed: 1 },
  ],
])('explains %s', (_case, scenarios, stages, place) => {
  expect(mostSpecific(scenarios, stages)).toMatchObject(place);
});
