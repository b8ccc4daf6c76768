import { join } from 'node:path';
import { formatFiles, generateFiles, readJson, updateJson } from '@nx/devkit';

/** @import { Tree } from '@nx/devkit' */

/**
 * @typedef {object} Project
 * @property {string} name
 * @property {string} root The project's folder, relative to the workspace.
 * @property {string} templates The folder of the templates that only this kind of project has.
 * @property {readonly string[]} libraries The folders in `libs` that the templates import.
 * @property {Readonly<Record<string, unknown>>} [values] Further values for the templates.
 */

/**
 * Creates a project from templates, and registers it with TypeScript and npm.
 *
 * @param {Tree} tree
 * @param {Project} project
 * @returns {Promise<void>}
 */
export async function addProject(tree, { name, root, templates, libraries, values }) {
  const { version, dependencies } = readJson(tree, 'package.json');
  const references = libraries.map((library) => ({ path: `../../libs/${library}/tsconfig.lib.json` }));
  for (const folder of [join(import.meta.dirname, 'files'), templates])
    generateFiles(tree, folder, root, { name, version, dependencies, references, ...values });
  addToTypeCheck(tree, root);
  await formatFiles(tree);
  addToLockfile(tree, root);
}

/**
 * @param {Tree} tree
 * @param {string} root
 * @returns {void}
 */
function addToTypeCheck(tree, root) {
  updateJson(tree, 'tsconfig.json', (/** @type {{ references: { path: string }[] }} */ config) => {
    // The reference exists if a project with this name was deleted by hand.
    const others = config.references.filter(({ path }) => path !== `./${root}`);
    return { ...config, references: [...others, { path: `./${root}` }] };
  });
}

/**
 * Adds the entries without which `npm ci` rejects the lockfile. The project's dependencies are already installed, so
 * this needs neither `npm install` nor a registry.
 *
 * @param {Tree} tree
 * @param {string} root
 * @returns {void}
 */
function addToLockfile(tree, root) {
  const { name, version, license, dependencies, engines } = readJson(tree, `${root}/package.json`);
  updateJson(tree, 'package-lock.json', (lockfile) => {
    const packages = Object.entries({
      ...lockfile.packages,
      [root]: { name, version, license, dependencies, engines },
      [`node_modules/${name}`]: { resolved: root, link: true },
    });
    // npm uses this order, so it leaves the file unchanged.
    packages.sort(([first], [second]) => first.localeCompare(second, 'en'));
    return { ...lockfile, packages: Object.fromEntries(packages) };
  });
}
