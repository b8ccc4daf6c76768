import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Build } from './test-bed.js';
import type { PlantedBug } from './scenarios/scenario.js';

const notNeeded = /^(spec|trials)$|\.(map|ts|tsbuildinfo)$/;

/** Loads a copy of the compiled package with one bug planted in it. */
export function plantedBuild(library: string, bug: PlantedBug): Promise<Build> {
  return withPlantedCopy(library, bug, async (copy) => {
    const load = (entry: string): Promise<object> => import(pathToFileURL(join(copy, entry)).href) as Promise<object>;
    return { ...(await load('index.js')), ...(await load('postgres/index.js')) } as Build;
  });
}

/** Copies the compiled package to a folder, plants one bug in it, and removes the folder after `use`. */
export async function withPlantedCopy<T>(
  library: string,
  [file, text, replacement]: PlantedBug,
  use: (copy: string) => Promise<T>,
): Promise<T> {
  const [dist, scratch] = [join(library, 'dist'), join(library, 'test-results')];
  const parts = readFileSync(join(dist, file), 'utf8').split(text);
  if (parts.length !== 2) throw new Error(`${file} contains ${text} ${parts.length - 1} times, not once.`);
  mkdirSync(scratch, { recursive: true });
  using copy = mkdtempDisposableSync(join(scratch, 'planted-'));
  cpSync(dist, copy.path, { recursive: true, filter: (path) => !notNeeded.test(relative(dist, path)) });
  writeFileSync(join(copy.path, file), parts.join(replacement));
  return await use(copy.path);
}
