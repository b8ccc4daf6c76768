import { describe, expect, it } from '@jest/globals';
import { scenarios } from './all-scenarios.js';
import { expectThat } from './scenario.js';

/** The mutants in tools/simulate show that each scenario fails if the rule that it tests is removed. */
describe('the scripted Raft simulation scenarios', () => {
  it.each(scenarios.map(({ name, run }) => [name, run] as const))('%s', (_name, run) => {
    expect(run).not.toThrow();
  });

  it('throw an error that names the expectation that failed', () => {
    expect(() => expectThat(false, 'water flows uphill')).toThrow('Scenario: not so: water flows uphill');
  });
});
