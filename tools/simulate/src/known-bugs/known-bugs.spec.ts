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

describe('the known bugs of other systems', () => {
  it('each have at least one test or mutant', () => {
    expect(bugs.filter((bug) => bug.evidence.length === 0)).toEqual([]);
  });

  it('are printed with their sources, as many as docs/guarantees.md says', async () => {
    const { output } = await runTool(['known-bugs']);

    expect(output.match(/^ {2}\S.*/gm)).toEqual(bugs.map(({ situation, source }) => `  ${situation} (${source})`));
    expect(readFileSync(inWorkspace('docs/guarantees.md'), 'utf8')).toContain(`${bugs.length} situations`);
  });

  it('have no evidence that is neither a test nor a mutant', () => {
    expect(tests.length + mutants.length).toBe(evidence.length);
  });

  it('have at least 60 directed tests, besides mutants', () => {
    expect(new Set(tests.map(({ file, title }) => `${file} ${title}`)).size).toBeGreaterThanOrEqual(60);
  });

  it.each(tests)('$title: exists in $file, and its pattern matches no other title there', ({ file, title }) => {
    const pattern = new RegExp(titlePattern(title), 'i');
    const titles = file.startsWith(scenarioFolder) ? scenarios.map(({ name }) => name) : titlesIn(file);

    expect(titlesIn(file)).toContain(title);
    expect(titles.filter((each) => pattern.test(each))).toEqual([title]);
  });

  it.each(mutants)('mutant $mutant: exists in the campaign $campaign', ({ campaign, mutant }) => {
    expect(campaignCalled(campaign).mutants.map(({ name }) => name)).toContain(mutant);
  });

  it('are listed with commands that can be pasted into a shell', () => {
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
