import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';

const source = new URL('scratch-folder.ts', import.meta.url);

describe('the scratch folder of a benchmark', () => {
  it.each([
    ['is removed after a success', '', false],
    ['is removed after a missed goal', 'process.exitCode = 1', false],
    ['stays after a failed measurement', 'await Promise.reject(new Error("An order was not placed"))', true],
  ])('%s', (_, end, stays) => {
    const script = `(await import('${source.href}')).useScratchFolder(); console.log(process.env.TMPDIR); ${end}`;

    const folder = spawnSync(process.execPath, ['--input-type=module', '--eval', script]).stdout.toString().trim();
    const exists = existsSync(folder);
    rmSync(folder, { recursive: true, force: true });

    expect(folder).toContain('bench-');
    expect(exists).toBe(stays);
  });
});
