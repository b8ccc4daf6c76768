import { expect, it } from '@jest/globals';
import { huntAll, mutants } from './deprecated.js';

it('exports the mutants and their results under the released names', () => {
  const names = mutants.map(({ name }) => name);

  expect(names).toEqual(expect.arrayContaining(['stores what is below the floor', 'has no epochs']));
  expect(huntAll(0).map(({ mutant }) => mutant)).toEqual(names);
});
