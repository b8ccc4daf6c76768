import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { chunksFolder } from './bundle-package.js';

/** Begins each bundled file, which distinguishes it from the compiler's output at the same path. */
const banner = '// Bundled from the modules of this package.\n';
const backupSuffix = '.unbundled';
/** With this file, the compiler writes only the modules whose sources have changed, and would leave a bundle in place. */
const buildState = 'dist/tsconfig.lib.tsbuildinfo';

/**
 * Puts the bundles in place of the compiled entry points, until {@link removeBundles} is called. If packing is killed
 * before that, the next build compiles the whole project again.
 */
export function insertBundles(project: string, bundles: ReadonlyMap<string, string>): void {
  setAside(join(project, buildState));
  for (const [name, code] of bundles) {
    const file = join(project, name);
    setAside(file);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, banner + code);
  }
}

/**
 * Undoes {@link insertBundles}, but keeps what a build has written since. It changes nothing in a build without bundles.
 *
 * @returns false if a build has replaced a bundle
 */
export function removeBundles(project: string): boolean {
  const dist = join(project, 'dist');
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(backupSuffix))
    .map((name) => join(dist, name.slice(0, -backupSuffix.length)));
  // The build state comes last, so that it never describes a build that still has a bundle.
  files.sort((a, b) => Number(a === join(project, buildState)) - Number(b === join(project, buildState)));
  const rebuilt = files.filter((file) => existsSync(file) && !readFileSync(file, 'utf8').startsWith(banner));
  for (const file of files) {
    if (rebuilt.includes(file)) rmSync(file + backupSuffix);
    else renameSync(file + backupSuffix, file);
  }
  rmSync(join(dist, chunksFolder), { recursive: true, force: true });
  return rebuilt.length === 0;
}

function setAside(file: string): void {
  if (existsSync(file)) renameSync(file, file + backupSuffix);
}
