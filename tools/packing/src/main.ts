import { join, relative } from 'node:path';
import { assemble } from './one-package/assemble.js';
import { bundlePackage } from './scoped-package/bundle-package.js';
import { checkPackedFiles, restoreBuild, trimBuild } from './scoped-package/packed-build.js';
import { insertBundles, removeBundles } from './scoped-package/packed-bundles.js';
import { restoreDocuments, writeRegistryManifest, writeRegistryReadme } from './scoped-package/packed-documents.js';
import { isQuorumkit, readManifest } from './workspace-package.js';

const root = join(import.meta.dirname, '../../..');
/** npm runs a package's scripts in its folder. */
const folder = relative(root, process.cwd()).replaceAll('\\', '/');

const [, , command] = process.argv;
switch (command) {
  case 'prepack':
    restore(); // An earlier packing may have been interrupted.
    // This puts a backup into `dist`, so it must precede the selection of the files.
    writeRegistryReadme(root, folder);
    if (isQuorumkit(readManifest(process.cwd()))) await prepareFiles();
    break;
  case 'postpack':
    if (!restore())
      throw new Error(`A build changed ${folder} while it was packed. Do not use the tarball, and pack it again.`);
    break;
  case 'assemble':
    assemble(root);
    break;
  default:
    process.stderr.write(`packing: prepack, postpack or assemble, not ${command ?? 'nothing'}. Nothing was changed.\n`);
    process.exitCode = 2;
}

async function prepareFiles(): Promise<void> {
  try {
    insertBundles(process.cwd(), await bundlePackage(process.cwd()));
    trimBuild(process.cwd());
    checkPackedFiles(process.cwd());
    // Last, because the other projects do not compile until the manifest is restored.
    writeRegistryManifest(process.cwd());
  } catch (error) {
    // npm does not run `postpack` after a failed `prepack`.
    restore();
    throw error;
  }
}

/** @returns false if a build has replaced a bundle */
function restore(): boolean {
  restoreDocuments(process.cwd());
  const wereIntact = removeBundles(process.cwd());
  restoreBuild(process.cwd());
  return wereIntact;
}
