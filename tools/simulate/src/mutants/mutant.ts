/** A path relative to the repository root, a text that occurs there exactly once, and its replacement. */
export type Edit = readonly [file: string, find: string, replace: string];

/** A planted bug: one rule that is removed or weakened. */
export interface Mutant {
  readonly name: string;
  /** A former name that the flags still accept. */
  readonly alias?: string;
  /** What the code does with the bug in it. */
  readonly description: string;
  /** The protocol rule that the mutant removes. */
  readonly rule: string;
  /** Where the rule is explained: a section of a paper or a page of the docs. */
  readonly source: string;
  /** The guarantee of its campaign that the bug violates. */
  readonly breaks: string;
  readonly edits: readonly Edit[];
  /** What exposes the bug: a variant of the campaign's schedules, or the specs that must fail. */
  readonly where?: string;
  /** The seed of a schedule that has caught the mutant. `--quick` tries it first. */
  readonly likelySeed?: number;
}

type Shared = Pick<Mutant, 'source' | 'breaks'>;

/** Defines mutants whose paths are relative to one folder, with defaults for `source` and `breaks`. */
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
