import { join } from 'node:path';
import { namedBlock } from './named-block.js';

/**
 * Returns a code block of a backup procedure as a script that runs in the checkout and stops at its first failure.
 * The files that it writes on the operator's machine go into `folder`.
 */
export function backupScript(block: string, folder: string): string {
  const commands = namedBlock(block)
    .replaceAll(/(?<= )\w+\.toystore/g, (name) => join(folder, name))
    .replaceAll('mktemp -d', `mktemp -d -p ${folder}`)
    .replaceAll('|| break', '|| exit')
    .replaceAll('npm run lab --', 'node tools/lab/dist/main.js');
  return `set -e\n${commands}`;
}
