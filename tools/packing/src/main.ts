import { join, relative, resolve } from 'node:path';
import { bundlePrograms } from './bundling/bundle-programs.js';
import { assemble } from './one-package/assemble.js';
import { buildCommonJs } from './scoped-package/build-commonjs.js';
import { dressReadme, restoreReadme } from './scoped-package/packed-readme.js';

const root = join(import.meta.dirname, '../../..');
/** npm runs a package's scripts in its folder. */
const folder = relative(root, process.cwd()).replaceAll('\\', '/');

const [, , command, otherRoot = root] = process.argv;
switch (command) {
  case 'bundle':
    await bundlePrograms(resolve(otherRoot));
    break;
  case 'prepack':
    buildCommonJs(root, folder);
    dressReadme(root, folder);
    break;
  case 'postpack':
    restoreReadme(root, folder);
    break;
  case 'assemble':
    for (const library of ['libs/raft', 'libs/leader', 'libs/cache']) buildCommonJs(root, library);
    assemble(root);
    break;
  default:
    process.stderr.write(
      `packing: bundle, prepack, postpack or assemble, not ${command ?? 'nothing'}. Nothing was changed.\n`,
    );
    process.exitCode = 2;
}
