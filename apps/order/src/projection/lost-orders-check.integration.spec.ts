import { writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { electionToken } from '@quorumkit/leader';
import { OrderStateMachine } from '@toystore/domain/order';
import { FakeCatalog } from '@toystore/domain/testing';
import { Readiness } from '@toystore/service';
import { type OrderConfig, orderConfig } from '../config/order.config.js';
import { OrdersService } from '../orders/orders.service.js';
import { OrderApp } from '../testing/order-app.js';
import { LostOrdersCheck } from './lost-orders-check.js';
import { OrdersProjection } from './orders-projection.js';

let order: OrderApp;

beforeEach(async () => {
  order = await OrderApp.start(new FakeCatalog({ tux: 10 }));
  await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'first' });
});
afterEach(() => order.stop());

/** Starts the check of a file with these rows on the leader, whose log has one order. */
async function check(rows: string): Promise<LostOrdersCheck> {
  const { app } = order;
  const ordersCsvPath = `${order.ordersCsvPath}.checked`;
  await writeFile(ordersCsvPath, `number,name,quantity\n${rows}`);
  const config = { ...app.get<OrderConfig>(orderConfig.KEY), engine: 'etcd://127.0.0.1:1', ordersCsvPath };
  const machine = app.get(OrderStateMachine);
  const election = app.get(electionToken('orders'));
  const projection = new OrdersProjection(machine, config);
  const started = new LostOrdersCheck(
    machine,
    projection,
    app.get(OrdersService),
    app.get(Readiness),
    election,
    config,
  );
  await started.onModuleInit();
  return started;
}

const isPlaced = async (): Promise<boolean> => (await order.place({ name: 'tux', quantity: 1 })).status === 200;

describe('a leader with the orders.csv of another store name', () => {
  it('places no order before or after it has found that the file continues the log', async () => {
    const started = await check('0,tux,1\n1,fox,2\n');

    expect(await isPlaced()).toBe(false);
    await expect(started.passed()).rejects.toThrow('lacks those from number 1');
    expect(await isPlaced()).toBe(false);
  });

  it('does not complete its election if the file continues the log', async () => {
    const started = await check('0,tux,1\n1,fox,2\n');

    await expect(started.checkBeforeSelling()).rejects.toThrow('lacks those from number 1');
  });

  it('places orders once it has found that a longer file has other orders', async () => {
    const started = await check('0,fox,1\n1,fox,2\n');

    expect(await isPlaced()).toBe(false);
    await started.passed();
    expect(await isPlaced()).toBe(true);
  });

  it('places orders immediately if the file has no more orders than the log', async () => {
    await check('0,tux,1\n');

    expect(await isPlaced()).toBe(true);
  });
});
