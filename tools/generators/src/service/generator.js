import { join } from 'node:path';
import { logger, names } from '@nx/devkit';
import { addProject } from '../project/add-project.js';
import { checkName } from '../project/project-name.js';

/** @import { Tree } from '@nx/devkit' */
/** @import { ReservedNames } from '../project/project-name.js' */

/** The first port above those that the store uses by default, including the proxies of `--faults`. */
const firstPort = 8200;

/** @type {ReservedNames} */
const reservedNames = [
  [/^(catalog|order|frontend)-\d+$/, 'it is the name of a process of the store'],
  [/^watch$/, 'it is the name of the task that rebuilds the services'],
  [/^internal$/, 'INTERNAL_PORT is a setting of the frontend'],
];

/**
 * Creates the service in `apps`, and registers it with TypeScript and npm.
 *
 * @param {Tree} tree
 * @param {{ readonly name: string }} options
 * @returns {Promise<() => void>} A function that Nx calls after it has written the files.
 */
export async function serviceGenerator(tree, { name }) {
  checkName(tree, { kind: 'service', folder: 'apps', name, reservedNames });

  const port = nextPort(tree);
  await addProject(tree, {
    name,
    root: `apps/${name}`,
    templates: join(import.meta.dirname, 'files'),
    libraries: ['contracts', 'service'],
    values: { port, portVariable: `${names(name).constantName}_PORT` },
  });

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
