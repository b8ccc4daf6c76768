import { existsSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { inWorkspace } from '../workspace.js';
import type { Edit, Mutant } from './mutant.js';

export type Planted = Pick<Mutant, 'name' | 'edits'>;

const variable = 'SIMULATE_MUTANT';

/** The text that a mutant replaces no longer occurs exactly once in the code. */
export class StaleAnchorError extends Error {
  override readonly name = 'StaleAnchorError';
  readonly code = 'MUTANT_ANCHOR_STALE';

  constructor(mutant: string, [file, find]: Edit, places: number) {
    super(
      `Mutant ${mutant}: ${file} has ${places === 0 ? 'no match' : `${places} matches`} for\n${find}\nThere must be exactly one. Build first; if the code has changed, update the mutant.`,
    );
  }
}

/**
 * Returns the environment variables that make a Node.js process, its threads and its children load the mutated code. No
 * file is changed, and the code under test needs no switch.
 *
 * @throws StaleAnchorError
 */
export function plant({ name, edits }: Planted): Record<string, string> {
  for (const path of new Set(edits.map(([file]) => inWorkspace(file)))) {
    withMutant({ name, edits }, { path, text: existsSync(path) ? readFileSync(path, 'utf8') : '' });
  }
  const hook = pathToFileURL(inWorkspace('tools/simulate/dist/mutants/load-hook.js'));
  return {
    [variable]: JSON.stringify({ name, edits }),
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${hook.href}`,
  };
}

/** Returns the bug that is planted in this process, if any. */
export function plantedMutant(): Planted | undefined {
  const planted = process.env[variable];
  return planted === undefined ? undefined : (JSON.parse(planted) as Planted);
}

/** Applies the mutant's edits to the text of a file. @throws StaleAnchorError */
export function withMutant({ name, edits }: Planted, { path, text }: { path: string; text: string }): string {
  return edits.reduce((edited, edit) => {
    const [file, find, replace] = edit;
    if (inWorkspace(file) !== path) return edited;
    const parts = edited.split(find);
    if (parts.length !== 2) throw new StaleAnchorError(name, edit, parts.length - 1);
    return parts.join(replace);
  }, text);
}
