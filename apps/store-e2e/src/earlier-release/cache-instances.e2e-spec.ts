import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';

const program = fileURLToPath(new URL('../../dist/earlier-release/cache-instances-process.js', import.meta.url));

it.each(['old old new', 'new old new'])(
  'short writes with default options succeed and leave no stale value in either release (%s, the first leads)',
  async (releases) => {
    const { stdout } = await promisify(execFile)(process.execPath, [program, ...releases.split(' ')], {
      timeout: 240_000,
      killSignal: 'SIGKILL',
    });

    expect(JSON.parse(stdout)).toEqual({ stale: [], haveHits: [true, true, true] });
  },
  300_000,
);
