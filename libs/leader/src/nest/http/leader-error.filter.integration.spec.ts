import { afterEach, describe, expect, it } from '@jest/globals';
import {
  Catch,
  Controller,
  type ExceptionFilter,
  Get,
  type INestApplication,
  Module,
  type Provider,
  UseFilters,
} from '@nestjs/common';
import { APP_FILTER, type HttpAdapterHost, NestFactory } from '@nestjs/core';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { ClientProxyFactory, MessagePattern, Transport } from '@nestjs/microservices';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { firstValueFrom } from 'rxjs';
import { NotLeaderError } from '../../primitives/errors/leader-errors.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import { LeaderErrorFilter } from './leader-error.filter.js';
import { freePort } from '../../testing/free-port.js';

const reject = (): never => {
  throw new NotLeaderError('a', { id: 'b', url: 'http://b.example' }, 3);
};

@Controller()
class FollowerController {
  @Get()
  get(): void {
    reject();
  }

  @MessagePattern('get')
  message(): void {
    reject();
  }

  @Get('bound')
  @UseFilters(LeaderErrorFilter)
  bound(): void {
    reject();
  }
}

@Catch()
class TeapotFilter implements ExceptionFilter {
  catch(_: unknown, host: Parameters<ExceptionFilter['catch']>[1]): void {
    host.switchToHttp().getResponse<{ status(code: number): { send(): void } }>().status(418).send();
  }
}

let app: INestApplication | undefined;

afterEach(() => app?.close());

async function statusesWith(providers: Provider[]): Promise<readonly number[]> {
  @Module({
    imports: [LeaderTestingModule.forGroups({ groups: ['g'] })],
    controllers: [FollowerController],
    providers,
  })
  class AppModule {}
  const fastify = await NestFactory.create<NestFastifyApplication>(AppModule, new FastifyAdapter(), { logger: false });
  app = fastify;
  await fastify.init();
  const responses = await Promise.all(['/', '/bound'].map((url) => fastify.inject({ url })));
  return responses.map(({ statusCode }) => statusCode);
}

describe('errors of the leader package outside an HTTP request', () => {
  const reported = { code: 'NOT_LEADER', definite: true, leader: { id: 'b', url: 'http://b.example' }, term: 3 };

  it('are returned to the sender of a microservice message', async () => {
    @Module({ imports: [LeaderTestingModule.forGroups()], controllers: [FollowerController] })
    class AppModule {}
    const options = { transport: Transport.TCP, options: { host: '127.0.0.1', port: await freePort() } } as const;
    const service = await NestFactory.createMicroservice(AppModule, { ...options, logger: false });
    await service.listen();
    const client = ClientProxyFactory.create(options);

    const response = await firstValueFrom(client.send('get', {})).catch((error: unknown) => error);
    await client.close();
    await service.close();

    expect(response).toMatchObject(reported);
  });

  it.each([
    ['Socket.IO', (sent: unknown[]) => ({ emit: (event: string, data: unknown) => sent.push({ event, data }) })],
    [
      'ws, whose emit() only notifies this process',
      (sent: unknown[]) => ({
        readyState: 1,
        emit: () => undefined,
        send: (text: string) => sent.push(JSON.parse(text)),
      }),
    ],
  ])('are sent to the WebSocket client: %s', (_, clientOf) => {
    const sent: unknown[] = [];
    const host = new ExecutionContextHost([clientOf(sent)]);
    host.setType('ws');

    new LeaderErrorFilter({} as HttpAdapterHost).catch(new NotLeaderError('a', reported.leader, 3), host);

    expect(sent).toMatchObject([{ event: 'exception', data: reported }]);
  });
});

describe('errors of the leader package in an HTTP request', () => {
  it('are returned with their HTTP status', async () => {
    expect(await statusesWith([])).toEqual([421, 421]);
  });

  it("are handled by the application's global filter first, unless LeaderErrorFilter is bound explicitly", async () => {
    expect(await statusesWith([{ provide: APP_FILTER, useClass: TeapotFilter }])).toEqual([418, 421]);
  });
});
