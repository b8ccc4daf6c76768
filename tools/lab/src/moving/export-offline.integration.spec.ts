import 'reflect-metadata';
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, jest } from '@jest/globals';
import { foundGroup } from '@quorumkit/leader';
import { FileLogStore, OfflineGroup } from '@quorumkit/leader/internal';
import { type StockCommand, type StockResult, StockStateMachine } from '@toystore/domain/catalog';
import { fingerprintOf, type OrderCommand, OrderStateMachine, type RecordedSale } from '@toystore/domain/order';
import * as fc from 'fast-check';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { judgeStore } from '../verification/verify-report.js';
import { readOrders } from '../cli/order-files.js';
import { exportOffline } from './export-offline.js';
import { importMachine } from './import-machine.js';
import { readImport } from './read-import.js';
import { readStoreFile } from './store-file.js';
import { StoreState } from './store-state.js';

const empty = { term: 1, snapshot: undefined, parts: new Map(), entries: [] };
const toys = ['tux', 'fox', 'kite'] as const;
type Order = { readonly name: string; readonly quantity: number };

/** An order leader and a catalog that run the sales protocol in memory, and record their commands. */
class Store {
  readonly orders = new OrderStateMachine();
  readonly stock = new StockStateMachine();
  readonly orderLog: OrderCommand[] = [];
  readonly catalogLog: StockCommand[] = [];
  readonly groups: { orders: OfflineGroup<OrderCommand>; catalog: OfflineGroup<StockCommand> };
  private unrecorded: RecordedSale[] = [];
  private till = 0;
  private keys = 0;

  constructor(
    private term = 1,
    states?: { orders: Uint8Array; catalog: Uint8Array },
  ) {
    this.groups = {
      orders: states
        ? OfflineGroup.ofExport(states.orders, this.orders)
        : OfflineGroup.ofMember({ ...empty, group: 'orders', term }, this.orders),
      catalog: states
        ? OfflineGroup.ofExport(states.catalog, this.stock)
        : OfflineGroup.ofMember({ ...empty, group: 'catalog' }, this.stock),
    };
  }

  static opened(): Store {
    const store = new Store();
    store.toCatalog({ kind: 'load', products: ['tux', 'fox'].map((name) => ({ name, quantity: 6, priceCents: 250 })) });
    store.toOrders({ kind: 'version', version: 2 });
    store.elect();
    return store;
  }

  toCatalog(command: StockCommand): StockResult {
    this.catalogLog.push(command);
    return this.groups.catalog.apply(command) as StockResult;
  }

  toOrders(command: OrderCommand): void {
    this.orderLog.push(command);
    this.groups.orders.apply(command);
  }

  elect(): void {
    const session = this.toCatalog({ kind: 'till', term: ++this.term });
    if (session.kind !== 'till') throw new Error(`The catalog rejected term ${this.term}.`);
    if (this.orders.ledger.salesThrough === undefined)
      this.toOrders({ kind: 'sales', first: session.first, sales: [] });
    this.till = session.till;
    this.unrecorded = session.open.slice(this.recordedThrough + 1 - session.first);
  }

  /** Returns the command that would sell these orders next. */
  batch(items: readonly Order[], keyPrefix = 'key') {
    const orders = items.map((item) => ({
      key: `${keyPrefix}-${this.keys++}`,
      fingerprint: fingerprintOf(item),
      ...item,
    }));
    const { term, till, recordedThrough } = this;
    return {
      kind: 'sales',
      term,
      till,
      first: recordedThrough + this.unrecorded.length + 1,
      recordedThrough,
      orders,
    } as const;
  }

  sell(items: readonly Order[], keyPrefix?: string): void {
    const command = this.batch(items, keyPrefix);
    const sold = this.toCatalog(command);
    if (sold.kind !== 'sold') throw new Error(`The catalog responded with ${sold.kind}.`);
    this.unrecorded.push(...command.orders.map((order, at) => ({ ...order, ...sold.results[at] }) as RecordedSale));
  }

