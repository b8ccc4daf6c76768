import { expect, it } from '@jest/globals';
import { mostSpecific } from './findings.js';

const stage = (...guarantees: string[]) => ({
  stage: 'replication' as const,
  schedules: 9,
  committed: 0,
  cutShort: undefined,
  failures: guarantees.map((promise, offset) => ({ seed: offset + 1, promise, detail: '' })),
});
const scenario = (name: string, promise: string) => ({ name, promise, rule: '', result: 'failed' as const });

it.each([
  [
    'a later seed that violates a specific Raft rule to earlier seeds with general failures',
    [],
    [stage('Liveness', 'Linearizability', 'Honest Match')],
    { seed: 3 },
  ],
  [
    'a scripted scenario to a random seed',
    [scenario('a', 'Leader Completeness')],
    [stage('Honest Match')],
    { scenario: 'a' },
  ],
  [
    'a failed scenario to one whose setup failed',
    [scenario('a', 'Scenario Setup'), scenario('b', 'Commit Rule')],
    [],
    { scenario: 'b' },
  ],
  [
    'a violated rule to a lack of progress',
    [scenario('a', 'Progress With a Majority')],
    [stage('Commit Rule')],
    { seed: 1 },
  ],
])('mostSpecific, which picks the failure to explain to a student, prefers %s', (_case, scenarios, stages, place) => {
  expect(mostSpecific(scenarios, stages)).toMatchObject(place);
});
