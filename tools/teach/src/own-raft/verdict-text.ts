import { stripVTControlCharacters } from 'node:util';
import type { FailedSeed } from '@toystore/simulate/campaign/campaign';
import { printable } from '../player/event-lines.js';

/** Describes how a student's program violated a guarantee, with the values involved and the guarantee's definition. */
export function breachText(who: string, failure: FailedSeed, guarantees: Readonly<Record<string, string>>): string {
  const { promise, detail, seed, atMs } = failure;
  const when = atMs === undefined ? '' : `, at ${atMs.toFixed(1)} ms`;
  const rule = guarantees[promise] === undefined ? '' : `The rule: ${guarantees[promise]}`;
  return section(`${who} broke "${promise}" (seed ${seed}${when})`, detail.split('\n')) + rule;
}

/**
 * Formats a heading with indented lines, or returns '' if there are none. The lines may be a program's output, so
 * control characters are neutralized.
 */
export function section(heading: string, lines: readonly string[]): string {
  if (lines.length === 0) return '';
  return `\n${heading}:\n${lines.map((line) => `  ${printable(stripVTControlCharacters(line))}\n`).join('')}`;
}

/** Formats a command so that it can be pasted into a shell. */
export function commandLine(words: readonly (string | number)[]): string {
  const quoted = words
    .map(String)
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`));
  return `npm run simulate -- ${quoted.join(' ')}`;
}
