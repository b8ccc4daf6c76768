import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../../test/after-test.js';
import { nodeArguments } from '../../../test/node-arguments.js';

/** The test waits only for output lines, never for a fixed time. On a loaded machine, they may take long to arrive. */
const timeoutMs = 600_000;

let folder: string;

beforeEach(async () => {
  folder = await temporaryFolder('diary-');
});

const partFiles = (): number => readdirSync(folder).filter((name) => name.endsWith('.part')).length;

/**
 * Runs a child process until it has acknowledged `notes` writes and has several snapshot files, which lag behind on a
 * slow disk. Then kills it, and returns what it printed.
 */
async function writeUntilKilled(notes: number): Promise<{ readonly found: string; readonly acknowledged: number }> {
  const args = nodeArguments('state-machines/diary-process.ts', folder);
  const { NODE_OPTIONS: _, ...env } = process.env;
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'], env });
  const exited = once(child, 'exit');
  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    lines.push(line);
    // Keep reading after the kill, to get the lines that the process printed before it died.
    if (lines.length > notes && partFiles() > 5) child.kill('SIGKILL');
  }
  expect(await exited).toEqual([null, 'SIGKILL']);
  const [opened = ''] = lines;
  return { found: JSON.parse(opened.slice('open '.length)), acknowledged: Number(lines.at(-1)) };
}

describe('a replica that is repeatedly killed with SIGKILL while it writes snapshots that consist of several files', () => {
  it(
    'restarts intact each time, with every write that it acknowledged',
    async () => {
      let acknowledged = 0;
      for (const notes of [150, 43, 61, 7]) {
        const run = await writeUntilKilled(notes);
        const found = run.found.split('\n').slice(0, -1).map(Number);
        expect(found).toEqual(found.map((_, at) => at + 1));
        expect(found.length).toBeGreaterThanOrEqual(acknowledged);
        ({ acknowledged } = run);
      }

      expect(acknowledged).toBeGreaterThanOrEqual(261);
      expect(partFiles()).toBeGreaterThan(5);
    },
    timeoutMs,
  );
});
