/** A path relative to the repository root, a text that occurs there exactly once, and its replacement. */
export type Edit = readonly [file: string, find: string, replace: string];

/** A planted bug: one rule that is removed or weakened. */
export interface Mutant {
  readonly name: string;
  /** What the code does with the bug in it. */
  readonly description: string;
  /** The protocol rule that the mutant removes. */
  readonly rule: string;
  /** Where the rule is explained: a section of a paper or a page of the docs. */
  readonly source: string;
  /** The name of the guarantee that the bug violates, such as `Durability`. */
  readonly breaks: string;
  readonly edits: readonly Edit[];
  /** The source file that contains the rule, if it is not the file of the first edit. */
  readonly file?: string;
  /** The name of the simulation variant that detects the bug. */
  readonly where?: string;
  /** The seed of a simulation run that has detected the mutant before. `--quick` tries it first. */
  readonly likelySeed?: number;
}

type Shared = Pick<Mutant, 'source' | 'breaks'>;

/** Defines mutants whose file paths are relative to `folder`. `shared` has defaults for fields that they omit. */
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
