import { getProjects } from '@nx/devkit';

/** @import { Tree } from '@nx/devkit' */

/** @typedef {readonly (readonly [pattern: RegExp, reason: string])[]} ReservedNames */

/**
 * @typedef {object} NewProject
 * @property {'service' | 'library'} kind
 * @property {string} folder The folder in which the project's own folder is created.
 * @property {string} name
 * @property {ReservedNames} reservedNames The names that only this kind of project cannot have.
 */

const nameLengthMax = 40;
const nameForm = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;

/** @type {ReservedNames} */
const alwaysReserved = [
  [/(^|-)e2e$/, 'Nx would take the project for end-to-end tests'],
  [/^(dist|bundle|coverage|test-results)$/, 'Git or ESLint ignores folders with that name'],
];

/**
 * Throws if a new project cannot have its name.
 *
 * @param {Tree} tree
 * @param {NewProject} project
 * @returns {void}
 */
export function checkName(tree, project) {
  const { kind, name } = project;
  const problem = nameProblem(tree, project);
  if (problem !== undefined)
    throw new Error(`A ${kind} cannot be named '${name}': ${problem}. Choose another name. Nothing was changed.`);
}

/**
 * @param {Tree} tree
 * @param {NewProject} project
 * @returns {string | undefined}
 */
function nameProblem(tree, { folder, name, reservedNames }) {
  if (!nameForm.test(name) || name.length > nameLengthMax)
    return `a name starts with a letter, and has up to ${nameLengthMax} lower-case letters, digits and single dashes, as in gift-cards`;
  const project = getProjects(tree).get(name);
  if (project !== undefined) return `the project in ${project.root} has that name`;
  if (tree.children(folder).includes(name)) return `${folder}/${name} already exists`;
  return [...alwaysReserved, ...reservedNames].find(([pattern]) => pattern.test(name))?.[1];
}
