// `npm test`: types, lint, unit tests and the README's tour.
import { exec, spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { countFiles, printCount } from './test-count.mjs';

const succeeds = (child) => new Promise((resolve) => child.once('close', (code) => resolve(code === 0)));
const nx = (args) => succeeds(spawn(`nx run-many ${args}`, { shell: true, stdio: 'inherit' }));

// Lint is the longest task, and Nx would start it last, so it runs in its own Nx process. Its output follows the tests'.
async function testAndLint() {
  let lintOutput = '';
  const lint = exec('npm run --silent lint', { maxBuffer: Infinity }, (_error, out, err) => (lintOutput = out + err));
  const results = await Promise.all([succeeds(lint), nx('-t test tour --exclude all --excludeTaskDependencies')]);
  process.stdout.write(lintOutput);
  return results.every(Boolean);
}

for (const file of countFiles()) rmSync(file);
// Everything is built before the first test starts, because Nx replaces a `dist` folder when it restores a build.
printCount({ hasPassed: (await nx('-t typecheck bundle')) && (await testAndLint()) });
