import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { forgetPid, leftoversEnded, writePidFile } from './pid-file.js';
import { serviceLogPath } from './service-log.js';

jest.setTimeout(120_000);

let folder: string;

beforeEach(() => void (folder = temporaryFolder()));

describe('leftoversEnded, which waits for processes left over from an earlier run', () => {
  it('waits until the process in the pid file has exited', async () => {
    const leftover = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
    const exited = once(leftover, 'exit').then(() => 'exited');
    writePidFile(folder, leftover.pid ?? 0);

    const waiting = leftoversEnded([folder], 60_000).then(() => 'waited');
    leftover.kill('SIGKILL');

    expect(await Promise.all([exited, waiting])).toEqual(['exited', 'waited']);
  });

  it('waits for a process whose recorded start time contains spaces, as on macOS', async () => {
    const start = 'Sat Dec  5 18:38:11 2026';
    writeFileSync(join(folder, 'service.pid'), `4711 ${start}\n`);
    const sightings = [start, start];
    const log = openSync(serviceLogPath(folder), 'a'); // On Windows, a leftover process is recognized by its open log.

    await leftoversEnded([folder], 60_000, () => sightings.shift());
    closeSync(log);

    expect(sightings).toEqual([]);
  });

  it('gives up after its time limit', async () => {
    writePidFile(folder, process.pid);

    await expect(leftoversEnded([folder], 0)).resolves.toBeUndefined();
  });

  it('does not wait for another program that has reused the pid', async () => {
    writePidFile(folder, process.pid);
    const file = join(folder, 'service.pid');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/ .*/, ' another-start'));

    await expect(leftoversEnded([folder], 3_600_000)).resolves.toBeUndefined();
  });

  it('does not wait if there is no pid file', async () => {
    writePidFile(folder, process.pid);
    forgetPid(folder);

    await expect(leftoversEnded([folder, join(folder, 'never-used')], 60_000)).resolves.toBeUndefined();
  });
});
