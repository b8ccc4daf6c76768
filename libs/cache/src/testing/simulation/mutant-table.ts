import type { Mutant } from './mutants.js';
import { walkLedger } from '../ledger-model/walk-ledger.js';
import type { RedundantRule } from './redundant-rules.js';
import { simulate } from './sim-world.js';

export interface MutantResult {
  readonly mutant: string;
  /** The number of simulated runs up to and including the first that violated a guarantee, or undefined if none did. */
  readonly schedules: number | undefined;
  readonly promise: string;
  /** A description of the first violation. */
  readonly detail: string;
}

/** Runs seeds 1, 2, … until the mutant violates one of the guarantees that it is expected to violate. */
export function testMutant(mutant: Mutant, seedsMax: number): MutantResult {
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const found = firstBreach(seed, mutant);
    if (found !== undefined) return { mutant: mutant.name, schedules: seed, ...found };
  }
  return { mutant: mutant.name, schedules: undefined, promise: '–', detail: `survived ${seedsMax} schedules` };
}

function firstBreach(seed: number, mutant: Mutant): Pick<MutantResult, 'promise' | 'detail'> | undefined {
  if (mutant.model === 'ledger') {
    const found = walkLedger(seed, mutant.owner);
    return found !== undefined && mutant.breaks.test(found.promise) ? found : undefined;
  }
  const found = simulate(seed, mutant).violations.find(({ promise }) => mutant.breaks.test(promise));
  if (found === undefined) return undefined;
  const { promise, at, detail } = found;
  return { promise, detail: `seed ${seed} at ${at} ms: ${detail.replaceAll('\n', ' for ')}` };
}

/**
 * The result of testing a protocol rule that a second rule (`behind`) makes redundant. `alone` is the result of
 * removing only the first rule from the code, and `together` is the result of removing both.
 */
export interface RedundancyResult {
  readonly behind: string;
  readonly alone: MutantResult;
  readonly together: MutantResult;
}

export function testRedundantRule(
  { alone, behind, together }: RedundantRule,
  seedsMax: { readonly alone: number; readonly together: number },
): RedundancyResult {
  return { behind, alone: testMutant(alone, seedsMax.alone), together: testMutant(together, seedsMax.together) };
}

/** Formats the results as a text table, with the widest column last. */
export function mutantTable(results: readonly MutantResult[]): string {
  const rows = results.map(
    ({ mutant, schedules, promise, detail }) =>
      [mutant, schedules === undefined ? 'none' : String(schedules), promise, detail] as const,
  );
  return tableOf(['a cache that …', 'schedules', 'breaks', 'how it showed'], rows);
}

type Row = readonly [string, string, string, string];

function tableOf(header: Row, rows: readonly Row[]): string {
  const widths = [0, 1, 2].map((column) => Math.max(...[header, ...rows].map((row) => (row[column] ?? '').length)));
  const line = (row: readonly string[]) =>
    row
      .map((cell, column) => (column < 3 ? cell.padEnd(widths[column] ?? 0) : cell))
      .join('  ')
      .trimEnd();
  return [line(header), line(header.map((cell) => '─'.repeat(cell.length))), ...rows.map(line)].join('\n');
}
