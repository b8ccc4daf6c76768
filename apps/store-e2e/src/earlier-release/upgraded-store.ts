import { expect } from '@jest/globals';
import type { AcknowledgedOrder } from '@toystore/lab';
import { readBack } from '../read-back.js';
import { Shoppers } from '../shoppers.js';
import { startStoreUnderTest, toys, until, type StoreUnderTest } from '../store-under-test.js';
import { EarlierRelease } from './earlier-release.js';

let earlier: EarlierRelease | undefined;
let under: StoreUnderTest | undefined;

/** Stops the toy store processes that `UpgradedStore.start` has started, also if that start failed halfway. */
export async function stopUpgradedStore(): Promise<void> {
  await under?.stop();
  await earlier?.remove();
  under = earlier = undefined;
}

export const allProcesses = ['frontend', 'catalog', 'order-3', 'order-1', 'order-2'];

/** A toy store cluster that starts on an earlier release, and whose processes are upgraded while shoppers buy. */
export class UpgradedStore {
  readonly acknowledged: AcknowledgedOrder[] = [];

  private constructor(
    readonly under: StoreUnderTest,
    readonly earlier: EarlierRelease,
  ) {}

  static async start(
    release: number,
    processes: readonly string[],
    env: Readonly<Record<string, string>> = {},
    { catalogs = 1 }: { readonly catalogs?: number } = {},
  ): Promise<UpgradedStore> {
    earlier = await EarlierRelease.install(release, processes);
    under = await startStoreUnderTest({ stock: 1_000_000, catalogs, env: { ...earlier.env, ...env } });
    return new UpgradedStore(under, earlier);
  }

  /** Restarts the processes one by one with the given release, while shoppers place orders. */
  async replaceUnderLoad(names: readonly string[], release: 'tested' | 'earlier' = 'tested'): Promise<void> {
    const { store } = this.under;
    const shoppers = new Shoppers(store.url, toys, 6);
    const served = async (): Promise<void> => {
      const before = shoppers.acknowledged.length;
      await until('the shoppers are served', () => Promise.resolve(shoppers.acknowledged.length >= before + 20));
    };
    try {
      for (const name of names) {
        await served();
        await store.kill(name, 'SIGTERM');
        await (release === 'tested' ? this.earlier.upgrade(name) : this.earlier.goBack(name));
        store.start(name);
        await store.waitUntilReady({ limitMs: 60_000, names: [name] });
      }
      await served();
    } finally {
      this.acknowledged.push(...(await shoppers.stop()));
    }
  }

  /** Returns the highest log format version in use, which a release must support to read the logs. */
  async logVersion(): Promise<number> {
    const { services } = await this.under.store.status();
    return Math.max(...services.map(({ logVersion }) => logVersion ?? 0));
  }

  /** Kills all of these processes, and then starts them with the given release. */
  async replaceAtOnce(names: readonly string[], release: 'tested' | 'earlier' = 'tested'): Promise<void> {
    const { store } = this.under;
    for (const name of names) await store.kill(name, 'SIGKILL');
    for (const name of names) await (release === 'tested' ? this.earlier.upgrade(name) : this.earlier.goBack(name));
    for (const name of names) store.start(name);
  }

  /** Asserts that each acknowledged order is stored once. */
  async expectEveryOrderOnce(): Promise<void> {
    const { store, shop, exits } = this.under;
    const report = await store.verify({ acknowledged: this.acknowledged });
    expect(report.violations).toEqual([]);
    expect(report.orders).toBe(this.acknowledged.length);
    await readBack(shop, this.acknowledged);
    expect(exits).toEqual([]);
  }

  /** Returns the numbers of the acknowledged orders for which the store has no time. */
  async ordersWithoutTime(): Promise<number[]> {
    const numbers: number[] = [];
    for (const { number } of this.acknowledged) {
      const found = await this.under.shop.order(number, { deadlineMs: 15_000 });
      if (found.kind !== 'order' || found.order.time === undefined) numbers.push(number);
    }
    return numbers;
  }
}
