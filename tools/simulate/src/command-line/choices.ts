import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { InvalidArgumentError } from 'commander';
import leven from 'leven';
import { seedNumber } from './numbers.js';
import { UsageError } from './usage-error.js';

const typedLengthMax = 200;

/** Creates an error that lists the valid names. The closest match comes last, because the list may be long. */
export function unknown(what: string, typed: string, names: readonly string[]): UsageError {
  const shown = typed.slice(0, typedLengthMax);
  const suggestion = nearest(shown, names);
  return new UsageError(
    [
      `There is no ${what} '${shown}'. There are${names.length === 0 ? ' none.' : ':'}`,
      ...names.map((name) => `  ${name}`),
      `${suggestion === undefined ? '' : `Did you mean '${suggestion}'? `}Nothing was run.`,
    ].join('\n'),
  );
}

function nearest(typed: string, names: readonly string[]): string | undefined {
  const plain = (text: string): string => text.toLowerCase().replaceAll(/[-_]/g, ' ');
  const ranked = names
    .map((name) => ({ name, distance: leven(plain(typed), plain(name)) }))
    .sort((one, other) => one.distance - other.distance);
  const isClose = ({ name, distance }: (typeof ranked)[number]): boolean =>
    distance <= Math.max(2, typed.length / 3) || plain(name).includes(plain(typed));
  return ranked.find(isClose)?.name;
}

/** Parses a seed or the path of a failure file. */
export function seedOrFile(text: string): string {
  if (statOf(text)?.isFile() === true) return text;
  if (!/[/\\]|\.json/.test(text)) return String(seedNumber(text));
  const folder = statOf(text)?.isDirectory() === true ? text : dirname(text);
  const files = statOf(folder)?.isDirectory() === true ? readdirSync(folder) : [];
  const paths = files.filter((name) => name.endsWith('.json')).map((name) => join(folder, name));
  throw new InvalidArgumentError(`It is neither a seed nor a file. ${unknown('schedule', text, paths).message}`);
}

const statOf = (path: string) => (existsSync(path) ? statSync(path) : undefined);
