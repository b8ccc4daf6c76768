import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LocalStore, startStore } from '@toystore/lab';
import { withStore } from '../store/bench-store.js';

/** One value for each of the two checkouts that the benchmark compares. */
export type Pair<T> = readonly [current: T, baseline: T];

export function labMainOf(checkout: string): string {
  return join(checkout, 'tools/lab/dist/main.js');
}

function labLibraryOf(checkout: string): string {
  return join(checkout, 'tools/lab/dist/index.js');
}

export function isBuilt(checkout: string): boolean {
  return existsSync(labMainOf(checkout)) && existsSync(labLibraryOf(checkout));
}

/**
 * Starts a new store from each checkout, and stops both afterwards. Each store is started by its own checkout's
 * `tools/lab`, because releases differ in how they launch their services.
 */
export async function withStorePair<T>(
  [current, baseline]: Pair<string>,
  measure: (stores: Pair<LocalStore>) => Promise<T>,
  env: Record<string, string> = {},
  products?: readonly string[],
): Promise<T> {
  const [startCurrent, startBaseline] = [await startStoreOf(current), await startStoreOf(baseline)];
  return withStore(
    (first) => withStore((second) => measure([first, second]), { env, products, start: startBaseline }),
    {
      env,
      products,
      start: startCurrent,
    },
  );
}

export async function startStoreOf(checkout: string): Promise<typeof startStore> {
  const lab = (await import(pathToFileURL(labLibraryOf(checkout)).href)) as { startStore: typeof startStore };
  return lab.startStore;
}
