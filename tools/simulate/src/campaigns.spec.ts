import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { campaigns } from './campaigns.js';
import { describeMutants } from './testing/describe-mutants.js';
import { inWorkspace } from './workspace.js';

describeMutants(campaigns);

it('"npm run prove" runs the mutation tests of every simulation or test suite that defines mutants (deliberate bugs)', () => {
  const names = readFileSync(inWorkspace('.ci/prove'), 'utf8')
    .match(/(?<=\$simulate mutants )[\w -]+/g)
    ?.join(' ');

  for (const { name, mutants } of campaigns) if (mutants.length > 0) expect(names?.split(' ')).toContain(name);
});
