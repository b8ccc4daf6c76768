import { readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '@toystore/simulate/command-line/usage-error';

/** Describes how to start and call a student's store. */
export interface StoreFile {
  readonly folder: string;
  readonly url: string;
  readonly api?: 'toys' | 'stocks';
  readonly items: readonly [string, ...string[]];
  readonly catalog: string;
  readonly frontend: string;
  readonly replicas: readonly string[];
}

const fileBytesMax = 100_000;
const itemsMax = 200;

const isText = (value: unknown): value is string =>
  typeof value === 'string' && value.trim() !== '' && !/[\0\p{Cs}]/u.test(value);
const isTexts = (value: unknown): value is string[] => Array.isArray(value) && value.length > 0 && value.every(isText);

const fields: readonly (readonly [name: string, expected: string, isValid: (value: unknown) => boolean])[] = [
  [
    'url',
    'http:// with a host and port, such as "http://127.0.0.1:9000"',
    (url) => isText(url) && /^http:\/\/[^/?#@\s]+\/?$/.test(url) && URL.canParse(url),
  ],
  ['api', '"toys" or "stocks", or be left out', (api) => api === undefined || api === 'toys' || api === 'stocks'],
  [
    'items',
    `a list of 1 to ${itemsMax} different names`,
    (items) =>
      isTexts(items) &&
      items.length <= itemsMax &&
      new Set(items.map((item) => item.toLowerCase())).size === items.length,
  ],
  ['catalog', 'a shell command', isText],
  ['frontend', 'a shell command', isText],
  ['replicas', 'a list of three shell commands', (commands) => isTexts(commands) && commands.length === 3],
];

export function readStoreFile(file: string): StoreFile {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    if (!stats?.isFile()) throw new Error('there is no such file');
    if (stats.size > fileBytesMax) throw new Error(`it has more than ${fileBytesMax} bytes`);
    // TextDecoder removes a byte order mark.
    const values = Object(JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(file))));
    for (const [name, expected, isValid] of fields)
      if (!isValid(values[name])) throw new Error(`"${name}" must be ${expected}`);
    return { ...values, folder: dirname(file) };
  } catch (error) {
    throw new UsageError(
      `Cannot use ${file}: ${(error as Error).message}. Nothing was run. docs/teaching/stores.md describes this JSON file.`,
    );
  }
}