  record(): void {
    if (this.unrecorded.length > 0)
      this.toOrders({ kind: 'sales', first: this.recordedThrough + 1, sales: this.unrecorded.splice(0) });
  }

  get placed() {
    return this.orders.ledger.ordersFrom(0, Infinity);
  }

  /** The report of `lab verify` for this state. */
  verify() {
    const [orders, stock] = [this.orders.ledger, this.stock.ledger];
    const indexes = { term: 1, lastLogIndex: 1, commitIndex: 1, appliedIndex: 1, settledThrough: 1 };
    const audit = {
      ...indexes,
      replica: 'order-1',
      role: 'leader' as const,
      leader: 'order-1',
      orders: orders.orderCount,
      openIntents: orders.legacy.openCount,
      hash: orders.hash,
      soldDigest: orders.soldDigest,
      soldByProduct: [...orders.soldByProduct()],
    };
    const products = [...stock.list(), ...stock.listRemoved().map((product) => ({ ...product, removed: true }))];
    const catalog = { epoch: 1, sequence: 1, products, soldDebits: stock.soldDebits, soldDigest: stock.soldDigest };
    return judgeStore({ kind: 'at-rest', catalog, replicas: [{ audit, orders: [...this.placed] }] });
  }

  private get recordedThrough(): number {
    return this.orders.ledger.salesThrough ?? 0;
  }
}

function replayed(orderLog: readonly OrderCommand[], catalogLog: readonly StockCommand[], term = 1): Store {
  const store = new Store(term);
  for (const command of orderLog) store.toOrders(command);
  for (const command of catalogLog) store.toCatalog(command);
  return store;
}

async function saveMember(dataDir: string, name: 'orders' | 'catalog', { groups }: Store): Promise<void> {
  const members = [{ id: 'a', url: 'http://127.0.0.1', priority: 1 }];
  await foundGroup({ name, dataDir, nodeId: 'a', members, auth: 'none' }, groups[name].export());
}

async function folderWith(store: Store): Promise<string> {
  const dataDir = temporaryFolder();
  await saveMember(join(dataDir, 'order'), 'orders', store);
  if (store.catalogLog.length > 0) await saveMember(join(dataDir, 'catalog'), 'catalog', store);
  return dataDir;
}

function damage(folder: string): void {
  const snapshot = readdirSync(folder).find((name) => name.endsWith('.snapshot')) as string;
  writeFileSync(join(folder, snapshot), 'garbage');
}

/** Exports a folder, and returns the report and the store that a new order leader finds after the import. */
async function recover(dataDir: string) {
  const file = join(dataDir, 'shop.toystore');
  const report = await exportOffline({ file, dataDir });
  const { states } = await readStoreFile(file);
  const { term } = JSON.parse(Buffer.from(states.orders).toString().split('\n')[0] as string) as { term: number };
  return { file, report, imported: new Store(term, states) };
}

const items = fc.array(fc.record({ name: fc.constantFrom(...toys), quantity: fc.integer({ min: 1, max: 4 }) }), {
  minLength: 1,
  maxLength: 3,
});
const step = fc.oneof(
  { weight: 5, arbitrary: items },
  { weight: 4, arbitrary: fc.constant('record' as const) },
  { weight: 4, arbitrary: fc.constantFrom(...(['restock', 'elect', 'add kite', 'remove fox', 'recount'] as const)) },
);

function play(store: Store, next: typeof step extends fc.Arbitrary<infer Step> ? Step : never): void {
  const correct = (correction: Extract<StockCommand, { kind: 'correct' }>['correction']) =>
    store.toCatalog({ kind: 'correct', correction, removedMax: 9 });
  if (typeof next !== 'string') store.sell(next);
  else if (next === 'record') store.record();
  else if (next === 'elect') store.elect();
  else if (next === 'restock') store.toCatalog({ kind: 'restock', names: toys, level: 5 });
  else if (next === 'remove fox') correct({ action: 'remove', name: 'fox' });
  else if (next === 'recount') correct({ action: 'set', name: 'tux', quantity: 9 });
  else store.toCatalog({ kind: 'import', products: [{ name: 'kite', quantity: 8, priceCents: 100 }], productsMax: 9 });
}

