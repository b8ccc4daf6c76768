const { readFileSync } = require('node:fs');
const { basename } = require('node:path');

const { NX_TASK_TARGET_PROJECT: project, NX_TASK_TARGET_TARGET: target } = process.env;
const otherTarget = target === 'test' ? 'integration' : 'test';
const isService = JSON.parse(readFileSync('package.json', 'utf8')).nx.tags.includes('layer:app');
const namesMax = 3;

/** A service's `test` target includes its route tests, because unit tests notice no broken route or injection. */
function targetOf(path) {
  if (!path.endsWith('.integration.spec.ts')) return 'test';
  return isService && !readFileSync(path, 'utf8').includes('node:child_process') ? 'test' : 'integration';
}

let leftOut = [];

process.on('exit', () => {
  const files =
    leftOut.length > namesMax ? `${leftOut.length} files` : leftOut.map((path) => basename(path)).join(', ');
  const own = leftOut.length > 0 ? `${files} (npx nx ${otherTarget} ${project}), and ` : '';
  process.stderr.write(`Left out: ${own}the end-to-end tests (npm run e2e).\n`);
});

/** Jest's `--filter` for the Nx targets `test` and `integration`. Each file belongs to exactly one of them. */
module.exports = (paths) => {
  leftOut = paths.filter((path) => targetOf(path) !== target);
  return { filtered: paths.filter((path) => !leftOut.includes(path)) };
};
