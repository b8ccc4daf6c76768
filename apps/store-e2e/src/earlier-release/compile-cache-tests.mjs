// Compiles the applications in `libs/cache/test` into two folders: for this checkout, and for the previous release.
// Their imports of the cache's entry points become imports of the package, so that they run on the version that is
// installed above that folder.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, URL } from 'node:url';
import { transformSync } from '@swc/core';

const root = new URL('../../../../', import.meta.url);
const tests = fileURLToPath(new URL('libs/cache/test', root));
const { jsc } = JSON.parse(readFileSync(new URL('.swcrc', root), 'utf8'));
const folders = process.argv.slice(2);
const isCompiled = (file) => /^(?:differential|examples|releases)\b.*\.ts$/.test(file);

for (const file of readdirSync(tests, { recursive: true }).filter(isCompiled)) {
  const source = readFileSync(join(tests, file), 'utf8')
    .replaceAll(/'\.\.\/\.\.\/src(\/[\w-]+)?\/index\.js'/g, "'@quorumkit/cache$1'")
    // A packed release has no test support.
    .replaceAll('../../src/testing/', new URL('libs/cache/dist/testing/', root).href)
    .replaceAll('@quorumkit/leader/testing', new URL('libs/leader/dist/testing/free-port.js', root).href);
  const { code } = transformSync(source, { jsc, swcrc: false, filename: file });
  for (const folder of folders) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file.replace(/ts$/, 'js')), code);
  }
}
for (const folder of folders) writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
