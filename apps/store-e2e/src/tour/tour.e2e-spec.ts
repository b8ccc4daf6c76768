import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { isAlive, startLab } from '../lab-up.js';

const workspace = join(import.meta.dirname, '../../../../');

describe("the README's tour", () => {
  it('works when its commands are pasted, and Ctrl-C leaves no process behind [needs a POSIX shell]', async () => {
    const readme = readFileSync(join(workspace, 'README.md'), 'utf8');
    const [, commands = ''] = /```sh \[tour\]\n(.*?)```/s.exec(readme) ?? [];
    const dataDir = await mkdtemp(join(tmpdir(), 'toystore-readme-'));
    const up = await startLab(dataDir);
    const outputs: string[] = [];
    let exitCode;
    try {
      for (const line of commands.trim().split('\n')) {
        const command = line
          .replace('http://127.0.0.1:8080', up.url)
          .replace(/npm run lab -- (\S+( leader)?)/, `npm run --silent lab -- $1 --data-dir '${dataDir}'`);
        outputs.push((await promisify(exec)(command, { cwd: workspace, timeout: 120_000 })).stdout);
      }
    } finally {
      // SIGINT stops the store as Ctrl-C would.
      exitCode = await up.end('SIGINT');
      await rm(dataDir, { recursive: true, force: true });
    }

    expect(up.output).toContain('Columns used: "name" as name');
    expect([exitCode, up.pids.filter(isAlive)]).toEqual([0, []]);
    expect(outputs).toEqual([
      expect.stringContaining('"order_number":0'),
      expect.any(String),
      expect.stringContaining('"order_number":1'),
      expect.stringContaining('"quantity":3,"cost":77.97'),
      expect.any(String),
      expect.stringContaining('Every invariant holds: 2 orders on 3 replicas'),
    ]);
  }, 300_000);
});
