import { chmod, chown, type FileHandle, mkdtemp, open, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { nodeFileOps } from '@quorumkit/leader/internal';
import { CsvCopy } from './csv-copy.js';

const noSpace = new Error('ENOSPC');
let folder: string;
let path: string;
let csv: CsvCopy;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'csv-copy-'));
  path = join(folder, 'copy.csv');
  csv = new CsvCopy(path);
  await writeFile(path, 'old');
});

afterEach(async () => {
  jest.restoreAllMocks();
  await rm(folder, { recursive: true });
});

async function failOnce(method: 'appendFile' | 'datasync' | 'chmod' | 'chown'): Promise<void> {
  const handle = await open(path);
  await handle.close();
  jest.spyOn(Object.getPrototypeOf(handle) as FileHandle, method).mockRejectedValueOnce(noSpace);
}

const rewrite = () => csv.rewrite((file) => file.appendFile('new'));
const contents = async () => [await readdir(folder), await readFile(path, 'utf8')];
const mode = async () => (await stat(path)).mode & 0o777;

describe('a rewrite of a CSV copy', () => {
  it.each([
    ['write', () => failOnce('appendFile')],
    ['sync', () => failOnce('datasync')],
    ['rename', () => void jest.spyOn(nodeFileOps, 'rename').mockRejectedValueOnce(noSpace)],
  ])('leaves only the old file if the %s fails, and succeeds later', async (_, injectFault) => {
    await injectFault();

    await expect(rewrite()).rejects.toBe(noSpace);
    expect(await contents()).toEqual([['copy.csv'], 'old']);

    await rewrite();
    expect(await contents()).toEqual([['copy.csv'], 'new']);
  });

  it('keeps the group, and is written even if that is not permitted [needs POSIX file modes]', async () => {
    // Root may choose any group, and another user any of their own.
    const gid = process.getuid?.() === 0 ? 50 : Math.max(...(process.getgroups?.() ?? []));
    await chown(path, -1, gid);

    await rewrite();
    const kept = (await stat(path)).gid;
    await failOnce('chown');
    await rewrite();

    expect([kept, await contents()]).toEqual([gid, [['copy.csv'], 'new']]);
  });

  it('leaves only the old file if the new content is discarded', async () => {
    await csv.rewrite((file) => file.appendFile('new').then(() => 'discard'));

    expect(await contents()).toEqual([['copy.csv'], 'old']);
  });

  it('ignores the temporary file of a process that was killed', async () => {
    await writeFile(`${path}.tmp`, 'a longer text');

    await rewrite();

    expect(await contents()).toEqual([['copy.csv'], 'new']);
  });

  it('doubles its retry delay up to 30 s until it succeeds, without delaying other retries', async () => {
    const failedRewrite = () =>
      csv.rewrite(() => Promise.reject(noSpace)).catch((error) => csv.retryDelayMsAfter(error));
    const delays = [];

    for (let attempt = 0; attempt < 7; attempt++) delays.push(await failedRewrite());
    const otherDelay = csv.retryDelayMsAfter(new Error('a failed append'));
    await rewrite();

    expect(delays).toEqual([1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]);
    expect([otherDelay, await failedRewrite()]).toEqual([1_000, 1_000]);
  });
});

describe.each([
  ['a rewrite', rewrite],
  ['archiving and a rewrite', () => csv.archive().then(rewrite)],
  [
    'archiving and an append',
    async () => {
      await csv.archive();
      const file = await csv.open();
      await file.appendFile('new');
      await file.close();
    },
  ],
])('the mode of a CSV copy after %s [needs POSIX file modes]', (_, replace) => {
  it.each(['600', '640', '666'])('is still %s', async (octal) => {
    await chmod(path, octal);

    await replace();

    expect((await mode()).toString(8)).toBe(octal);
  });

  it.each([
    ['640', '600'],
    ['664', '644'],
    ['604', '604'],
  ])('changes from %s to %s if chown fails, so that another group gains no access', async (before, after) => {
    await chmod(path, before);
    await failOnce('chown');

    await replace();

    expect((await mode()).toString(8)).toBe(after);
  });

  it('is 600 if the file had no predecessor', async () => {
    await rm(path);
    await (await csv.open()).close();

    await replace();

    expect((await mode()).toString(8)).toBe('600');
  });

  it('stays private, and the content is written, if chmod fails', async () => {
    await chmod(path, 0o600);
    await failOnce('chmod');

    await replace();

    expect([await mode(), await readFile(path, 'utf8')]).toEqual([0o600, 'new']);
  });
});
