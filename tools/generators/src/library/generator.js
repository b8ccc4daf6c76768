import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { logger } from '@nx/devkit';
import { addProject } from '../project/add-project.js';
import { checkName } from '../project/project-name.js';

/** @import { Tree } from '@nx/devkit' */
/** @import { ReservedNames } from '../project/project-name.js' */

/** @type {ReservedNames} */
const reservedNames = [[/^(spec|testing|trials)$/, 'the packing tools leave out folders with that name']];

/**
 * Creates the library in `libs`, and registers it with TypeScript and npm.
 *
 * @param {Tree} tree
 * @param {{ readonly name: string }} options
 * @returns {Promise<() => void>} A function that Nx calls after it has written the files.
 */
export async function libraryGenerator(tree, { name }) {
  checkName(tree, { kind: 'library', folder: 'libs', name, reservedNames });

  await addProject(tree, { name, root: `libs/${name}`, templates: join(import.meta.dirname, 'files'), libraries: [] });

  return () => {
    linkPackage(tree.root, name);
    logger.info(`To import @toystore/${name} in a service, see "How to add a library" in CONTRIBUTING.md.`);
  };
}

/**
 * Creates the link that `npm ci` would create, through which imports find the library.
 *
 * @param {string} workspace
 * @param {string} name
 * @returns {void}
 */
function linkPackage(workspace, name) {
  const scope = join(workspace, 'node_modules/@toystore');
  mkdirSync(scope, { recursive: true });
  // The link exists if a project with this name was deleted by hand.
  rmSync(join(scope, name), { force: true });
  symlinkSync(join('../../libs', name), join(scope, name), 'junction');
}
