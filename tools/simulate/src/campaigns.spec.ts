import { existsSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { campaignCalled, campaigns } from './campaigns.js';
import { specsOf } from './leader/run-specs.js';
import { describeMutants } from './testing/describe-mutants.js';

describeMutants(campaigns);

it('every spec file that a leader mutant names exists', () => {
  const files = campaignCalled('leader').mutants.flatMap((mutant) => specsOf(mutant).files);

  expect(files.filter((file) => !existsSync(file))).toEqual([]);
});
