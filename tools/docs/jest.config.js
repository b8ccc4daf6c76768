import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const workspace = join(import.meta.dirname, '../..');
const readsManual = /\.md['`][,)]|documented(Examples|Defaults|Settings)\b|\/exercise\.js/;

/**
 * The unit specs that compare the manual with the code. They run here as well as in their own projects, because Nx
 * would test every dependent of a project that had the manual among its inputs.
 */
const specsOfManual = ['apps', 'libs', 'tools']
  .flatMap((group) => readdirSync(join(workspace, group)).map((project) => join(workspace, group, project, 'src')))
  .filter((folder) => existsSync(folder))
  .flatMap((folder) => readdirSync(folder, { recursive: true }).map((file) => join(folder, file)))
  .filter((file) => file.endsWith('.spec.ts') && readsManual.test(readFileSync(file, 'utf8')));

export default {
  displayName: 'docs',
  preset: '../../jest.preset.js',
  roots: ['<rootDir>/src', ...new Set(specsOfManual.map((file) => join(file, '..')))],
  testMatch: ['**/tools/docs/src/*.spec.ts', ...specsOfManual.map((file) => file.replaceAll('\\', '/'))],
  testTimeout: 600_000,
};
