import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import ts from 'typescript';
import { fileFor, isQuorumkit, workspacePackages } from '../workspace-package.js';

const root = join(import.meta.dirname, '../../../..');
const supported: unknown = JSON.parse(readFileSync(join(import.meta.dirname, 'supported.json'), 'utf8'));

function exportsOf(file: string): readonly string[] {
  const { statements } = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest);
  return statements.flatMap((statement) => {
    const clause = ts.isExportDeclaration(statement) ? statement.exportClause : undefined;
    if (clause === undefined || !ts.isNamedExports(clause))
      throw new Error(`${file} must contain only named re-exports.`);
    return clause.elements.map(({ name }) => name.text);
  });
}

const entries = [...workspacePackages(root).values()]
  .filter(({ manifest }) => isQuorumkit(manifest))
  .flatMap(({ folder, manifest }) =>
    Object.entries(manifest.exports ?? {})
      .filter(([path]) => path !== './package.json' && !path.startsWith('./internal'))
      .map(([path, target]) => {
        const file = join(root, folder, fileFor(target, '@quorumkit/source') ?? '');
        return [manifest.name + path.slice(1), exportsOf(file).toSorted()];
      }),
  );

it('the public entry points export exactly the names in supported.json', () => {
  expect(Object.fromEntries(entries)).toEqual(supported);
});
