import { addToSoldDigest, emptySoldDigest, isSameContent } from '@toystore/contracts';
import type { OrderRecord } from '../store/shoppers.js';
import type { Store } from '../store/store.js';
import { checkCost } from './order-cost.js';
import { checkTime } from './order-time.js';

/** Whether there is a leader, no order awaits its outcome, and every member has applied the same entries. */
export function isAtRest(store: Store): boolean {
  const { leader, catalog } = store;
  const ledger = leader?.machine?.ledger;
  if (!catalog.isOpen || ledger === undefined || ledger.legacy.openCount > 0) return false;
  if (store.catalogs.some(({ machine }) => machine?.ledger.sequence !== catalog.machine?.ledger.sequence)) return false;
  if (leader?.hasUnrecordedOrders !== false) return false;
  const members = leader?.raft?.members ?? [];
  return members.every(({ id, kind }) => {
    // A `returning` member has lost its disk. The group is not idle until that member is a voter again.
    const applied = kind === 'returning' ? undefined : store.replica(id).machine?.ledger;
    return applied?.hash === ledger.hash && applied.legacy.openCount === 0;
  });
}

/** Checks every invariant that must hold once the store is idle. */
export function checkAtRest(store: Store, records: readonly OrderRecord[]): void {
  const { world, truth, leader, catalog } = store;
  const ledger = leader?.machine?.ledger;
  const stock = catalog.machine?.ledger;
  if (ledger === undefined || stock === undefined)
    return world.violate('Liveness', 'there is no leader, or the catalog is not running, after all faults have ended');

  for (const { name, machine } of store.catalogs) {
    if (machine?.digest() !== catalog.machine?.digest())
      world.violate('Same Log', `${name} has applied the same entries as ${catalog.name}, and has another stock`);
  }

  const numbers = new Map<number, string>();
  for (const { request, response, nothingPlaced, walkedAway } of records) {
    const intent = truth.intentOfKey.get(request.key);
    if (walkedAway && response === undefined && nothingPlaced && intent !== undefined) {
      world.violate(
        'Nothing Placed',
        `${request.key} was reported as not placed on every attempt, but has intent ${intent}`,
      );
    }
    if (response?.kind !== 'placed') continue;
    const other = numbers.get(response.number);
    if (other !== undefined && other !== request.key)
      world.violate(
        'Acknowledged Stays',
        `order ${response.number} was acknowledged to ${other} and to ${request.key}`,
      );
    numbers.set(response.number, request.key);
    const order = ledger.findOrder(response.number);
    if (order === undefined || !isSameContent(order, request))
      world.violate('Acknowledged Stays', `order ${response.number} of ${request.key} is ${JSON.stringify(order)}`);
  }

  const placed = [...truth.settlements].flatMap(([intent, settlement]) =>
    settlement.kind === 'placed' ? [{ intent, number: settlement.number }] : [],
  );
  const dense = placed.map(({ number }) => number).sort((left, right) => left - right);
  if (dense.some((number, position) => number !== position))
    world.violate('Adds Up', `the order numbers are ${dense.join(', ')}`);
  if (dense.length !== ledger.orderCount)
    world.violate('Adds Up', `${dense.length} orders were placed, the ledger has ${ledger.orderCount}`);
  for (const { intent } of placed)
    if (!truth.sales.has(intent)) world.violate('Placed If Sold', `intent ${intent} is placed and was not sold`);
  for (const intent of truth.sales.keys()) {
    if (truth.settlements.get(intent)?.kind !== 'placed')
      world.violate('Placed If Sold', `intent ${intent} is sold and not placed`);
  }
  for (const intent of truth.intents.keys())
    if (!truth.settlements.has(intent)) world.violate('Adds Up', `intent ${intent} has no outcome`);

  for (const { name, machine } of store.replicas)
    for (const order of machine?.ledger.ordersFrom(0, Infinity) ?? []) {
      checkCost(store, name, order);
      checkTime(store, name, order);
    }

  let digest = emptySoldDigest;
  for (const { intent, name, quantity } of truth.sales.values())
    digest = addToSoldDigest(digest, { intent, name, quantity });
  if (ledger.soldDigest !== digest) world.violate('Adds Up', 'the order ledger’s digest is not that of the sales');
  if (stock.soldDigest !== digest) world.violate('Adds Up', 'the stock ledger’s digest is not that of the sales');
  for (const { name, initial, restocked, sold, current } of stock.list()) {
    const sum = [...truth.sales.values()]
      .filter((sale) => sale.name === name)
      .reduce((units, sale) => units + sale.quantity, 0);
    if (sum !== sold) world.violate('Adds Up', `${sold} of ${name} count as sold, sales are of ${sum}`);
    const delivered = truth.deliveries.values().reduce((sum, each) => sum + (each.name === name ? each.units : 0), 0);
    if (initial + restocked + delivered - sold !== current || current < 0)
      world.violate('Adds Up', `stock of ${name}: ${initial} + ${restocked} + ${delivered} - ${sold} != ${current}`);
    if (initial !== store.options.stock[name]) world.violate('Adds Up', `${name} began with ${initial}`);
  }
}
