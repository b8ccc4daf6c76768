import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { campaignCalled, campaigns } from './campaigns.js';
import { specsOf } from './leader/run-specs.js';
import { describeMutants } from './testing/describe-mutants.js';
import { inWorkspace } from './workspace.js';

describeMutants(campaigns);

it('every mutant of the leader package names the spec files that must catch it, and those files and test titles exist', () => {
  const specs = campaignCalled('leader').mutants.map(specsOf);
  const textOf = (files: readonly string[]) => files.map((file) => readFileSync(file, 'utf8')).join();

  expect(specs.filter(({ files, titles }) => !textOf(files).includes(titles))).toEqual([]);
});

it('"npm run prove" runs the mutation tests of every simulation or test suite that defines mutants (deliberate bugs)', () => {
  const names = readFileSync(inWorkspace('.ci/prove'), 'utf8')
    .match(/(?<=\$simulate mutants )[\w -]+/g)
    ?.join(' ');

  for (const { name, mutants } of campaigns) if (mutants.length > 0) expect(names?.split(' ')).toContain(name);
});
