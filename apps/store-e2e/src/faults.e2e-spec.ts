import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type AcknowledgedOrder, type FaultedProcess, type FaultCommand, LabError } from '@toystore/lab';
import { readBack } from './read-back.js';
import { Shoppers } from './shoppers.js';
import { startStoreUnderTest, toys, until, type StoreUnderTest } from './store-under-test.js';

const replicas = ['order-1', 'order-2', 'order-3'];

/** The tests share one store under load. Each checks that its fault occurred and that nothing was lost. */
describe('a store under load with injected faults', () => {
  let sut: StoreUnderTest;
  const acknowledged: AcknowledgedOrder[] = [];

  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 1_000_000, faults: true });
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  /**
   * Runs six shoppers during the fault and until the store serves them again. Afterwards, every replica must have every
   * order acknowledged so far, and the new orders must read back as they were acknowledged.
   */
  async function shopping(injectFault: (shoppers: Shoppers) => Promise<void>): Promise<void> {
    const shoppers = new Shoppers(sut.store.url, toys, 6);
    try {
      await served(shoppers);
      await injectFault(shoppers);
      await startTheDead();
      await served(shoppers);
    } catch (error) {
      await recover();
      throw error;
    } finally {
      acknowledged.push(...(await shoppers.stop()));
    }
    const report = await sut.store.verify({ acknowledged });
    expect(report.violations).toEqual([]);
    expect(report.replicas).toHaveLength(3);
    expect(report.orders).toBe(acknowledged.length);
    await readBack(sut.shop, shoppers.acknowledged);
  }

  async function served(shoppers: Shoppers): Promise<void> {
    const before = shoppers.acknowledged.length;
    await until('the shoppers are served', () => Promise.resolve(shoppers.acknowledged.length >= before + 10));
  }

  async function startTheDead(): Promise<void> {
    for (const { name, state } of sut.store.services) if (state === 'dead') sut.store.start(name);
    await sut.store.waitUntilReady({ limitMs: 60_000 });
  }

  /** Repairs the store after a failed test, so that the following tests do not fail as well. */
  async function recover(): Promise<void> {
    for (const { name, state } of sut.store.services) if (state === 'paused') sut.store.resume(name);
    await startTheDead();
    for (const name of [...replicas, 'catalog']) await sut.store.fault(name, { kind: 'clear' });
  }

  async function leaderOtherThan(previous: string): Promise<string> {
    let leader: string | null = null;
    await until(`another replica than ${previous} leads`, async () => {
      ({ leader } = await sut.store.status());
      return leader !== null && leader !== previous;
    });
    return leader ?? '';
  }

  async function follower(): Promise<string> {
    const leader = await leaderOtherThan('nobody');
    return replicas.find((name) => name !== leader) ?? '';
  }

  async function termOfSuccessor(previous: string): Promise<number> {
    let term = 0;
    await until(`another replica than ${previous} leads`, async () => {
      const { leader, services } = await sut.store.status();
      if (leader === null || leader === previous) return false;
      term = services.find(({ name }) => name === leader)?.term ?? 0;
      return term > 0;
    });
    return term;
  }

  /** Waits until the former leader is a follower in its successor's term, or has reached a later term. */
  async function deposed(name: string, successorTerm: number): Promise<void> {
    await until(`${name} is deposed in term ${successorTerm}`, async () => {
      const { services } = await sut.store.status();
      const { role, term } = services.find((row) => row.name === name) ?? {};
      return (term ?? 0) > successorTerm || (role === 'follower' && term === successorTerm);
    });
  }

  const exitOf = ({ pid }: { pid: number | null }) => sut.exits.find((exit) => exit.pid === pid);

  async function exited(process: FaultedProcess) {
    await until(`${process.name} has ended`, () => Promise.resolve(exitOf(process) !== undefined));
    return exitOf(process);
  }

  /** Returns the state of the faults injected into the process, or undefined while it does not respond. */
  async function faultsOf(name: string) {
    try {
      return (await sut.store.fault(name, { kind: 'show' })).faults;
    } catch (error) {
      if (error instanceof LabError && error.code === 'no-answer') return undefined;
      throw error;
    }
  }

  /** Returns a function that reads what the process has logged since this call. */
  async function faultLines(name: string): Promise<() => Promise<string>> {
    const path = join(sut.dataDir, name, 'service.log');
    const before = (await readFile(path)).length;
    return async () => (await readFile(path)).subarray(before).toString('utf8');
  }

  /** Arms the fault on the leader and waits until it fires. If the leader changes first, arms the new one instead. */
  async function faultLeader(
    fault: FaultCommand | readonly FaultCommand[],
    hasOccurred: (armed: FaultedProcess) => Promise<boolean>,
  ): Promise<FaultedProcess> {
    let armed: FaultedProcess | undefined;
    await until(`the fault ${JSON.stringify(fault)} has occurred on the leader`, async () => {
      if (armed !== undefined && (await hasOccurred(armed))) return true;
      const { leader } = await sut.store.status();
      if (leader === null || leader === armed?.name) return false;
      if (armed !== undefined) {
        if (await hasOccurred(armed)) return true;
        await sut.store.fault(armed.name, { kind: 'clear' });
      }
      for (const each of [fault].flat()) armed = await sut.store.fault(leader, each);
      return false;
    });
    return armed as FaultedProcess;
  }

  const hasExited = (armed: FaultedProcess): Promise<boolean> => Promise.resolve(exitOf(armed) !== undefined);

  describe('when the order leader is killed at a specific step', () => {
    it.each([
      ['before-send', 'its log has an order that no follower has'],
      ['before-commit', 'a follower has an order that the leader has not committed'],
      ['after-intent-commit', 'the catalog has not received the sale'],
      ['after-debit-answer', 'only the catalog has recorded the sale'],
      ['before-reply', 'the order is placed but not acknowledged'],
      ['after-reply', 'the order has just been acknowledged'],
      ['before-sync', 'part of its log is not synced to disk'],
    ] as const)(
      'places every order exactly once after a kill at %s, where %s',
      async (at, _situation) => {
        await shopping(async (shoppers) => {
          const died = await faultLeader({ kind: 'kill', at, hit: 3 }, hasExited);

          expect(exitOf(died)).toMatchObject({ signal: 'SIGKILL', asked: false });
          expect(await readFile(join(sut.dataDir, died.name, 'service.log'), 'utf8')).toContain(
            `FAULT killed at ${at}`,
          );
          await served(shoppers);
        });
      },
      120_000,
    );
  });

  describe('when the order leader is frozen', () => {
    it.each([[500], [2_000], [5_000], [10_000]])(
      'loses no order if the leader’s process is paused for %i ms',
      async (ms) => {
        await shopping(async (shoppers) => {
          const { name, pid } = await sut.store.pause('leader');

          expect(sut.store.services.find((service) => service.name === name)).toMatchObject({ state: 'paused', pid });
          const resumeAt = performance.now() + ms;
          // Expect a new leader only if the old one is paused for over 2 s. A shorter pause may not cause an election.
          const successorTerm = ms > 2_000 ? await termOfSuccessor(name) : undefined;
          if (successorTerm !== undefined) await served(shoppers);
          await sleep(Math.max(0, resumeAt - performance.now()));
          sut.store.resume(name);
          if (successorTerm !== undefined) await deposed(name, successorTerm);
        });
      },
      120_000,
    );

    it('loses no order if the leader’s event loop is blocked for 5 s', async () => {
      await shopping(async (shoppers) => {
        const blocked = await sut.store.fault('leader', { kind: 'block', ms: 5_000 });

        await leaderOtherThan(blocked.name);
        await served(shoppers);

        await until(
          'the event loop runs again',
          async () => (await faultsOf(blocked.name))?.blocks === blocked.faults.blocks + 1,
        );
        expect(exitOf(blocked)).toBeUndefined();
      });
    }, 120_000);
  });

  describe('when a crash discards writes that were not synced to disk', () => {
    it('loses no acknowledged order if all order replicas crash together just after an acknowledgement', async () => {
      await shopping(async (shoppers) => {
        const before = await Promise.all(replicas.map((name) => sut.store.fault(name, { kind: 'lose-unsynced' })));
        await Promise.all(replicas.map((name) => sut.store.fault(name, { kind: 'slow-sync', ms: 1_000 })));
        const delayed = async (): Promise<boolean> =>
          (await Promise.all(replicas.map(faultsOf))).every(
            (faults, offset) => (faults?.delayedSyncs ?? 0) >= (before[offset]?.faults.delayedSyncs ?? 0) + 2,
          );
        const unsynced = async (): Promise<boolean> =>
          (await Promise.all(replicas.map(faultsOf))).every((faults) => (faults?.unsyncedBytes ?? 0) > 0);
        await until('the syncs of every replica are delayed', delayed);

        // If an order had been acknowledged before it was durable, the kill that follows this wait would lose it.
        await until('an order is acknowledged while every replica has unsynced data', async () => {
          const countBefore = shoppers.acknowledged.length;
          await until('an order is acknowledged', () => Promise.resolve(shoppers.acknowledged.length > countBefore));
          return unsynced();
        });
        const killed = await Promise.all(replicas.map((name) => sut.store.kill(name, 'SIGKILL')));

        expect(killed.map(({ pid }) => pid)).toEqual(before.map(({ pid }) => pid));
      });
    }, 120_000);

    it('loses no acknowledged order if the order leader crashes with unsynced log entries', async () => {
      await shopping(async (shoppers) => {
        const written = new Map<string, () => Promise<string>>();
        for (const name of replicas) written.set(name, await faultLines(name));

        const { name } = await faultLeader(
          [{ kind: 'lose-unsynced' }, { kind: 'kill', at: 'before-sync', hit: 3 }],
          hasExited,
        );

        expect(await written.get(name)?.()).toMatch(/FAULT killed at before-sync: [1-9]\d* bytes of \S+\.wal are lost/);
        await served(shoppers);
      });
    }, 120_000);

    it('loses no acknowledged order if the catalog crashes with unsynced sales', async () => {
      await shopping(async () => {
        const written = await faultLines('catalog');
        await sut.store.fault('catalog', { kind: 'lose-unsynced' });

        await exited(await sut.store.fault('catalog', { kind: 'kill', at: 'before-sync', hit: 3 }));

        expect(await written()).toMatch(/FAULT killed at before-sync: [1-9]\d* bytes of \S+\.wal are lost/);
      });
    }, 120_000);
  });

  describe('when the disk of an order replica fails', () => {
    it('keeps serving while a follower’s disk is full, and the follower catches up once there is space', async () => {
      await shopping(async (shoppers) => {
        const full = await sut.store.fault(await follower(), { kind: 'disk-full', bytes: 2_000 });

        await until(
          'a write has failed for lack of space',
          async () => ((await faultsOf(full.name))?.refusedWrites ?? 0) > 0,
        );
        await served(shoppers);

        expect(exitOf(full)).toBeUndefined();
        await sut.store.fault(full.name, { kind: 'clear' });
      });
    }, 120_000);

    it('elects another leader when the leader’s disk is full, and the old leader catches up once there is space', async () => {
      await shopping(async (shoppers) => {
        const full = await faultLeader(
          { kind: 'disk-full', bytes: 2_000 },
          async ({ name }) => ((await faultsOf(name))?.refusedWrites ?? 0) > 0,
        );

        await leaderOtherThan(full.name);
        await served(shoppers);

        expect(exitOf(full)).toBeUndefined();
        await sut.store.fault(full.name, { kind: 'clear' });
      });
    }, 120_000);

    it('keeps serving when the leader exits after a failed fsync, and that replica rejoins after a restart', async () => {
      await shopping(async (shoppers) => {
        const failed = await faultLeader({ kind: 'sync-error' }, hasExited);

        expect(exitOf(failed)).toMatchObject({ code: 1, signal: null, asked: false });
        await served(shoppers);
      });
    }, 120_000);

    it('transfers leadership to another replica when the leader’s disk is slow', async () => {
      await shopping(async (shoppers) => {
        const slow = await faultLeader(
          { kind: 'slow-sync', ms: 700 },
          async ({ name }) => ((await faultsOf(name))?.delayedSyncs ?? 0) > 3,
        );

        await leaderOtherThan(slow.name);
        await served(shoppers);

        expect(exitOf(slow)).toBeUndefined();
        await sut.store.fault(slow.name, { kind: 'clear' });
      });
    }, 120_000);
  });
});
