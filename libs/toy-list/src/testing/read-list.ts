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

/**
 * Adds the options that each error prints until the list is accepted. By default, it takes the first choice of every
 * problem. Throws if an error offers nothing, or if the errors do not end.
 */
export function followOffers(
  list: string | Uint8Array,
  given = '',
  pick: 0 | -1 = 0,
): { toys: readonly string[]; options: string } {
  for (let step = 0, options = given; ; step++) {
    const file = parseToys(list, { options: optionsInSetting(options) });
    if (file.kind === 'valid')
      return { toys: file.toys.map((toy) => `${toy.name} ${toy.quantity} ${toy.priceCents}`), options };
    const message = problemLines(file, '').join('\n');
    const offers = message.split(/^ {2}(?=\S)/m).flatMap((problem) => offersIn(problem).at(pick) ?? []);
    if (offers.length === 0 || step === 10)
      throw new Error(`No way to import\n${String(list)}\nafter ${options}:\n${message}`);
    options = [options, ...offers].join(' ');
  }
}

/** Returns the message with which a list is rejected, or an empty string if it is accepted. */
export function messageOf(list: string, options = ''): string {
  const file = parseToys(list, { options: optionsInSetting(options) });
  if (file.kind === 'valid') return '';
  return problemLines(file, '').join('\n');
}

/** Returns the import options that the error message for a rejected list suggests. */
export function suggestionsFor(list: string, options = ''): readonly string[] {
  return offersIn(messageOf(list, options));
}

function offersIn(message: string): readonly string[] {
  return message.match(/(?<=^ {6})--.*(?= {3}\()/gm) ?? [];
}
