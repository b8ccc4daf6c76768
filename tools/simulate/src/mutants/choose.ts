import { unknown } from '../command-line/choices.js';
import type { Mutant } from './mutant.js';

/** @throws UsageError */
export function mutantCalled(mutants: readonly Mutant[], typed: string): Mutant {
  const mutant = mutants.find(({ name }) => name === typed);
  if (mutant === undefined) throw unknown('planted bug', typed, [...new Set(mutants.map(({ name }) => name))]);
  return mutant;
}

/** Selects mutants by exact name, else by substring, else by a comma-separated list of names. @throws UsageError */
export function chooseMutants(mutants: readonly Mutant[], text: string): readonly Mutant[] {
  const whose = (fits: (name: string) => boolean) => mutants.filter(({ name }) => fits(name));
  const found = [whose((name) => name === text), whose((name) => name.includes(text))].find(({ length }) => length > 0);
  if (found !== undefined) return found;
  const listed = text.split(/,(?! )/).map((name) => mutantCalled(mutants, name).name);
  return whose((name) => listed.includes(name));
}
