import { existsSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { campaignCalled, campaigns } from './campaigns.js';
import { specsOf } from './leader/run-specs.js';
import { describeMutants } from './testing/describe-mutants.js';

describeMutants(campaigns);

it('the mutants of leader name specs that there are', () => {
  const files = campaignCalled('leader').mutants.flatMap((mutant) => specsOf(mutant).files);

  expect(files.filter((file) => !existsSync(file))).toEqual([]);
});
