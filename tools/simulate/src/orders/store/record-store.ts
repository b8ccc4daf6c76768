import type { Recorder } from '../../recording/recorder.js';
import type { Store } from './store.js';

/** Records the simulated shop's Raft roles, commits, orders, stock and caches, for later replay. */
export function recordStore({ frontends, replicas, catalogs, truth }: Store, recorder: Recorder): void {
  const namesOf = (services: readonly { readonly name: string }[]) => services.map(({ name }) => name);
  recorder.declare('client', ['shoppers']);
  recorder.declare('frontend', namesOf(frontends));
  recorder.declare('replica', namesOf(replicas));
  recorder.declare('catalog', namesOf(catalogs));
  recorder.watch(() => {
    for (const { name, raft } of [...replicas, ...(catalogs.length > 1 ? catalogs : [])]) {
      if (raft !== undefined) recorder.role(name, raft);
    }
    for (const { name, commitIndex } of [...replicas, ...catalogs]) recorder.commit(name, commitIndex);
    for (const { name: node, machine } of replicas) {
      if (machine === undefined || !recorder.hasChanged(node, 'orders', machine.ledger.orderCount)) continue;
      for (let number = 0; number < machine.ledger.orderCount; number += 1) {
        const order = machine.ledger.findOrder(number);
        if (order)
          recorder.value({ node, topic: 'order', key: `order ${number}`, value: `${order.quantity} ${order.name}` });
      }
    }
    for (const { name: node, machine } of catalogs) {
      for (const { name: key, current } of machine?.ledger.list() ?? []) {
        recorder.value({ node, topic: 'stock', key, value: String(current) });
        for (const frontend of frontends) {
          const sequence = frontend.cachedSequence(key);
          const value = sequence === undefined ? null : `${truth.quantityAt(key, sequence)} in stock`;
          recorder.value({ node: frontend.name, topic: 'cache', key, value });
        }
      }
    }
  });
}
