import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { namedBlock } from './named-block.js';

/**
 * Returns a code block of a backup procedure as a script that runs in the checkout and stops at its first failure.
 * The files that it writes on the operator's machine go into `folder`.
 */
export function backupScript(block: string, folder: string): string {
  const commands = namedBlock(block)
    .replaceAll(/(?<= )\w+\.toystore|(?<= ")\w+-\$\(date [^)]+\)\.toystore/g, (name) => join(folder, name))
    .replaceAll('mktemp -d', `mktemp -d -p ${folder}`)
    .replaceAll('npm run lab --', 'node tools/lab/dist/main.js');
  return `set -e\numask 022\n${commands}`;
}

/** Returns the paths of the backups in `folder` whose names have a date and a time. The oldest is first. */
export function backupsIn(folder: string): readonly string[] {
  const dated = /^shop-\d{4}-\d\d-\d\d-\d{6}\.toystore$/;
  return readdirSync(folder)
    .filter((name) => dated.test(name))
    .sort()
    .map((name) => join(folder, name));
}

export function modeOf(path: string): number {
  return statSync(path).mode & 0o777;
}
