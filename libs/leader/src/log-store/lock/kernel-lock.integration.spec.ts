import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { queryKernelLock, takeKernelLock } from './kernel-lock.js';
import { temporaryFolder } from '../../../test/after-test.js';

it('a kernel file lock is exclusive until it is released, unless the system has no kernel locks', async () => {
  const folder = await temporaryFolder('kernel-lock-');
  const path = join(folder, 'lock');
  await writeFile(path, '');
  const lock = await takeKernelLock(path);
  const held = [await queryKernelLock(path), await takeKernelLock(path)];
  await lock?.release();
  const released = await queryKernelLock(path);

  // The lock is undefined if the `flock` program is not installed.
  expect([held, released]).toEqual(
    lock === undefined ? [[undefined, undefined], undefined] : [['held', undefined], 'free'],
  );
});

it('takeKernelLock returns no lock for a path that does not exist', async () => {
  expect(await takeKernelLock('/nowhere/at/all')).toBeUndefined();
});
