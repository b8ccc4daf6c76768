import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { announceBuild, isBuilt, lastBuild } from './build-output.js';

describe('the build that nx serve waits for', () => {
  it('counts once a running task has announced it', () => {
    const checkout = temporaryFolder();
    const before = isBuilt(checkout);

    announceBuild(checkout);

    expect([before, isBuilt(checkout)]).toEqual([false, true]);
  });

  it('does not count after its task has ended', () => {
    const checkout = temporaryFolder();
    const endedPid = execFileSync(process.execPath, ['--print', 'String(process.pid)'], { encoding: 'utf8' }).trim();
    announceBuild(checkout);

    const marker = String(lastBuild(checkout)).replace(`\n${process.pid}\n`, `\n${endedPid}\n`);
    writeFileSync(join(checkout, '.nx', 'last-build'), marker);

    expect(isBuilt(checkout)).toBe(false);
  });

  it('does not count if its marker names no task', () => {
    const checkout = temporaryFolder();
    mkdirSync(join(checkout, '.nx'));

    writeFileSync(join(checkout, '.nx', 'last-build'), 'f1b0c7de-52a4-4c0e-9d55-0a3f6f1c2b77');

    expect(isBuilt(checkout)).toBe(false);
  });
});
