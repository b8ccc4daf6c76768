import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach } from '@jest/globals';

const cleanUps: (() => unknown)[] = [];
const folders: string[] = [];

// This hook is registered on import, so it runs before the top-level `afterEach` hooks of the spec itself.
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});
afterAll(() => Promise.all(folders.map((folder) => rm(folder, { recursive: true }))));

/** Runs `cleanUp` when the current test ends. Clean-ups run one at a time, in reverse order of registration. */
export function afterTest(cleanUp: () => unknown): void {
  cleanUps.push(cleanUp);
}

/** Creates a folder that is removed after the file's last test, before the spec's own top-level `afterAll` hooks. */
export async function temporaryFolder(prefix: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), prefix));
  folders.push(folder);
  return folder;
}
