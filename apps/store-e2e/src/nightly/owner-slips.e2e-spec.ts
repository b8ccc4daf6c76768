import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreeBasePort } from '@toystore/lab';
import { labMain, type RunningLab, startLab } from '../lab-up.js';

let dataDir: string;
let backup: string;
let store: RunningLab;

beforeAll(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'toystore-owner-'));
  backup = join(dataDir, 'shop.toystore');
  store = await startLab(dataDir, ['--currency', 'EUR', '--no-restock']);
}, 240_000);

afterAll(async () => {
  await store.end('SIGTERM');
  await rm(dataDir, { recursive: true, force: true });
}, 120_000);

/** Runs a lab command, and presses Ctrl-C if it offers to cancel. */
async function lab(...args: readonly string[]): Promise<{ code: number | null; text: string }> {
  const child = spawn(process.execPath, [labMain, ...args, '--data-dir', dataDir]);
  let text = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      if (!child.killed && text.includes('Ctrl-C')) child.kill('SIGINT');
    });
  await once(child, 'close');
  return { code: child.exitCode, text };
}

const cancelledStart = async (): ReturnType<typeof lab> => lab('up', '--port', String(await findFreeBasePort()));

describe('an owner who restores a store on one machine', () => {
  it('cannot replace it while it sells', async () => {
    await lab('toys', 'set', 'tux', '--quantity', '0');
    await lab('export', backup);

    expect(await lab('import', backup, '--replace')).toEqual({ code: 1, text: expect.stringContaining('is running') });
    expect(await lab('status', '--check')).toMatchObject({ code: 0 });
  }, 120_000);

  it('cannot start the retired folder', async () => {
    await lab('export', backup, '--down');
    await store.end('SIGTERM');

    for (const start of [await cancelledStart(), await cancelledStart()]) {
      expect(start).toEqual({ code: 1, text: expect.stringMatching(/was retired.*store-retired away/) });
      expect(start.text).not.toContain('Starting');
    }
    expect(await lab('status', '--check')).toMatchObject({ code: 1 });
  }, 120_000);

  it('keeps the currency and the stock after the import', async () => {
    expect(await lab('import', backup, '--replace')).toEqual({ code: 0, text: expect.stringContaining('replaced-') });

    store = await startLab(dataDir, [], { env: { RESTOCK_INTERVAL_MS: '10' } });

    expect(store.output).toMatch(/^Starting/);
    expect(await (await fetch(`${store.url}/store`)).json()).toMatchObject({ data: { currency: 'EUR' } });
    expect(await (await fetch(`${store.url}/products/tux`)).json()).toMatchObject({ data: { quantity: 0 } });
  }, 240_000);
});
