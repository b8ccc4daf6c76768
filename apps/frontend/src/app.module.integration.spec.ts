import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { HttpService } from '@nestjs/axios';
import { Body, Controller, Get, HttpException, type INestApplication, Post, Query, UseGuards } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { PipelineProbe } from '@toystore/cluster/testing';
import { LoopbackPeer } from '@toystore/contracts/testing';
import { ScriptedOrderGroup } from '@toystore/domain/testing';
import { Type } from 'class-transformer';
import { IsEmail, IsInt, Validator } from 'class-validator';
import { AppModule } from './app.module.js';
import { frontendConfig, readFrontendConfig } from './config/frontend.config.js';
import { OrdersController } from './orders/orders.controller.js';
import { publicApp } from './testing/public-app.js';

let application: NestFastifyApplication;

afterEach(async () => {
  jest.restoreAllMocks();
  await application.close();
});

const placed = { kind: 'placed', orderNumber: 0, replayed: false } as const;

async function post(app: INestApplication, type: string | undefined, order: object = { name: 'tux', quantity: 1 }) {
  const headers: Record<string, string> = type === undefined ? {} : { 'content-type': type };
  const reply = await fetch(`${await app.getUrl()}/orders`, {
    method: 'POST',
    headers,
    body: Buffer.from(JSON.stringify(order)),
  });
  await reply.text();
  return reply.status;
}

describe.each(['application/json', 'application/x-www-form-urlencoded', undefined])(
  'an order request with the content type %s',
  (type) => {
    it('passes middleware, guards, interceptors and pipes, and reaches the exception filter when a guard denies it', async () => {
      const probe = new PipelineProbe();
      const group = new ScriptedOrderGroup({ placements: [placed, placed] });
      application = await publicApp({
        group,
        builder: Test.createTestingModule({ imports: [probe.around(AppModule)] }),
      });
      await application.listen(0, '127.0.0.1');

      const accepted = await post(application, type);
      probe.denies = true;
      const denied = await post(application, type);

      expect([accepted, denied, group.placements.length]).toEqual([200, 418, 1]);
      expect(probe.seen).toEqual(['middleware', 'guard', 'interceptor', 'pipe', 'middleware', 'guard', 'filter']);
    });

    it('gets 403 and is not placed when a guard on the controller denies it', async () => {
      let denies = true;
      UseGuards({ canActivate: () => !denies })(OrdersController);
      const group = new ScriptedOrderGroup({ placements: [placed] });
      application = await publicApp({ group });
      await application.listen(0, '127.0.0.1');

      const status = await post(application, type).finally(() => (denies = false));

      expect([status, group.placements]).toEqual([403, []]);
    });
  },
);

describe('request validation in the frontend', () => {
  it.each([
    ['POST', '/orders'],
    ['GET', '/orders/0'],
    ['GET', '/products?page=1'],
  ] as const)('runs class-validator for %s %s', async (method, url) => {
    application = await publicApp();
    const validate = jest.spyOn(Validator.prototype, 'validate');

    await application.inject({ method, url, ...(method === 'POST' && { payload: { name: 'tux', quantity: 1 } }) });

    expect(validate).toHaveBeenCalled();
  });

  it('validates and transforms the DTOs of a controller that a developer adds', async () => {
    class Subscription {
      @IsEmail() email!: string;
    }
    class Paging {
      @Type(() => Number) @IsInt() limit!: number;
    }
    @Controller('newsletter')
    class NewsletterController {
      @Post() subscribe(@Body() body: Subscription) {
        return body;
      }
      @Get() list(@Query() query: Paging) {
        return query;
      }
    }
    const builder = Test.createTestingModule({ imports: [AppModule], controllers: [NewsletterController] });
    application = await publicApp({ builder });
    const subscribe = (payload: object) => application.inject({ method: 'POST', url: '/newsletter', payload });

    expect((await subscribe({ email: 'tux@example.org' })).statusCode).toBe(201);
    expect((await subscribe({ email: 'tux' })).json()).toMatchObject({
      status: 400,
      detail: 'email must be an email.',
      errors: [{ pointer: '/email' }],
    });
    expect((await application.inject('/newsletter?limit=3&other=1')).json()).toEqual({ limit: 3 });
  });
});

it.each([
  [402, 'Payment Required'],
  [410, 'Gone'],
  [412, 'Precondition Failed'],
  [422, 'Unprocessable Entity'],
  [503, 'The service is not available'],
  [504, 'The outcome is not known'],
])(
  'the frontend preserves the status %i and the message of an HttpException from an added controller',
  async (status, title) => {
    @Controller('failing')
    class FailingController {
      @Get() fail() {
        throw new HttpException('My message.', status);
      }
    }
    const builder = Test.createTestingModule({ imports: [AppModule], controllers: [FailingController] });
    application = await publicApp({ builder });

    const response = await application.inject('/failing');

    expect([response.statusCode, response.json()]).toMatchObject([status, { status, title, detail: 'My message.' }]);
  },
);

it('the frontend boots on a plain FastifyAdapter with only its config overridden, and reads via HttpService', async () => {
  const stock = { name: 'tux', priceCents: 2599, quantity: 3, epoch: 1, sequence: 1 };
  const peer = new LoopbackPeer(async () => ({ kind: 'answer', status: 200, json: stock }));
  await using opened = new AsyncDisposableStack();
  opened.defer(() => peer.stop());
  const url = await peer.start();
  const module = await Test.createTestingModule({ imports: [AppModule] })
    .overrideProvider(frontendConfig.KEY)
    .useValue(
      readFrontendConfig({
        CLUSTER_SECRET: 's'.repeat(32),
        CATALOG_URL: url,
        MEMBERS: `order-1=${url};1`,
        LOG_LEVEL: 'silent',
      }),
    )
    .compile();
  application = module.createNestApplication(new FastifyAdapter(), { logger: false });
  const called: unknown[] = [];
  application.get(HttpService).axiosRef.interceptors.request.use((request) => {
    called.push(request.url);
    return request;
  });
  await application.init();

  const reply = await application.inject('/products/tux');

  expect(reply.json()).toEqual({ data: { name: 'tux', price: 25.99, quantity: 3 } });
  expect(called).toEqual([`${url}/products/tux`]);
});
