import { beforeEach, describe, expect, it } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../test/temporary-folder.js';
import { asFileError } from './file-error.js';
import { startStore } from './store/start-store.js';

describe('a data folder that cannot be used', () => {
  let folder: string;
  beforeEach(() => {
    folder = temporaryFolder();
    writeFileSync(join(folder, 'file'), '');
  });

  it.each([
    ['file', /file cannot be created or written: a file with that name already exists\./],
    ['file/below', /below cannot be created or written: a part of the path is a file, not a folder\./],
  ])('is reported with a readable message: %s', async (path, message) => {
    await expect(startStore({ dataDir: join(folder, path) })).rejects.toMatchObject({
      code: 'data-folder',
      exitCode: 1,
      message: expect.stringMatching(message),
    });
  });

  it('is reported as a full disk when no space is left', () => {
    const error = Object.assign(new Error('ENOSPC: no space left on device'), {
      code: 'ENOSPC',
      path: '/srv/lab.json',
    });

    expect(asFileError(error)).toMatchObject({
      message: expect.stringContaining('lab.json cannot be created or written: the disk is full.'),
    });
  });

  it('is not reported as the cause of an error from outside the file system: asFileError returns that error unchanged', () => {
    const error = new TypeError('a mistake');

    expect(asFileError(error)).toBe(error);
  });
});
