// `npm test`: types, lint, unit tests, the services' route tests and the README's tour.
import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { promisify } from 'node:util';
import { countFiles, printCount, readCounts } from './test-count.mjs';

async function nx(args) {
  const command = `nx run-many ${args} --excludeTaskDependencies`;
  const [code] = await once(spawn(command, { shell: true, stdio: 'inherit' }), 'exit');
  return code === 0;
}

/** Lint is the longest task and Nx would start it last, so it gets its own process. Its errors are printed last. */
async function testAndLint() {
  const [lint, tests] = await Promise.allSettled([
    promisify(exec)('nx run workspace:lint-all', { maxBuffer: Infinity }),
    nx('-t test tour --exclude all'),
  ]);
  if (lint.status === 'rejected') console.log(lint.reason.stdout + lint.reason.message);
  return lint.status === 'fulfilled' && tests.value === true;
}

for (const file of countFiles()) rmSync(file);
// Everything is built before the first test starts, because Nx replaces a `dist` folder when it restores a build.
const isBuilt = (await nx('-t typecheck-all')) && (await nx('-t bundle'));
const hasPassed = isBuilt && (await testAndLint());
printCount(readCounts(countFiles()), { hasPassed });
