// Runs `tsc -b` and shows its progress, because the first build takes up to a minute.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const root = join(import.meta.dirname, '../..');
const compiler = join(root, 'node_modules/typescript7/bin/tsc');
const compile = spawn(process.execPath, [compiler, '-b', '--verbose', '--pretty', 'false', 'tsconfig.build.json'], {
  cwd: root,
  stdio: ['ignore', 'pipe', 'inherit'],
});
const { stderr } = process;
let total = 0;
let done = 0;
let isAnnounced = false;

for await (const line of createInterface({ input: compile.stdout })) {
  if (/^ {4}\* \S+\.json$/.test(line)) total++;
  else if (/^\S+ [AP]M - /.test(line)) {
    if (/ - Project '/.test(line)) done++;
    if (!/ - Building project '/.test(line)) continue;
    if (stderr.isTTY) stderr.write(`\rBuilding the store: part ${done} of ${total} …`);
    else if (!isAnnounced) stderr.write('Building the store …\n');
    isAnnounced = true;
  } else if (line !== '') {
    if (stderr.isTTY && isAnnounced) stderr.write('\n');
    console.log(line);
  }
}
if (stderr.isTTY && isAnnounced) stderr.write(`\r${' '.repeat(50)}\r`);
process.exitCode = compile.exitCode ?? (await new Promise((resolve) => compile.once('exit', resolve))) ?? 1;
if (process.exitCode === 0) {
  // eslint-disable-next-line @nx/enforce-module-boundaries -- the build runs what it has just compiled
  const { bundlePrograms } = await import('../packing/dist/bundling/bundle-programs.js');
  await bundlePrograms(root);
}
