import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join, relative } from 'node:path';

const workspace = join(import.meta.dirname, '../../..');

/** The files and folders that a copy of the checkout needs to build every project. */
export function buildInputs(): readonly string[] {
  const rootFiles = readdirSync(workspace, { withFileTypes: true }).filter((entry) => entry.isFile());
  return [...rootFiles.map(({ name }) => name), 'apps', 'libs', 'tools', 'data/toys.csv'];
}

/** Copies the given files and folders of the built checkout. Third-party packages are linked. */
export function copyCheckout(copy: string, parts: readonly string[]): void {
  const filter = (path: string): boolean => !['bundle', 'test-results', 'spec'].includes(basename(path));
  for (const part of parts)
    cpSync(join(workspace, part), join(copy, part), { recursive: true, preserveTimestamps: true, filter });
  // The `.tsbuildinfo` files refer to packages by relative paths. With the wrong paths, the compiler would check every
  // file again.
  const packages = relative(copy, realpathSync(join(workspace, 'node_modules')));
  for (const file of readdirSync(copy, { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.tsbuildinfo')) continue;
    const state = readFileSync(join(copy, file), 'utf8');
    writeFileSync(join(copy, file), state.replaceAll('../node_modules/', `../${packages}/`));
  }
  const link = (name: string, target: string): void =>
    symlinkSync(target, join(copy, 'node_modules', name), 'junction');
  mkdirSync(join(copy, 'node_modules'));
  for (const name of readdirSync(join(workspace, 'node_modules')).filter((name) => !name.startsWith('.'))) {
    const folder = join(workspace, 'node_modules', name);
    if (!['@toystore', '@quorumkit'].includes(name)) {
      link(name, folder);
      continue;
    }
    mkdirSync(join(copy, 'node_modules', name));
    for (const project of readdirSync(folder)) {
      const target = join(copy, relative(workspace, realpathSync(join(folder, project))));
      if (existsSync(target)) link(join(name, project), target);
    }
  }
}
