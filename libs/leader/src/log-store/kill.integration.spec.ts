import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { open, readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { batch } from '../testing/log-store-conformance.js';
import { StoreInUseError } from './errors.js';
import { FileLogStore } from './file-log-store.js';
import { readAcknowledged } from './format/acknowledged.js';
import type { StoreTrace } from './store-trace.js';
import { nodeArguments } from '../../test/node-arguments.js';
import { temporaryFolder } from '../../test/after-test.js';

/**
 * Compiling in a child process can be slow on a busy machine. The tests wait for lines of output and never for a fixed
 * time.
 */
const timeoutMs = 120_000;

let folder: string;
let running: ChildProcess[] = [];

beforeEach(async () => {
  folder = await temporaryFolder('log-store-');
});

afterEach(async () => {
  for (const child of running) if (child.exitCode === null && child.signalCode === null) child.kill('SIGKILL');
  await Promise.all(running.map((child) => child.exitCode ?? child.signalCode ?? once(child, 'exit')));
  running = [];
});

interface Writer {
  readonly process: ChildProcess;
  readonly pid: number;
  readonly lines: string[];
  /** Resolves when the child process has printed `lines` lines, or has exited. */
  until(lines: number): Promise<void>;
  kill(): Promise<void>;
}

function startWriter(mode: 'plain' | 'loseUnsynced', appenders = 4, entriesMax = Infinity): Writer {
  const args = nodeArguments('log-store/writer-process.ts', folder, mode, `${appenders}`, `${entriesMax}`);
  const { NODE_OPTIONS: _, ...env } = process.env;
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'], env });
  running.push(child);
  const lines: string[] = [];
  const reader = createInterface({ input: child.stdout });
  let arrived: () => void = () => undefined;
  let closed = false;
  reader.on('line', (line) => {
    lines.push(line);
    arrived();
  });
  const ended = once(reader, 'close').then(() => {
    closed = true;
    arrived();
  });
  return {
    process: child,
    pid: child.pid!,
    lines,
    until: async (count) => {
      while (lines.length < count && !closed) await new Promise<void>((resolve) => (arrived = resolve));
    },
    kill: async () => {
      child.kill('SIGKILL');
      await ended;
      if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
    },
  };
}

function storeHere(trace: (event: StoreTrace) => void = () => undefined): FileLogStore {
  return new FileLogStore({ dataDir: folder, segmentBytesMax: 16_384, onFailure: () => undefined, trace });
}

describe('a real process that is killed with SIGKILL while it appends', () => {
  it.each(['plain', 'loseUnsynced'] as const)(
    'has lost no acknowledged entry (%s)',
    async (mode) => {
      let acknowledged = 0;
      for (const lines of [5, 500]) {
        const writer = startWriter(mode, 1 + (lines % 7));
        await writer.until(lines);
        await writer.kill();
        const [opened, ...indexes] = writer.lines;
        expect(Number(opened?.split(' ')[1])).toBeGreaterThanOrEqual(acknowledged);
        acknowledged = Math.max(acknowledged, ...indexes.map(Number));

        const store = storeHere();
        const { entries } = await store.open();
        await store.close();

        expect(entries.map(({ index }) => index)).toEqual(entries.map((_, at) => at + 1));
        expect(entries.length).toBeGreaterThanOrEqual(acknowledged);
      }
    },
    timeoutMs,
  );

  it(
    'has recorded how far its log is durable, so damage to its last acknowledged entry is not mistaken for a torn write',
    async () => {
      const writer = startWriter('plain', 1, 30);
      await writer.until(31);
      const { path, at } = await findInSegments('command 30 of term 1');
      // Wait until `log.acknowledged` records this entry as durable. That file is updated at most every 50 ms.
      while (!(await noteCovers({ path, at }))) await sleep(5);
      await writer.kill();
      const file = await open(path, 'r+');
      await file.write(Buffer.from('#'), 0, 1, at);
      await file.close();

      await expect(storeHere().open()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED', path });
    },
    timeoutMs,
  );
});

describe('the data directory lock of a real process', () => {
  it(
    'is held while the process runs or is paused, and is taken over after it is killed [needs POSIX signals]',
    async () => {
      const writer = startWriter('plain');
      await writer.until(1);
      await expect(storeHere().open()).rejects.toMatchObject({ name: 'StoreInUseError', holder: { pid: writer.pid } });

      writer.process.kill('SIGSTOP');
      await expect(storeHere().open()).rejects.toThrow(StoreInUseError);
      writer.process.kill('SIGCONT');
      await writer.kill();

      const events: StoreTrace[] = [];
      const store = storeHere((event) => events.push(event));
      await store.open();
      await store.append(batch({ entries: [] }));
      await store.close();
      expect(events).toContainEqual(expect.objectContaining({ kind: 'lockTakenOver', pid: writer.pid }));
    },
    timeoutMs,
  );

  it(
    'shows whether its holder is alive, even in another container with its own host name and pids [needs Linux]',
    async () => {
      const writer = startWriter('plain');
      await writer.until(1);
      const path = join(folder, 'log.lock-1');
      const record = JSON.parse(await readFile(path, 'utf8')) as Record<string, unknown>;
      // Overwrite the file in place, so that it remains the file that the writer has locked.
      await writeFile(
        path,
        JSON.stringify({ ...record, host: 'first', ...(record['pidSpace'] !== undefined && { pidSpace: 'first' }) }),
      );

      await expect(storeHere().open()).rejects.toMatchObject({ name: 'StoreInUseError', holder: { host: 'first' } });
      await writer.kill();

      const store = storeHere();
      await store.open();
      await store.close();
    },
    timeoutMs,
  );

  it(
    'is acquired by one of several processes that start concurrently on a folder whose holder was killed',
    async () => {
      const first = startWriter('plain');
      await first.until(1);
      await first.kill();

      const rivals = [1, 2, 3].map(() => startWriter('plain'));
      await Promise.all(rivals.map((rival) => rival.until(1)));

      const responses = rivals.map(({ lines }) => lines[0]!.split(' ')[0]).sort();
      expect(responses).toEqual(['open', 'refused', 'refused']);
    },
    timeoutMs,
  );
});

async function noteCovers({ path, at }: { path: string; at: number }): Promise<boolean> {
  const note = readAcknowledged(await readFile(join(folder, 'log.acknowledged')));
  return note !== undefined && path.endsWith(`.${String(note.segment).padStart(8, '0')}.wal`) && note.offset > at;
}

async function findInSegments(text: string): Promise<{ path: string; at: number }> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.wal'));
  for (const path of names.map((name) => join(folder, name))) {
    const at = (await readFile(path)).indexOf(text);
    if (at !== -1) return { path, at };
  }
  throw new Error(`no segment holds ${text}`);
}
