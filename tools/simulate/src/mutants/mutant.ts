/** A path from the root of the repository, a text that is there exactly once, and what stands there in the mutant. */
export type Edit = readonly [file: string, find: string, replace: string];

/** A planted bug: one rule that is removed or weakened. */
export interface Mutant {
  readonly name: string;
  /** An earlier name, which flags still take. */
  readonly alias?: string;
  /** What the code does with the bug in it. */
  readonly sentence: string;
  /** The rule that it removes. */
  readonly rule: string;
  /** Where the rule is argued: a section of a paper, a page of the docs. */
  readonly source: string;
  /** The promise that breaks: one of its campaign's. */
  readonly breaks: string;
  readonly edits: readonly Edit[];
  /** Where it shows: the variant of the campaign's schedules, or the specs that must notice. */
  readonly where?: string;
  /** A schedule that has caught it, where a quick hunt begins. */
  readonly likelySeed?: number;
}

type Shared = Pick<Mutant, 'source' | 'breaks'>;

/** Mutants whose files are below one folder, with the source and promise of those that name none. */
export function mutantsIn(
  folder: string,
  shared: Shared,
  mutants: readonly (Omit<Mutant, keyof Shared> & Partial<Shared>)[],
): readonly Mutant[] {
  return mutants.map((mutant) => ({
    ...shared,
    ...mutant,
    edits: mutant.edits.map(([file, find, replace]) => [`${folder}/${file}`, find, replace]),
  }));
}
