// Runs a compiled program of this workspace in this process, so that it receives npm's signals directly.
//
//   node tools/workspace/run.mjs [--build] PROGRAM [ARGUMENTS...]
//
// The workspace is built first if PROGRAM does not exist yet. With --build, it is always brought up to date.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { forgottenSeparator } from './forgotten-separator.mjs';

const root = join(import.meta.dirname, '../..');
const alwaysBuild = process.argv[2] === '--build';
const [path, ...args] = process.argv.slice(alwaysBuild ? 3 : 2);
const program = join(root, path);

const mistake = forgottenSeparator(process.env, process.argv.slice(2));
if (mistake !== undefined) {
  console.error(mistake);
  process.exit(2);
}
if (alwaysBuild || !existsSync(program)) {
  const { status } = spawnSync(process.execPath, [join(root, 'tools/workspace/build.mjs')], {
    cwd: root,
    stdio: 'inherit',
  });
  if (status !== 0) process.exit(status ?? 1);
}
process.argv = [process.execPath, program, ...args];
await import(pathToFileURL(program).href);
