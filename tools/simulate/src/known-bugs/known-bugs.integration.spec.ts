import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { scenarios } from '@quorumkit/raft/testing';
import { campaignCalled, campaigns } from '../campaigns.js';
import { runTool } from '../testing/run-tool.js';
import { inWorkspace } from '../workspace.js';
import { knownBugsOf } from './known-bug.js';
import { rerunCommand, scenarioFolder, titlePattern } from './rerun-command.js';

const bugs = campaigns.flatMap(({ name }) => Object.values(knownBugsOf(name)).flat());
const evidence = bugs.flatMap((bug) => bug.evidence);
const tests = evidence.filter((each) => 'file' in each);
const mutants = evidence.filter((each) => 'mutant' in each);

describe('the list of known bugs of other systems that this project is tested against', () => {
  it('gives at least one test or mutant as evidence for each bug', () => {
    expect(bugs.filter((bug) => bug.evidence.length === 0)).toEqual([]);
  });

  it("is printed by the known-bugs command with each bug's source", async () => {
    const { output } = await runTool(['known-bugs']);

    expect(output.match(/^ {2}\S.*/gm)).toEqual(bugs.map(({ situation, source }) => `  ${situation} (${source})`));
  });

  it('contains only tests and mutants as evidence', () => {
    expect(tests.length + mutants.length).toBe(evidence.length);
  });

  it('cites at least 60 distinct tests', () => {
    expect(new Set(tests.map(({ file, title }) => `${file} ${title}`)).size).toBeGreaterThanOrEqual(60);
  });

  it.each(tests)(
    'cites only tests that exist and that a name pattern selects uniquely: $title in $file',
    ({ file, title }) => {
      const pattern = new RegExp(titlePattern(title), 'i');
      const titles = file.startsWith(scenarioFolder) ? scenarios.map(({ name }) => name) : titlesIn(file);

      expect(titlesIn(file)).toContain(title);
      expect(titles.filter((each) => pattern.test(each))).toEqual([title]);
    },
  );

  it.each(mutants)(
    'cites only mutants (deliberately injected bugs) that exist: $mutant in the simulation $campaign',
    ({ campaign, mutant }) => {
      expect(campaignCalled(campaign).mutants.map(({ name }) => name)).toContain(mutant);
    },
  );

  it('gives a correctly quoted shell command to rerun each test or mutant', () => {
    const spec = 'apps/store-e2e/src/pages.e2e-spec.ts';

    expect(rerunCommand({ file: spec, title: "$who's order (once)" })).toBe(
      "npx jest apps/store-e2e/src/pages.e2e-spec.ts --testNamePattern='.s order \\(once\\)$'",
    );
    expect(rerunCommand({ campaign: 'raft', mutant: 'no-pre-vote' })).toBe(
      "npm run simulate -- mutants --no-random --only 'no-pre-vote'",
    );
  });
});

/** Extracts the titles of tests and suites, which are strings followed by a function, or the names of scenarios. */
function titlesIn(file: string): readonly string[] {
  const title = file.startsWith(scenarioFolder)
    ? /name: (['"])((?:\\.|(?!\1).)*)\1/g
    : /(?<!skip|todo)\(\s*(['"`])((?:\\.|(?!\1).)*)\1,\s*(?:async\s*)?(?:\(|\w+ =>)/g;
  return [...readFileSync(inWorkspace(file), 'utf8').matchAll(title)].map(([, , text = '']) =>
    text.replaceAll("\\'", "'"),
  );
}
