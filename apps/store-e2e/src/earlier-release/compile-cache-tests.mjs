// Compiles the applications in `libs/cache/test` into two folders: for this checkout, and for 0.10.0.
// Their imports of the cache's entry points become imports of the package, so that they run on the version that is
// installed above that folder.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, URL } from 'node:url';
import { transformSync } from '@swc/core';

const root = new URL('../../../../', import.meta.url);
const tests = fileURLToPath(new URL('libs/cache/test', root));
const { jsc } = JSON.parse(readFileSync(new URL('.swcrc', root), 'utf8'));
const [current, previous] = process.argv.slice(2);
const isCompiled = (file) => /^(?:differential|examples|releases)\b.*\.ts$/.test(file);

for (const file of readdirSync(tests, { recursive: true }).filter(isCompiled)) {
  const source = readFileSync(join(tests, file), 'utf8')
    .replaceAll(/'\.\.\/\.\.\/src(\/[\w-]+)?\/index\.js'/g, "'@quorumkit/cache$1'")
    // A packed release has no test support.
    .replaceAll('../../src/testing/', new URL('libs/cache/dist/testing/', root).href)
    .replaceAll('@quorumkit/leader/testing', new URL('libs/leader/dist/testing/free-port.js', root).href);
  const { code } = transformSync(source, { jsc, swcrc: false, filename: file });
  for (const folder of [current, previous]) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    // In 0.10.0, the mode for a single process has no name.
    const adapted = folder === previous ? code.replaceAll("instances: 'one'", 'instances: undefined') : code;
    writeFileSync(join(folder, file.replace(/ts$/, 'js')), adapted);
  }
}
for (const folder of [current, previous]) writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
