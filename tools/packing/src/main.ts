import { join, relative } from 'node:path';
import { assemble } from './one-package/assemble.js';
import { buildCommonJs } from './scoped-package/build-commonjs.js';
import { checkPackedFiles, restoreBuild, trimBuild } from './scoped-package/packed-build.js';
import { writeRegistryReadme, restoreReadme } from './scoped-package/packed-readme.js';
import { isQuorumkit, readManifest } from './workspace-package.js';

const root = join(import.meta.dirname, '../../..');
/** npm runs a package's scripts in its folder. */
const folder = relative(root, process.cwd()).replaceAll('\\', '/');

const [, , command] = process.argv;
switch (command) {
  case 'prepack':
    buildCommonJs(root, folder);
    // This puts a backup into `dist`, so it must precede the selection of the files.
    writeRegistryReadme(root, folder);
    if (isQuorumkit(readManifest(process.cwd()))) prepareFiles();
    break;
  case 'postpack':
    restoreReadme(root, folder);
    restoreBuild(process.cwd());
    break;
  case 'assemble':
    for (const library of ['libs/raft', 'libs/leader', 'libs/cache']) buildCommonJs(root, library);
    assemble(root);
    break;
  default:
    process.stderr.write(`packing: prepack, postpack or assemble, not ${command ?? 'nothing'}. Nothing was changed.\n`);
    process.exitCode = 2;
}

function prepareFiles(): void {
  try {
    trimBuild(process.cwd());
    checkPackedFiles(process.cwd());
  } catch (error) {
    // npm does not run `postpack` after a failed `prepack`.
    restoreReadme(root, folder);
    restoreBuild(process.cwd());
    throw error;
  }
}
