import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { labCommandsPath, type TourResult } from '@toystore/contracts';
import { labMain } from '../lab-up.js';
import { startStoreUnderTest, type StoreUnderTest } from '../store-under-test.js';

/** `npm run demo` runs the guided tour automatically, on a temporary store. */
describe('npm run demo', () => {
  let folder: string;
  beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'toystore-demo-test-'))));
  afterEach(() => rm(folder, { recursive: true, force: true }));

  /** Runs the demo, and sends it SIGINT as soon as it has printed `interruptAt`. */
  const runDemo = async (interruptAt?: string): Promise<{ exitCode: number | null; output: string }> => {
    const demo = spawn(process.execPath, [labMain, 'demo'], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, TMPDIR: folder },
    });
    const exited = once(demo, 'exit') as Promise<[number | null]>;
    let output = '';
    demo.stdout.on('data', (chunk: Buffer) => {
      const wasPrinted = interruptAt !== undefined && output.includes(interruptAt);
      output += chunk.toString();
      if (interruptAt !== undefined && !wasPrinted && output.includes(interruptAt)) demo.kill('SIGINT');
    });
    const [exitCode] = await exited;
    return { exitCode, output };
  };

  it('runs every step of the guided tour, and reports that every guarantee held', async () => {
    const { exitCode, output } = await runDemo();

    expect([...output.matchAll(/^(\d\. .*)\n.*\n {3}(.)/gm)].map(([, title, mark]) => `${mark} ${title}`)).toEqual([
      '✓ 1. Buy a toy',
      '✓ 2. Kill the leader while shoppers buy',
      '✓ 3. Restart the killed replica',
      '✓ 4. Partition the leader instead',
      '✓ 5. Cause a cache miss',
      '✓ 6. Verify everything',
    ]);
    expect(output).toMatch(/\nEvery guarantee held\.\n$/);
    expect([exitCode, await readdir(folder)]).toEqual([0, []]);
  }, 600_000);

  it.each(['Starting a store', '2. Kill the leader'])(
    'exits on a Ctrl-C after it has printed “%s”, reports no violation, and leaves no files behind',
    async (text) => {
      const { exitCode, output } = await runDemo(text);

      expect(output).not.toMatch(/✗|broken|violated/);
      expect([exitCode, await readdir(folder)]).toEqual([130, []]);
    },
    300_000,
  );
});

describe('the guided tour of the /lab dashboard', () => {
  const take = async ({ store }: StoreUnderTest, step: string): Promise<TourResult> => {
    const [, port, token] = /#lab=(\d+),(.+)$/.exec(store.pageUrls[0] ?? '') ?? [];
    const response = await fetch(`http://127.0.0.1:${port}${labCommandsPath}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ kind: 'tour', step }),
    });
    return (await response.json()) as TourResult;
  };

  it('skips the cache step without waiting for a hit if the cache is off', async () => {
    const sut = await startStoreUnderTest({ env: { CACHE_CAPACITY: '0' } });

    const result = await take(sut, 'cache').finally(() => sut.stop());

    expect(result).toEqual({ ok: true, found: expect.stringMatching(/^This step was skipped\. The cache is off/) });
  }, 300_000);

  it('does not depend on the default toys: its purchase and cache steps succeed even if the store has one custom toy, which is sold out', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'toystore-tour-test-'));
    const list = join(folder, 'toys.csv');
    await writeFile(list, 'name,quantity,price\nzebra,1,2.5\n');
    const sut = await startStoreUnderTest({ env: { TOYS_CSV: list } });
    try {
      const bought = { name: 'zebra', quantity: 1, key: 'the-last-one', deadlineMs: 60_000 };
      expect(await sut.shop.placeOrder(bought)).toMatchObject({ kind: 'placed' });

      expect(await take(sut, 'buy')).toEqual({ ok: true, found: 'You placed order 1: one zebra.' });
      expect(await take(sut, 'cache')).toMatchObject({ ok: true, found: expect.stringMatching(/^zebra was a hit\./) });
    } finally {
      await sut.stop();
      await rm(folder, { recursive: true, force: true });
    }
  }, 300_000);
});
