// `npm test`: types, lint, unit tests and the README's tour.
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { countFiles, printCount } from './test-count.mjs';

const nx = (args) => spawnSync(`nx run-many ${args}`, { shell: true, stdio: 'inherit' }).status === 0;

for (const file of countFiles()) rmSync(file);
// Everything is built before the first test starts, because Nx replaces a `dist` folder when it restores a build.
const hasPassed = nx('-t typecheck bundle') && nx('-t test lint-all tour --exclude all --excludeTaskDependencies');
printCount({ hasPassed });
