import * as fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import { afterTest, temporaryFolder } from '../../test/after-test.js';

/** The error with which `stat` fails for files. Permissions cannot cause one if the tests run as root. */
let errorCode: string | undefined;

function statSync(path: string, options: fs.StatSyncOptions) {
  if (errorCode !== undefined && path.endsWith('.wal')) throw Object.assign(new Error(errorCode), { code: errorCode });
  return fs.statSync(path, options);
}

jest.unstable_mockModule('node:fs', () => ({ ...fs, statSync }));
jest.unstable_mockModule('./lock/own-disk.js', () => ({ isOwnDisk: () => Promise.resolve(true) }));
const { LogWatch } = await import('./log-watch.js');

beforeEach(() => void (errorCode = undefined));

async function setUp() {
  const folder = join(await temporaryFolder('log-watch-'), 'log');
  const path = join(folder, '1.wal');
  const create = (): void => {
    fs.mkdirSync(folder);
    fs.writeFileSync(path, 'entry');
  };
  create();
  const watch = await LogWatch.begin(
    { folder, neededFiles: () => [path], onChange: () => undefined },
    { path, bytes: 5 },
  );
  afterTest(() => watch?.stop());
  const isMissing = async () => (await watch?.check(), watch?.isMissing);
  return { folder, create, isMissing };
}

describe('LogWatch', () => {
  it.each(['EACCES', 'EIO', 'ETIMEDOUT'])('does not take %s for the return of missing files', async (code) => {
    const { folder, create, isMissing } = await setUp();
    fs.renameSync(folder, `${folder}.old`);
    await isMissing();

    create();
    errorCode = code;

    expect(await isMissing()).toBe(true);
  });

  it('reports files that it may not access as missing, until it sees them again', async () => {
    const { isMissing } = await setUp();

    errorCode = 'EACCES';
    const whileDenied = await isMissing();
    errorCode = undefined;

    expect([whileDenied, await isMissing()]).toEqual([true, false]);
  });

  it('does not take a timeout for the loss of files', async () => {
    const { isMissing } = await setUp();

    errorCode = 'ETIMEDOUT';

    expect(await isMissing()).toBe(false);
  });
});
