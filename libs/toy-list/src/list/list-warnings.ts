import type { ToyListReading } from '@toystore/contracts';
import { folded } from '../cells/folded.js';
import type { Toy } from '../rows/toy-rows.js';
import { quoted, samples } from '../toys-problem.js';

const pairsShownMax = 5;
/** This many names of any length fit into a warning. */
const removedShownMax = 12;

/**
 * Adds warnings about removed toys, free toys, and new names that look like another name, to an import report.
 *
 * @param existing the names in the catalog before the import
 * @param leftOut the listed toys that stay removed
 */
export function withWarnings(
  reading: ToyListReading,
  listed: readonly Toy[],
  existing: readonly string[],
  leftOut: readonly Toy[] = [],
): ToyListReading {
  const removed = new Set(leftOut.map(({ name }) => name));
  const toys = listed.filter(({ name }) => !removed.has(name));
  const rest = { ...reading };
  delete rest.warnings;
  const warnings = [...freeToys(toys), ...similarNames(toys, existing), ...removedToys([...removed])].map(
    (message) => ({ message }),
  );
  return warnings.length === 0 ? rest : { ...rest, warnings };
}

function removedToys(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const shown = names.slice(0, removedShownMax).map((name) => JSON.stringify(name));
  const rest = names.length > shown.length ? `, and ${names.length - shown.length} more, which --json lists` : '';
  return [
    `the import leaves out the toys that were removed: ${shown.join(', ')}${rest}. To sell them again with their listed stock, add --bring-back.`,
  ];
}

function freeToys(toys: readonly Toy[]): readonly string[] {
  const free = toys.filter(({ priceCents }) => priceCents === 0).map(({ name }) => name);
  if (free.length === 0) return [];
  return [
    `a price of 0 makes ${free.length} of ${toys.length} listed toys free (${samples(free)}). If that is a mistake, correct the prices and import the list again.`,
  ];
}

function similarNames(toys: readonly Toy[], existing: readonly string[]): readonly string[] {
  const known = new Set(existing);
  const spellings = new Map(existing.map((name) => [folded(name), name]));
  const pairs: string[] = [];
  for (const { name } of toys.filter((toy) => !known.has(toy.name))) {
    const other = spellings.get(folded(name));
    if (other === undefined) spellings.set(folded(name), name);
    else pairs.push(`the new ${quoted(name)} and the ${known.has(other) ? 'existing' : 'new'} ${quoted(other)}`);
  }
  if (pairs.length === 0) return [];
  const rest = pairs.length > pairsShownMax ? `, and ${pairs.length - pairsShownMax} more pairs` : '';
  return [
    `names that differ only in case, accents or spacing are separate toys: ${pairs.slice(0, pairsShownMax).join(', ')}${rest}. If that is a mistake, correct the list, and delete an imported duplicate with "toys remove".`,
  ];
}
