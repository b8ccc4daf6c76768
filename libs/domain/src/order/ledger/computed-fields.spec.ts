import { describe, expect, it } from '@jest/globals';
import { OfflineGroup } from '@quorumkit/leader/internal';
import { type ComputedField, computedFields, computedOf } from '@toystore/contracts';
import { PartsInMemory } from '../testing/parts-in-memory.js';
import type { OrderCommand } from './order-command.js';
import type { LedgerContents } from './order-snapshot.js';
import { OrderStateMachine } from './order-state-machine.js';
import type { PlacedOrder } from './placed-orders.js';

/** An entry that gives its order every computed field. */
const command: OrderCommand = {
  kind: 'sales',
  first: 1,
  sales: [{ key: 'k', fingerprint: 'f', name: 'tux', quantity: 3, outcome: 'sold', costCents: 7797 }],
  recordedAt: Date.parse('2027-01-04T02:31:59.999Z'),
};
const expected: Required<Pick<PlacedOrder, ComputedField>> = { cost: 77.97, time: '2027-01-04T02:31:00Z' };

type Copy = (from: OrderStateMachine, group: OfflineGroup<OrderCommand>, to: OrderStateMachine) => unknown;

function throughSnapshot(parts?: PartsInMemory): Copy {
  return (from, _, to) => to.restore(JSON.parse(JSON.stringify(from.snapshot(parts))), parts);
}

/** The state after `command`, as a release writes it that knows no computed field. */
function snapshotWithoutComputedFields(): unknown {
  const machine = new OrderStateMachine();
  machine.apply({ index: 1, term: 1, time: 0, command });
  const { orders, ...rest } = machine.snapshot() as LedgerContents<unknown>;
  return { ...rest, orders: { names: orders.names, sold: orders.sold, blocks: orders.blocks } };
}

function snapshotOfFirstRelease(): unknown {
  const machine = new OrderStateMachine();
  const commands: OrderCommand[] = [
    { kind: 'intent', key: 'k', fingerprint: 'f', name: 'tux', quantity: 3 },
    { kind: 'outcomes', outcomes: [{ intent: 1, result: 'sold' }] },
  ];
  commands.forEach((each, offset) => machine.apply({ index: offset + 1, term: 1, time: 0, command: each }));
  return machine.snapshot();
}

describe('every computed field of an order', () => {
  it('has a value in this spec', () => {
    expect(Object.keys(expected).sort()).toEqual(computedFields.toSorted());
  });

  it.each<[string, Copy]>([
    ['a snapshot', throughSnapshot()],
    ['a snapshot with parts', throughSnapshot(new PartsInMemory())],
    ['an export', (_, group, to) => OfflineGroup.ofExport(group.export(), to)],
  ])('is restored from %s, which PlacedOrders.contents writes and replaceBy reads', (_, copy) => {
    const [machine, restored] = [new OrderStateMachine(), new OrderStateMachine()];
    const group = OfflineGroup.ofMember({ group: 'orders', term: 1, parts: new Map(), entries: [] } as never, machine);
    group.apply(command);

    copy(machine, group, restored);

    for (const [state, { ledger }] of Object.entries({ before: machine, restored })) {
      const missing = computedFields.filter((field) => !ledger.hasComputed[field]);
      const orders = ledger.ordersFrom(0, Infinity).map((order) => computedOf(order));
      expect({ state, orders, missing }).toEqual({ state, orders: [expected], missing: [] });
    }
  });

  it.each([
    ['the current format', snapshotWithoutComputedFields],
    ['the first format', snapshotOfFirstRelease],
  ])('is dropped when a snapshot in %s lacks it, which PlacedOrders.replaceBy must handle', (_, snapshot) => {
    const [used, fresh] = [new OrderStateMachine(), new OrderStateMachine()];
    used.apply({ index: 1, term: 1, time: 0, command });

    for (const machine of [used, fresh]) machine.restore(snapshot());

    const order = used.ledger.findOrder(0);
    expect([order?.name, order?.cost, order?.time]).toEqual(['tux', undefined, undefined]);
    expect(order).toEqual(fresh.ledger.findOrder(0));
    expect(used.ledger.hasComputed).toEqual(fresh.ledger.hasComputed);
    expect(used.snapshot()).toEqual(fresh.snapshot());
  });
});
