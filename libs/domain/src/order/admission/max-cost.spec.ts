import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { OrderRequest } from '@toystore/contracts';
import { until } from '@toystore/harness';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup, type ScriptedReplica } from '../testing/scripted-group.js';
import { untilSessionIsOpen } from '../testing/shopper.js';

let catalog: FakeCatalog;
let group: ScriptedGroup;
let one: ScriptedReplica;
let two: ScriptedReplica;

beforeEach(async () => {
  catalog = new FakeCatalog({ tux: 100 });
  catalog.prices.set('tux', 9_900);
  group = new ScriptedGroup(catalog);
  [one, two] = [group.addReplica('order-1'), group.addReplica('order-2')];
  await group.elect(one);
  await untilSessionIsOpen(one);
});
afterEach(() => group.end());

const order = (maxCostCents?: number): OrderRequest => ({ key: 'k', name: 'tux', quantity: 3, maxCostCents });
const refused = { kind: 'price_too_high', price: 99 };
const placed = { kind: 'placed', orderNumber: 0, cost: 297 };

describe('an order with a highest cost', () => {
  it.each([
    { limits: [14_097, undefined], outcome: refused, left: 100 },
    { limits: [14_097, 29_700], outcome: refused, left: 100 },
    { limits: [29_700, 14_097], outcome: placed, left: 97 },
    { limits: [undefined, 14_097], outcome: placed, left: 97 },
  ])('shares one outcome with a concurrent request of its key: $limits', async ({ limits, outcome, left }) => {
    const results = await Promise.all(limits.map((limit) => one.place(order(limit))));

    expect(results).toMatchObject([outcome, outcome]);
    expect(catalog.stock.get('tux')).toBe(left);
  });

  it('stays refused at a new leader that has recovered the refusal and not yet logged it', async () => {
    let record: (() => void) | undefined;
    group.at = () => new Promise((resolve) => (record = resolve));
    void one.place(order(14_097));
    await until('the catalog has refused the order', () => record !== undefined);
    record = undefined;
    catalog.prices.set('tux', 1);
    group.crash(one);
    await group.elect(two);
    await until('the new leader proposes the refusal', () => record !== undefined);

    const results = Promise.all([two.place(order()), two.place({ ...order(), quantity: 4 })]);
    group.at = () => undefined;
    (record as unknown as () => void)();

    expect(await results).toMatchObject([refused, { kind: 'key_reused' }]);
    expect(catalog.stock.get('tux')).toBe(100);
  });

  it('stays refused at a leader that was restored from a snapshot', async () => {
    await one.place(order(14_097));
    catalog.prices.set('tux', 1);

    two.installSnapshotOf(one);
    await group.elect(two);

    expect(await two.place(order())).toMatchObject(refused);
  });
});
