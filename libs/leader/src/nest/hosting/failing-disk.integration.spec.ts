import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { FileLogStore } from '../../log-store/file-log-store.js';
import { temporaryFolder } from '../../../test/after-test.js';
import { nodeArguments } from '../../../test/node-arguments.js';

/**
 * Compiling in a child process can be slow on a busy machine. The test waits only for the process to exit, never for a
 * fixed time.
 */
const timeoutMs = 120_000;

let folder: string;

beforeEach(async () => {
  folder = await temporaryFolder('failing-disk-');
});

async function run(
  code: string,
): Promise<{ readonly exitCode: number | null; readonly lines: string[]; readonly log: string }> {
  const args = nodeArguments('hosting/failing-disk-process.ts', folder, code);
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const [out, log] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  return { exitCode: child.exitCode, lines: out.split('\n'), log };
}

describe('a real process whose disk fails an fsync of the log', () => {
  it.each(['EIO', 'ENOSPC'])(
    'exits with code 1 without acknowledging another write or retrying the fsync (error code %s)',
    async (code) => {
      const { exitCode, lines, log } = await run(code);

      expect({ exitCode, log }).toMatchObject({
        exitCode: 1,
        log: expect.stringMatching(/exits after a fatal error.*Could not sync in/s),
      });
      expect(lines.filter((line) => line.startsWith('acknowledged'))).toHaveLength(10);
      expect(lines).toContain('failing');
      expect(lines.filter((line) => line.startsWith('afterwards sync'))).toEqual([]);

      const store = new FileLogStore({ dataDir: folder, groupName: 'counter', onFailure: () => undefined });
      const { entries } = await store.open();
      await store.close();
      expect(entries.filter(({ kind }) => kind === 'command').length).toBeGreaterThanOrEqual(10);
    },
    timeoutMs,
  );
});
