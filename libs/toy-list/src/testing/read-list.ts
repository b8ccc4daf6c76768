import type { ToyListReading } from '@toystore/contracts';
import { optionsInSetting } from '../table/list-options.js';
import { problemLines } from '../list/problem-lines.js';
import { parseToys, type ParsedList } from '../list/toys-csv.js';

function valid(list: string, options: string): Extract<ParsedList, { kind: 'valid' }> {
  const file = parseToys(list, { options: optionsInSetting(options) });
  if (file.kind === 'invalid') throw new Error(problemLines(file, '').join('\n'));
  return file;
}

/** Returns each toy as "name quantity cents". `options` are written as on the command line. */
export function toysOf(list: string, options = ''): readonly string[] {
  return valid(list, options).toys.map(({ name, quantity, priceCents }) => `${name} ${quantity} ${priceCents}`);
}

export function readingOf(list: string, options = ''): ToyListReading {
  return valid(list, options).reading;
}

/** Returns the message with which a list is rejected, or an empty string if it is accepted. */
export function messageOf(list: string, options = ''): string {
  const file = parseToys(list, { options: optionsInSetting(options) });
  return file.kind === 'invalid' ? problemLines(file, '').join('\n') : '';
}

/** Returns the import options that the error message for a rejected list suggests. */
export function suggestionsFor(list: string, options = ''): readonly string[] {
  return messageOf(list, options).match(/(?<=^ {6})--.*(?= {3}\()/gm) ?? [];
}