describe('an offline export', () => {
  // Replay another sequence with: SEED=<seed> npx jest export-offline
  it('imports as a valid store, whether its order log is behind, level with or ahead of its catalog', async () => {
    const seen = new Set<string>();
    const history = fc.array(step, { minLength: 4, maxLength: 24, size: 'max' });
    const uncommitted = fc.option(items, { freq: 2 });

    const property = fc.property(history, fc.nat(), fc.nat(), uncommitted, async (steps, a, b, phantom) => {
      const real = Store.opened();
      const ends = steps.map((next) => {
        play(real, next);
        return { orders: real.orderLog.length, catalog: real.catalogLog.length, batch: phantom && real.batch(phantom) };
      });
      real.record();
      const [orderEnd, catalogEnd] = [ends[a % ends.length], ends[b % ends.length]];
      // A deposed catalog leader may end with sales that were never committed, and whose numbers went to other orders.
      const tail = catalogEnd?.batch ? [catalogEnd.batch] : [];
      const catalogLog = [...real.catalogLog.slice(0, catalogEnd?.catalog), ...tail];
      const left = replayed(real.orderLog.slice(0, orderEnd?.orders), catalogLog);

      const { report, imported } = await recover(await folderWith(left));

      expect(imported.verify()).toMatchObject({ ok: true, violations: [], orders: report.orders });
      expect(imported.placed.slice(0, left.placed.length)).toEqual(left.placed);
      if (tail.length === 0) {
        expect(report.problems).toBeUndefined();
        expect(imported.placed).toEqual(real.placed.slice(0, report.orders));
        expect(report.orders + report.ordersLost).toBe(Math.max(left.placed.length, left.stock.ledger.soldDebits));
        if (report.ordersLost > 0) expect(report.ordersRecovered).toBe(0);
      }
      for (const name of toys) {
        const [before, after] = [left, imported].map(({ stock }) => stock.ledger.find(name));
        const deducted = Math.max(0, (after?.sold ?? 0) - (before?.sold ?? 0));
        expect(after?.current).toBe(before && Math.max(0, before.current - deducted));
        const reported = report.adjustments.find((adjustment) => adjustment.name === name)?.units ?? 0;
        if (before) expect((after?.adjusted ?? 0) - (before.adjusted ?? 0)).toBe(reported);
      }
      imported.elect();
      imported.toCatalog({ kind: 'import', products: [{ name: 'new', quantity: 1, priceCents: 1 }], productsMax: 9 });
      imported.sell([{ name: 'new', quantity: 1 }], 'later');
      imported.record();
      expect(imported.verify()).toMatchObject({ ok: true, orders: report.orders + 1 });

      const { ordersRecovered, ordersLost, ordersDeducted, adjustments } = report;
      seen.add(ordersRecovered ? 'recovered' : ordersLost ? 'lost' : ordersDeducted ? 'deducted' : 'level');
      for (const { reason } of adjustments) seen.add(reason);
    });
    await fc.assert(property, { seed: Number(process.env['SEED'] ?? 1), numRuns: 100 });

    const cases = ['deducted', 'level', 'lost', 'lost-orders', 'lost-restock', 'lost-toy', 'recovered'];
    expect([...seen].sort()).toEqual(cases);
  }, 300_000);

  it('does not repeat an order that a catalog sold under another number, in entries that were never committed', async () => {
    const real = Store.opened();
    const batch = real.batch([{ name: 'tux', quantity: 1 }], 'phantom');
    const catalogLog = [...real.catalogLog];
    real.sell([{ name: 'tux', quantity: 1 }]);
    real.record();
    const { orders: placed } = real.catalogLog.at(-1) as typeof batch;

    const left = replayed(real.orderLog, [...catalogLog, { ...batch, orders: [...batch.orders, ...placed] }]);
    const { imported } = await recover(await folderWith(left));

    expect(imported.placed).toEqual(real.placed);
    expect(imported.verify()).toMatchObject({ ok: true });
  });

  it.each([
    ['has not received', []],
    ['has executed', [0]],
    ['has executed and forgotten', [0, 1]],
  ])('settles an order of release 0.1.0 whose debit the catalog %s', async (_, watermarks) => {
    const order = { name: 'tux', quantity: 2 };
    const left = replayed(
      [{ kind: 'intent', key: 'k', fingerprint: fingerprintOf(order), ...order }],
      [
        { kind: 'load', products: [{ name: 'tux', quantity: 6, priceCents: 1 }] },
        ...watermarks.map((settledThrough) => ({
          kind: 'debit' as const,
          term: 1,
          settledThrough,
          debits: [{ intent: 1, ...order }],
        })),
      ],
    );

    const { imported } = await recover(await folderWith(left));

    expect(imported.verify()).toMatchObject({ ok: true, orders: 1 });
  });

  function storeWithOrders(count: number): Store {
    const store = Store.opened();
    for (let sold = 0; sold < count; sold++) store.sell([{ name: 'tux', quantity: 1 }]);
    store.record();
    return store;
  }

  it('saves the orders if no catalog is left, and their toys can be imported again', async () => {
    const { report, imported } = await recover(await folderWith(replayed(storeWithOrders(2).orderLog, [])));
    imported.toCatalog({ kind: 'import', products: [{ name: 'tux', quantity: 1, priceCents: 1 }], productsMax: 9 });
    imported.elect();
    imported.sell([{ name: 'tux', quantity: 1 }], 'later');
    imported.record();

    expect(report).toMatchObject({ orders: 2, products: 0, sources: { catalog: null } });
    expect(imported.verify()).toMatchObject({ ok: true, orders: 3 });
  });

  it('prefers a higher term to a longer log, and skips a damaged log', async () => {
    const { orderLog, catalogLog } = storeWithOrders(2);
    const dataDir = await folderWith(replayed(orderLog, catalogLog, 2));
    const padding = Array<OrderCommand>(5).fill({ kind: 'version', version: 2 });
    await saveMember(join(dataDir, 'longer'), 'orders', replayed(padding, [], 1));
    await saveMember(join(dataDir, 'damaged'), 'orders', replayed(orderLog, [], 3));
    damage(join(dataDir, 'damaged'));
    for (const name of ['order', 'longer', 'damaged']) rmSync(join(dataDir, name, 'orders.identity'));

    const { report } = await recover(dataDir);

    expect(report).toMatchObject({
      lastOrder: 1,
      sources: { orders: join(dataDir, 'order') },
      unreadable: [{ folder: join(dataDir, 'damaged') }],
    });
  });

  it('is rejected while a member is running', async () => {
    const dataDir = await folderWith(storeWithOrders(1));
    const member = new FileLogStore({
      dataDir: join(dataDir, 'order'),
      groupName: 'orders',
      onFailure: () => undefined,
    });
    await member.open();

    await expect(recover(dataDir).finally(() => member.close())).rejects.toThrow(`Process ${process.pid} is running`);
    expect(readdirSync(dataDir).sort()).toEqual(['catalog', 'order']);
  });

  it('is rejected if the folder mixes two stores, or has no order replica', async () => {
    const dataDir = await folderWith(storeWithOrders(1));
    await saveMember(join(dataDir, 'other'), 'orders', storeWithOrders(2));
    for (const groupId of ['order', 'other'])
      writeFileSync(join(dataDir, groupId, 'orders.identity'), JSON.stringify({ member: 'a', groupId }));

    await expect(recover(dataDir)).rejects.toThrow(/order and .*other belong to different stores/);
    for (const name of ['order', 'other']) rmSync(join(dataDir, name), { recursive: true });
    await expect(recover(dataDir)).rejects.toThrow(/No subfolder .* has an intact log of an order replica/);
  });

  it('accepts a member that imported the same file and never joined, but not one that imported another', async () => {
    const dataDir = await folderWith(storeWithOrders(1));
    cpSync(join(dataDir, 'order'), join(dataDir, 'same'), { recursive: true });
    const identity = join(dataDir, 'order', 'orders.identity');
    const { origin } = JSON.parse(readFileSync(identity, 'utf8')) as { origin: string };
    writeFileSync(identity, JSON.stringify({ member: 'a', origin, groupId: `${origin}-1234` }));
    await recover(dataDir);

    await saveMember(join(dataDir, 'other'), 'orders', storeWithOrders(2));

    await expect(recover(dataDir)).rejects.toThrow(/order \(with .*same\) and .*other belong to different stores/);
  });

  it.each([1, 2])("reports another store's catalog next to %d orders", async (orders) => {
    const other = Store.opened();
    other.sell([{ name: 'fox', quantity: 1 }]);

    const { report } = await recover(await folderWith(replayed(storeWithOrders(orders).orderLog, other.catalogLog)));

    expect(report.problems).toEqual([expect.stringContaining('different stores')]);
  });

  it('names the CSV copy of the only catalog if its log is damaged, and preserves the previous export', async () => {
    const dataDir = await folderWith(storeWithOrders(1));
    const before = readFileSync((await recover(dataDir)).file);
    const copy = join(dataDir, 'catalog', 'catalog.csv');
    writeFileSync(copy, 'name,quantity,price\n');
    damage(join(dataDir, 'catalog'));

    const { report } = await recover(dataDir);

    expect(report).toMatchObject({ orders: 1, problems: [expect.stringContaining(copy)] });
    expect(readFileSync(report.previous as string)).toEqual(before);
  });

  it('names the CSV copy of a damaged order log, unless another replica has its orders', async () => {
    const dataDir = await folderWith(storeWithOrders(2));
    const copy = join(dataDir, 'order', 'orders.csv');
    writeFileSync(copy, 'number,name,quantity\n0,tux,1\n1,tux,1\n');
    expect((await recover(dataDir)).report.problems).toBeUndefined();
    damage(join(dataDir, 'order'));

    await expect(recover(dataDir)).rejects.toThrow(copy);
    await saveMember(join(dataDir, 'behind'), 'orders', storeWithOrders(1));
    expect((await recover(dataDir)).report.problems).toBeUndefined();
    appendFileSync(copy, '2,tux,1\n');
    expect((await recover(dataDir)).report.problems).toEqual([expect.stringContaining(copy)]);
  });

  it('preserves the export that it replaces only if that has more orders', async () => {
    const file = join(temporaryFolder(), 'backup');
    const backUp = async (orders: number) =>
      exportOffline({ file, dataDir: await folderWith(storeWithOrders(orders)) });

    for (const orders of [1, 2, 2]) expect((await backUp(orders)).previous).toBeUndefined();
    const { previous } = await backUp(0);

    expect(await readStoreFile(previous as string)).toMatchObject({ orders: 2 });
  });

  it("is imported on a machine only without RESTOCK=on if restocking was off, and never into a member's folder", async () => {
    const source = await folderWith(storeWithOrders(1));
    const [file, dataDir, settings] = [join(source, 'backup'), temporaryFolder(), { RESTOCK: 'off' }];
    await exportOffline({ file, dataDir: source, settings });

    await expect(importMachine(file, { dataDir, settings: { RESTOCK: 'on' } })).rejects.toThrow('Remove RESTOCK');
    expect(await importMachine(file, { dataDir, settings: {} })).toMatchObject({ isRestocking: false });
    await expect(importMachine(file, { dataDir: join(dataDir, 'order'), settings })).rejects.toThrow(
      'There is a store',
    );
  });

  it('gives every machine the same catalog, whatever their clocks and settings, if its header fills a gap', async () => {
    const source = await folderWith(storeWithOrders(1));
    const file = join(source, 'backup');
    await exportOffline({ file, dataDir: source, settings: { CURRENCY: 'EUR', RESTOCK: 'off' } });

    const first = await readImport(file, {});
    const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 3_600_000);
    const second = await readImport(file, { CURRENCY: 'EUR' }).finally(() => clock.mockRestore());

    expect(StoreState.ofExports(first.states).settings).toEqual({ currency: 'EUR', isRestocking: false });
    expect(second.states).toEqual(first.states);
  });

  it('stores no default that its header lists', async () => {
    const source = await folderWith(storeWithOrders(1));
    const file = join(source, 'backup');
    await exportOffline({ file, dataDir: source, settings: { CURRENCY: 'USD', RESTOCK: 'on' } });

    expect((await readImport(file, {})).states).toEqual((await readStoreFile(file)).states);
  });

  it('replaces the members of a machine only when they are stopped, and keeps their folders', async () => {
    const source = await folderWith(storeWithOrders(2));
    const [file, dataDir] = [join(source, 'backup'), temporaryFolder()];
    await exportOffline({ file, dataDir: source });
    const replace = () => importMachine(file, { dataDir, settings: {}, replace: true });
    await replace();
    const running = new FileLogStore({ dataDir: join(dataDir, 'catalog'), groupName: 'catalog', onFailure() {} });
    await running.open();

    await expect(replace().finally(() => running.close())).rejects.toThrow('could still accept orders');
    const { replaced } = await replace();

    expect(readdirSync(dataDir).sort()).toEqual(['catalog', 'order', expect.stringMatching(/^replaced-/)]);
    expect(await exportOffline({ file, dataDir: replaced?.folder ?? '' })).toMatchObject({ orders: 2 });
    expect((await readOrders(file)).map(({ number }) => number)).toEqual([0, 1]);
  });

  it('replaces the members of a machine only without later orders, and retires the old ones', async () => {
    const source = await folderWith(storeWithOrders(2));
    const [file, dataDir] = [join(source, 'backup'), join(temporaryFolder(), 'toystore')];
    await exportOffline({ file, dataDir: source });
    const replace = (dryRun: boolean) => importMachine(file, { dataDir, settings: {}, replace: true, dryRun });
    await replace(true);
    expect(existsSync(dataDir)).toBe(false);
    await replace(false);
    const copy = join(dataDir, 'order', 'orders.csv');
    writeFileSync(copy, 'number,name\n0,tux\n1,tux\n2,tux\n');

    for (const dryRun of [true, false]) await expect(replace(dryRun)).rejects.toThrow(/lacks 1 order[^]*orders\.csv/);
    expect(readdirSync(dataDir).sort()).toEqual(['catalog', 'order']);

    writeFileSync(copy, 'number,name\n0,tux\n1,tux\n');
    const { replaced } = await replace(false);
    expect(readdirSync(replaced?.folder ?? '').sort()).toEqual(['catalog', 'order', 'store-retired']);
  });

  it('is imported on a machine only without another currency, and never over existing members', async () => {
    const source = await folderWith(storeWithOrders(2));
    const [file, dataDir] = [join(source, 'euro.toystore'), join(temporaryFolder(), 'toystore')];
    await exportOffline({ file, dataDir: source, settings: { CURRENCY: 'EUR' } });
    const settings = { CURRENCY: 'EUR' };

    await expect(importMachine(file, { dataDir, settings: { CURRENCY: 'USD' } })).rejects.toThrow('Remove CURRENCY');
    expect(await importMachine(file, { dataDir, settings })).toMatchObject({ orders: 2, products: 2 });
    const identity = readFileSync(join(dataDir, 'order', 'orders.identity'), 'utf8');
    await expect(importMachine(file, { dataDir, settings })).rejects.toMatchObject({ code: 'store-exists' });

    expect(readdirSync(dataDir).sort()).toEqual(['catalog', 'order']);
    expect(JSON.parse(identity)).toEqual({ format: 1, origin: expect.stringMatching(/^import-/) });
  });
});
