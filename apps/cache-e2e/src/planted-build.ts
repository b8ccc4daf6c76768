import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Build } from './test-bed.js';
import type { PlantedBug } from './scenarios/scenario.js';

const notNeeded = /^(cjs|spec|testing|trials|leader)$|\.(map|ts|tsbuildinfo)$/;

/** Loads a copy of the compiled package with one bug planted in it. */
export async function plantedBuild(library: string, [file, text, replacement]: PlantedBug): Promise<Build> {
  const [dist, scratch] = [join(library, 'dist'), join(library, 'test-results')];
  const parts = readFileSync(join(dist, file), 'utf8').split(text);
  if (parts.length !== 2) throw new Error(`${file} contains ${text} ${parts.length - 1} times, not once.`);
  mkdirSync(scratch, { recursive: true });
  const copy = mkdtempSync(join(scratch, 'planted-'));
  const load = (entry: string): Promise<object> => import(pathToFileURL(join(copy, entry)).href) as Promise<object>;
  try {
    cpSync(dist, copy, { recursive: true, filter: (path) => !notNeeded.test(relative(dist, path)) });
    writeFileSync(join(copy, file), parts.join(replacement));
    return { ...(await load('index.js')), ...(await load('postgres/index.js')) } as Build;
  } finally {
    rmSync(copy, { recursive: true });
  }
}
