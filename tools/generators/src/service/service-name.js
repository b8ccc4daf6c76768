import { getProjects } from '@nx/devkit';

const nameLengthMax = 40;
const nameForm = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;

/** @type {readonly (readonly [pattern: RegExp, reason: string])[]} */
const reservedNames = [
  [/(^|-)e2e$/, 'Nx would take the project for end-to-end tests'],
  [/^(catalog|order|frontend)-\d+$/, 'it is the name of a process of the store'],
  [/^watch$/, 'it is the name of the task that rebuilds the services'],
  [/^internal$/, 'INTERNAL_PORT is a setting of the frontend'],
  [/^(dist|bundle|coverage|test-results)$/, 'Git or ESLint ignores folders with that name'],
];

/**
 * Returns why a new service cannot have this name, or undefined if it can.
 *
 * @param {import('@nx/devkit').Tree} tree
 * @param {string} name
 * @returns {string | undefined}
 */
export function nameProblem(tree, name) {
  if (!nameForm.test(name) || name.length > nameLengthMax)
    return `a name starts with a letter, and has up to ${nameLengthMax} lower-case letters, digits and single dashes, as in gift-cards`;
  const project = getProjects(tree).get(name);
  if (project !== undefined) return `the project in ${project.root} has that name`;
  if (tree.children('apps').includes(name)) return `apps/${name} already exists`;
  return reservedNames.find(([pattern]) => pattern.test(name))?.[1];
}
