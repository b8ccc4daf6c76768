import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Fault } from '@toystore/contracts';
import type { StatusReport } from '@toystore/lab';
import { labMain } from './lab-up.js';
import { startStoreUnderTest, type StoreUnderTest } from './store-under-test.js';

const armable = ['catalog', 'order-1', 'order-2', 'order-3'];
const killBeforeReply: Fault = { kind: 'kill', at: 'before-reply', hit: 1 };

describe('the faults that are armed in a store', () => {
  let sut: StoreUnderTest;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ faults: true, env: { RESTOCK: 'off' } });
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  const lab = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [labMain, ...args, '--data-dir', sut.dataDir])).stdout;
  const armed = async (): Promise<Record<string, unknown>> => {
    const { services } = JSON.parse(await lab('status', '--json')) as StatusReport;
    return Object.fromEntries(services.flatMap(({ name, armed }) => (armed === undefined ? [] : [[name, armed]])));
  };
  const expectRepaired = async (): Promise<void> => {
    for (const name of armable) expect((await sut.store.fault(name, { kind: 'show' })).faults.armed).toEqual([]);
    await sut.store.waitUntilReady({ limitMs: 60_000 });
    const order = { name: 'tux', quantity: 1, key: randomUUID(), deadlineMs: 60_000 };
    expect(await sut.shop.placeOrder(order)).toMatchObject({ kind: 'placed' });
    expect(sut.store.services.filter(({ state }) => state !== 'running')).toEqual([]);
  };

  it('are listed by `status` and disarmed by `mend`, in every process, also in a paused one', async () => {
    // None of these triggers before the repair, even if the replicas hold an election.
    const faults: readonly Fault[] = [
      { kind: 'kill', at: 'before-sync', hit: 1_000 },
      { kind: 'lose-unsynced' },
      { kind: 'disk-full', bytes: 1_000_000_000 },
      { kind: 'slow-sync', ms: 1 },
    ];
    for (const name of armable) for (const fault of faults) await sut.store.fault(name, fault);
    await sut.store.pause('order-1');

    expect(await armed()).toEqual(Object.fromEntries(armable.map((name) => [name, faults])));
    expect(await lab('status')).toContain('Armed in order-1: kill --at before-sync --hit 1000.\n');

    const output = await lab('mend');

    for (const name of armable) expect(output).toContain(`The faults of ${name} were disarmed.`);
    expect(await lab('status')).not.toMatch(/armed/i);
    await expectRepaired();
  }, 300_000);

  it.each<[string, Fault]>([
    ['leader', killBeforeReply],
    ['catalog', { kind: 'sync-error' }],
    ['catalog', { kind: 'disk-full', bytes: 0 }],
  ])(
    'do not harm the next order after `mend` (%s: %j)',
    async (name, fault) => {
      await sut.store.fault(name, fault);

      await sut.store.mend();

      await expectRepaired();
    },
    300_000,
  );

  it('end with their process, and are not listed for its successor', async () => {
    await sut.store.fault('order-1', killBeforeReply);
    await sut.store.kill('order-1');
    expect(await armed()).toEqual({});

    await sut.store.startAndWait();
    await sut.store.pause('order-1');

    expect(await armed()).toEqual({});
    expect(await sut.store.mend()).not.toHaveProperty('disarmed');
    await expectRepaired();
  }, 300_000);

  it('make `mend` fail if their process is blocked, after it has repaired the rest', async () => {
    await sut.store.fault('order-1', killBeforeReply);
    await sut.store.fault('order-1', { kind: 'block', ms: 600_000 });
    await sut.store.kill('frontend');
    expect(await armed()).toEqual({ 'order-1': [killBeforeReply] });

    await expect(sut.store.mend()).rejects.toThrow('order-1 does not respond, so its faults may still be armed.');

    expect(sut.store.services.filter(({ state }) => state !== 'running')).toEqual([]);
    await sut.store.kill('order-1');
  }, 300_000);
});
