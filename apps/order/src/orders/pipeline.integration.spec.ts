import { afterEach, describe, expect, it } from '@jest/globals';
import { UseGuards, UseInterceptors, UsePipes } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { callOnStream, injectSigned, jsonPost, PipelineProbe } from '@toystore/cluster/testing';
import { FakeCatalog } from '@toystore/domain/testing';
import { AppModule } from '../app.module.js';
import { OrderApp } from '../testing/order-app.js';
import { OrdersController } from './orders.controller.js';

let replica: OrderApp;

afterEach(() => replica.stop());

const order = (key: string) => jsonPost('/orders', { name: 'tux', quantity: 1 }, { 'idempotency-key': key });

const onController = new PipelineProbe();
UseGuards(onController.guard)(OrdersController);
UseInterceptors(onController.interceptor)(OrdersController);
UsePipes(onController.pipe)(OrdersController);

describe.each([
  ['over HTTP', async (key: string) => (await injectSigned(replica.app, order(key))).statusCode],
  ['over a persistent stream', async (key: string) => (await callOnStream(replica.app, order(key))).status],
])('an order request sent to a replica %s', (_transport, place) => {
  it('passes the global and controller-level guards, interceptors and pipes, and a guard can reject it', async () => {
    const probe = new PipelineProbe();
    const catalog = new FakeCatalog({ tux: 10 });
    replica = await OrderApp.start(catalog, {}, Test.createTestingModule({ imports: [probe.around(AppModule)] }));
    await replica.app.listen(0, '127.0.0.1');
    onController.seen.length = 0;

    const accepted = await place('a');
    probe.denies = true;
    const denied = await place('b');

    expect([accepted, denied, catalog.stock.get('tux')]).toEqual([200, 418, 9]);
    expect(probe.seen).toEqual(['middleware', 'guard', 'interceptor', 'pipe', 'middleware', 'guard', 'filter']);
    expect(onController.seen).toEqual(['guard', 'interceptor', 'pipe']);
  });
});

it('an order replica responds with 401 to an unsigned order request over HTTP', async () => {
  replica = await OrderApp.start(new FakeCatalog({ tux: 10 }));

  expect((await replica.app.inject(order('a'))).statusCode).toBe(401);
});
