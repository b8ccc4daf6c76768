import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { newFolder } from './scratch-folder.js';

/** Installs packages into a scratch folder, so that `npm ci` of the repository does not have to. Returns the folder. */
export async function installPackages(specifiers: readonly string[]): Promise<string> {
  const folder = await newFolder('packages-');
  const flags = ['--prefix', folder, '--ignore-scripts', '--no-audit', '--no-fund'];
  await promisify(execFile)('npm', ['install', ...flags, ...specifiers], { cwd: folder });
  return folder;
}

export function loadPackage(folder: string, name: string): unknown {
  return createRequire(join(folder, 'package.json'))(name);
}
