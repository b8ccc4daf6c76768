import { randomUUID } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { OrderPlaced, OrderRequest } from '@toystore/contracts';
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
  private singleOrders = 0;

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

  /** Returns the number of log entries that one order adds. No other client may place orders meanwhile. */
  async entriesOfAnOrder(): Promise<number> {
    const before = await this.lastLogIndex();
    const order = { name: 'tux', quantity: 1, key: randomUUID(), deadlineMs: 30_000 };
    expect(await this.under.shop.placeOrder(order)).toMatchObject({ kind: 'placed' });
    this.singleOrders++;
    return (await this.lastLogIndex()) - before;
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

  async place(order: OrderRequest): Promise<number> {
    const { orderNumber, cost } = await this.send(order);
    this.acknowledged.push({ ...order, number: orderNumber, cost, source: 'this test' });
    return orderNumber;
  }

  /** Places or replays an order without adding it to the test's list of acknowledged orders. */
  async send(order: OrderRequest): Promise<OrderPlaced> {
    const result = await this.under.shop.placeOrder({ ...order, include: 'cost', deadlineMs: 30_000 });
    if (result.kind !== 'placed') throw new Error(result.detail);
    return result;
  }

  async setPrices(names: readonly string[], price: string): Promise<void> {
    const list = ['name,quantity,price', ...names.map((name) => `${name},0,${price}`)].join('\n');
    await this.under.store.importToys({ list: Buffer.from(list), apply: true });
  }

  /** Whether the process has a snapshot that contains the text. */
  async hasSnapshot(name: string, text: string): Promise<boolean> {
    const folder = join(this.under.dataDir, name);
    const files = (await readdir(folder)).filter((file) => file.endsWith('.snapshot'));
    // A snapshot can be replaced by a newer one between the listing and the read.
    const contents = await Promise.all(files.map((file) => readFile(join(folder, file), 'latin1').catch(() => '')));
    return contents.some((content) => content.includes(text));
  }

  /** Places large orders, which fill the log quickly, until these replicas have a snapshot that contains the text. */
  async orderUntilSnapshots(names: readonly string[], text: string): Promise<void> {
    const large = (): Promise<number> =>
      this.place({ name: 'fox', quantity: 1, key: randomUUID(), note: '🎁'.repeat(200) });
    const hasSnapshots = async (): Promise<boolean> => {
      await Promise.all(Array.from({ length: 200 }, large));
      return (await Promise.all(names.map((name) => this.hasSnapshot(name, text)))).every(Boolean);
    };
    await until('the replicas have taken snapshots', hasSnapshots, 240_000);
  }

  /** Asserts that each acknowledged order is stored once. After a rollback, its cost may be missing, but not wrong. */
  async expectEveryOrderOnce({ wasRolledBack = false } = {}): Promise<void> {
    const { store, shop, exits } = this.under;
    const report = await store.verify({ acknowledged: this.acknowledged });
    expect(report.violations).toEqual([]);
    expect(report.orders).toBe(this.acknowledged.length + this.singleOrders);
    await readBack(
      shop,
      wasRolledBack ? this.acknowledged.map((order) => ({ ...order, cost: undefined })) : this.acknowledged,
    );
    expect(exits).toEqual([]);
  }

  /** Returns the numbers of the acknowledged orders for which the store has no time. */
  async ordersWithoutTime(): Promise<number[]> {
    const numbers: number[] = [];
    for (const { number } of this.acknowledged) {
      const found = await this.under.shop.order(number, { include: 'time', deadlineMs: 15_000 });
      if (found.kind !== 'order' || found.order.time === undefined) numbers.push(number);
    }
    return numbers;
  }

  private async lastLogIndex(): Promise<number> {
    const { services } = await this.under.store.status();
    return Math.max(...services.map(({ kind, lastLogIndex }) => (kind === 'order' ? (lastLogIndex ?? 0) : 0)));
  }
}
