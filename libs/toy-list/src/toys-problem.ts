/** Command-line options that would fix a problem in an imported toy list, quoted for pasting into a shell. */
export interface Choice {
  readonly options: string;
  readonly effect: string;
  /** Set if the options separate variants from their parent. Skipping rows instead could sell the parent. */
  readonly revealsVariants?: true;
}

export const skipInvalid: Choice = { options: '--skip-invalid', effect: 'skip every invalid row, and import the rest' };

/** One thing that is wrong with a toy list. `wanted` completes the sentence "it must be …". */
export interface ToyProblem {
  readonly where: string;
  readonly wanted: string;
  readonly choices?: readonly Choice[];
  /** How to proceed if no option is probably right. */
  readonly advice?: string | undefined;
}

/** A toy list has problems that prevent any further check. */
export class ToyListError extends Error {
  override readonly name = 'ToyListError';
  readonly problems: readonly ToyProblem[];

  constructor(problem: ToyProblem, ...more: readonly ToyProblem[]) {
    super(`${problem.where}: it must be ${problem.wanted}`);
    this.problems = [problem, ...more];
  }
}

/** Truncates a CSV cell or line for quoting in an error message. */
export function clipped(raw: string): string {
  return raw.length > 80 ? `${raw.slice(0, 80)}…` : raw;
}

export function quoted(raw: string): string {
  return JSON.stringify(clipped(raw));
}

export function samples(cells: readonly string[]): string {
  const shown = cells.slice(0, 4).map((cell) => (cell === '' ? 'empty' : quoted(cell)));
  return [...shown, ...(cells.length > shown.length ? ['…'] : [])].join(', ');
}
