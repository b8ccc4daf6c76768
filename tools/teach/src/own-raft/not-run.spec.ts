import { expect, it } from '@jest/globals';
import { notRunOf, notRunText, passedText } from './not-run.js';
import { scenarios } from './scenarios/all-scenarios.js';
import type { Stage } from './stages.js';

/** Returns the tests that were skipped, given the scenarios that ran and the number of random runs per stage. */
function after(chosen: typeof scenarios, schedules: Partial<Record<Stage, number>>) {
  const stages = Object.keys(schedules) as Stage[];
  const passed = { committed: 0, failures: [], cutShort: undefined };
  const verdicts = stages.map((stage) => ({ ...passed, stage, schedules: schedules[stage] ?? 0 }));
  return notRunOf({ scenarios: chosen, stages }, verdicts);
}

// prettier-ignore
it.each([
  ['only the scenarios', after(scenarios, {}), 'stage calm, stage elections, stage replication'],
  ['one scenario', after(scenarios.slice(0, 1), {}), '52 of the 53 scenarios, stage calm, stage elections, stage replication'],
  ['one stage', after([], { elections: 200 }), '53 of the 53 scenarios, stage calm, stage replication'],
  ['fewer schedules', after(scenarios, { calm: 20, elections: 200, replication: 30 }), '170 of the 200 schedules of stage replication'],
])('the summary of the Raft exercise lists the skipped tests and does not claim that the guarantees held after a partial run: %s', (_case, notRun, missing) => {
  expect(notRunText(notRun)).toBe(`Not run: ${missing}.`);
  expect(passedText(notRun)).not.toContain('guarantee');
});

it.each([200, 1000])(
  'the summary of the Raft exercise says that every guarantee held after all tests ran with %i schedules',
  (count) => {
    const notRun = after(scenarios, { calm: 20, elections: count, replication: count });

    expect([notRunText(notRun), passedText(notRun)]).toEqual([undefined, 'Your Raft upheld every guarantee.']);
  },
);
