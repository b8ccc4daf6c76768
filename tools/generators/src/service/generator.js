import { join } from 'node:path';
import { formatFiles, generateFiles, logger, names, readJson, updateJson } from '@nx/devkit';
import { nameProblem } from './service-name.js';

/** @import { Tree } from '@nx/devkit' */

/** The first port above those that the store uses by default, including the proxies of `--faults`. */
const firstPort = 8200;

/**
 * Creates the service in `apps`, and registers it with TypeScript and npm.
 *
 * @param {Tree} tree
 * @param {{ readonly name: string }} options
 * @returns {Promise<() => void>} A function that Nx calls after it has written the files.
 */
export async function serviceGenerator(tree, { name }) {
  const problem = nameProblem(tree, name);
  if (problem !== undefined)
    throw new Error(`A service cannot be named '${name}': ${problem}. Choose another name. Nothing was changed.`);

  const root = `apps/${name}`;
  const port = nextPort(tree);
  const { version, dependencies } = readJson(tree, 'package.json');
  const portVariable = `${names(name).constantName}_PORT`;
  const values = { name, port, portVariable, version, dependencies };
  generateFiles(tree, join(import.meta.dirname, 'files'), root, values);
  addToTypeCheck(tree, root);
  await formatFiles(tree);
  addToLockfile(tree, root);

  return () => logger.info(`Start it with npx nx serve ${name}, and open http://127.0.0.1:${port}/toys/tux.`);
}

/**
 * Returns the first port that appears in the configuration of no service.
 *
 * @param {Tree} tree
 * @returns {number}
 */
function nextPort(tree) {
  const numbers = tree.children('apps').flatMap((app) => {
    const folder = `apps/${app}/src/config`;
    const files = tree.children(folder).filter((file) => file.endsWith('.config.ts'));
    return files.flatMap((file) => tree.read(`${folder}/${file}`, 'utf8')?.match(/\d+/g) ?? []);
  });
  let port = firstPort;
  while (numbers.includes(String(port))) port += 1;
  return port;
}

/**
 * @param {Tree} tree
 * @param {string} root
 * @returns {void}
 */
function addToTypeCheck(tree, root) {
  updateJson(tree, 'tsconfig.json', (/** @type {{ references: { path: string }[] }} */ config) => {
    // The reference exists if a service with this name was deleted by hand.
    const others = config.references.filter(({ path }) => path !== `./${root}`);
    return { ...config, references: [...others, { path: `./${root}` }] };
  });
}

/**
 * Adds the entries without which `npm ci` rejects the lockfile. The service's dependencies are already installed, so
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
