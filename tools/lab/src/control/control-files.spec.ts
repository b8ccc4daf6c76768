import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { keepControlFiles, restoreLimitMs } from './control-files.js';
import { folderIdentity } from './folder-identity.js';
import { claimLabFile, isCopied, type LabFile, readLabFile } from './lab-file.js';

describe('keepControlFiles', () => {
  let dataDir: string;
  let stop: () => void;

  beforeEach(() => {
    jest.useFakeTimers();
    dataDir = join(temporaryFolder(), 'store');
    mkdirSync(dataDir);
    writeFileSync(join(dataDir, 'store-name'), 'store-1\n');
    const labFile = { pid: 1, controlUrl: '', token: 'own', storeUrl: '', startedAt: '' };
    claimLabFile(dataDir, { ...labFile, folder: folderIdentity(dataDir) });
    stop = keepControlFiles({ dataDir, labFile, paths: [join(dataDir, 'store-name'), join(dataDir, 'absent')] });
  });

  afterEach(() => {
    stop();
    jest.useRealTimers();
  });

  it('restores lab.json and the other files that existed when the folder is deleted', () => {
    rmSync(dataDir, { recursive: true });

    jest.advanceTimersByTime(restoreLimitMs);

    expect(readLabFile(dataDir)).toMatchObject({ token: 'own' });
    expect(readFileSync(join(dataDir, 'store-name'), 'utf8')).toBe('store-1\n');
    expect(existsSync(join(dataDir, 'absent'))).toBe(false);
  });

  it('claims a copy that has replaced the folder', () => {
    renameSync(dataDir, `${dataDir}.old`);
    cpSync(`${dataDir}.old`, dataDir, { recursive: true });

    jest.advanceTimersByTime(restoreLimitMs);

    expect(isCopied(readLabFile(dataDir) as LabFile, dataDir)).toBe(false);
  });

  it('restores the other files but not lab.json when it is stopped right after a deletion', () => {
    rmSync(dataDir, { recursive: true });

    stop();
    jest.advanceTimersByTime(restoreLimitMs);

    expect([existsSync(join(dataDir, 'store-name')), readLabFile(dataDir)]).toEqual([true, undefined]);
  });
});
