import { constants } from 'node:fs';
import { readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { nodeFileOps } from './node-file-ops.js';
import { temporaryFolder } from '../../test/after-test.js';

let folder: string;

beforeEach(async () => {
  folder = await temporaryFolder('file-ops-');
});

/** Returns the flags that the kernel reports for this process's open descriptor of `path`. */
async function openFlags(path: string): Promise<number> {
  for (const descriptor of await readdir('/proc/self/fd')) {
    const target = await readlink(`/proc/self/fd/${descriptor}`).catch(() => undefined);
    if (target !== path) continue;
    const about = await readFile(`/proc/self/fdinfo/${descriptor}`, 'utf8');
    return Number.parseInt(/^flags:\s*(\d+)$/m.exec(about)?.[1] ?? '', 8);
  }
  throw new Error(`${path} is not open`);
}

describe('nodeFileOps [needs Linux]', () => {
  it.each([true, false])(
    'opens a file with O_DSYNC, so that the kernel syncs each write, only if writesThrough is true (writesThrough: %s)',
    async (writesThrough) => {
      const path = join(folder, 'file');
      await (await nodeFileOps.create(path)).close();

      const file = await nodeFileOps.open(path, { writesThrough });

      expect(file.writesThrough).toBe(writesThrough);
      expect(((await openFlags(path)) & constants.O_DSYNC) === constants.O_DSYNC).toBe(writesThrough);
      await file.close();
    },
  );
});
