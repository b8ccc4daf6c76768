// Each check returns what it has observed, or throws `Failed` or `NotChecked`. None knows which replica leads.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Service } from './service.js';
import { Failed, type Order, type Trial } from './trial.js';

/** The time that a restarted replica has to rejoin before the next one is killed. The API does not show when it has. */
const rejoinMsOf = ({ timeoutMs }: Trial): number => Math.max(3000, timeoutMs / 10);

export async function api(trial: Trial): Promise<string> {
  for (const name of trial.file.items) await trial.stockOf(name);
  await expectOrders(trial, await withNewOrders(trial, []));
  return 'Every item was read, and each order was found.';
}

export async function failover(trial: Trial): Promise<string> {
  for (const replica of trial.replicas)
    await without(trial, replica, () => trial.placeOrder(`${replica.name} was killed, and no order succeeded`));
  return 'An order succeeded without each replica.';
}

export async function replication(trial: Trial): Promise<string> {
  for (const replica of trial.replicas) {
    // These orders are new, because a restart may have copied the earlier ones.
    const orders = await withNewOrders(trial, []);
    await without(trial, replica, () => expectOrders(trial, orders));
  }
  return 'The latest orders were found without each replica.';
}

/** Only a leader shows what it has missed. In the second round, the leader is killed after every replica has missed orders. */
export async function catchUp(trial: Trial): Promise<string> {
  let orders: readonly Order[] = [];
  for (const replica of [...trial.replicas, ...trial.replicas])
    await without(trial, replica, async () => expectOrders(trial, (orders = await withNewOrders(trial, orders))));
  await expectOrders(trial, orders);
  return `Each replica missed orders twice, and all ${orders.length} were found.`;
}

export async function restart(trial: Trial): Promise<string> {
  const orders = await withNewOrders(trial, []);
  for (const replica of trial.replicas) trial.kill(replica);
  await trial.start(...trial.replicas);
  await sleep(rejoinMsOf(trial));
  await expectOrders(trial, await withNewOrders(trial, orders));
  return 'The orders were found, and new orders received new numbers.';
}

async function without(trial: Trial, replica: Service, action: () => Promise<unknown>): Promise<void> {
  trial.kill(replica);
  await action();
  await trial.start(replica);
  await sleep(rejoinMsOf(trial));
}

async function withNewOrders(trial: Trial, earlier: readonly Order[]): Promise<readonly Order[]> {
  const orders = [...earlier];
  while (orders.length < earlier.length + 2) {
    const order = await trial.placeOrder();
    if (orders.some(({ number }) => number === order.number))
      throw new Failed(`Two orders received the number ${order.number}.`);
    orders.push(order);
  }
  return orders;
}

async function expectOrders(trial: Trial, orders: readonly Order[]): Promise<void> {
  for (const { number, name } of orders) {
    const found = await trial.until(`The acknowledged order ${number} was not found`, async () => {
      const result = await trial.lookUp(number);
      return result?.kind === 'order' && result.order;
    });
    if (found.name.toLowerCase() !== name.toLowerCase() || found.quantity !== 1)
      throw new Failed(`Order ${number} was for 1 of ${name}, but its lookup returns another order.`);
  }
}
