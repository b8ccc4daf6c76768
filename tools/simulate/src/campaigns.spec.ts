import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { campaignCalled, campaigns } from './campaigns.js';
import { specsOf } from './leader/run-specs.js';
import { describeMutants } from './testing/describe-mutants.js';

describeMutants(campaigns);

it('every leader mutant names spec files that exist, and a test title that they contain', () => {
  const specs = campaignCalled('leader').mutants.map(specsOf);
  const textOf = (files: readonly string[]) => files.map((file) => readFileSync(file, 'utf8')).join();

  expect(specs.filter(({ files, titles }) => !textOf(files).includes(titles))).toEqual([]);
});
