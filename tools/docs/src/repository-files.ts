import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const workspace: string = join(import.meta.dirname, '../../../');

/** Lists paths recursively. Skips generated folders, in which other tests create and delete files concurrently. */
function pathsIn(folder: string): string[] {
  return readdirSync(join(workspace, folder), { withFileTypes: true })
    .filter(({ name }) => !['node_modules', 'dist', 'test-results'].includes(name))
    .flatMap((entry) => [
      `${folder}/${entry.name}`,
      ...(entry.isDirectory() ? pathsIn(`${folder}/${entry.name}`) : []),
    ]);
}

export const sources: readonly string[] = [
  ...readdirSync(workspace),
  ...['docs', 'apps', 'libs', 'tools'].flatMap(pathsIn),
];
export const pages: readonly string[] = sources.filter((path) => path.endsWith('.md'));

export const read = (path: string): string => readFileSync(join(workspace, path), 'utf8');
