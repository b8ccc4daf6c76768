import { afterEach, describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  type INestApplication,
  Injectable,
  Module,
  Scope,
  SetMetadata,
  type Type,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { MessagePattern } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Cron } from '@nestjs/schedule';
import { LeaderModule } from '../leader.module.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { ForwardToLeader } from './forward-to-leader.decorator.js';

@Controller()
class Messages {
  @ForwardToLeader()
  @MessagePattern('buy')
  buy(): void {}
}

@ForwardToLeader()
@Controller()
class OnlyMessages {
  @MessagePattern('buy')
  buy(): void {}
}

@Injectable({ scope: Scope.REQUEST })
class Service {
  @ForwardToLeader()
  buy(): void {}
}

@Injectable()
class Toys {
  @ForwardToLeader()
  // This is the metadata that `@Mutation` from `@nestjs/graphql` sets on a method.
  @SetMetadata('graphql:resolver_type', 'Mutation')
  buy(): void {}
}

@Injectable()
class Jobs {
  @Cron('* * * * *')
  @ForwardToLeader()
  clean(): void {}
}

@ForwardToLeader()
@Controller('mixed')
class Mixed {
  @Get()
  one(): void {}

  @MessagePattern('one')
  oneMore(): void {}

  helper(): void {}
}

const warnings: string[] = [];
let app: INestApplication | undefined;
afterEach(() => app?.close());

async function start(type: Type): Promise<void> {
  const isController = Reflect.hasMetadata('path', type);
  @Module({
    imports: [
      LeaderModule.forRoot({
        metrics: false,
        logger: { log: () => undefined, warn: (text: string) => warnings.push(text), error: () => undefined },
        members: 'a=http://127.0.0.1:1',
        dataDir: 'memory',
        auth: 'none',
        logStore: new MemoryLogStore({ name: 'main' }),
      }),
    ],
    ...(isController ? { controllers: [type] } : { providers: [type] }),
  })
  class AppModule {}
  app = await NestFactory.create(AppModule, new FastifyAdapter(), { logger: false, abortOnError: false });
  await app.init();
}

describe('@ForwardToLeader', () => {
  it.each([
    [Messages, 'Messages.buy would have no effect: .* a message handler; use @LeaderOnly'],
    [OnlyMessages, 'OnlyMessages.buy would have no effect: .* a message handler; use @LeaderOnly'],
    [Service, 'Service.buy would have no effect: .* a method without a route; put it on an HTTP request handler'],
    [Toys, 'Toys.buy would have no effect: .* a GraphQL resolver; use @LeaderOnly'],
    [Jobs, 'Jobs.clean would have no effect: .* a @nestjs/schedule job; use @LeaderCron'],
  ])('fails application startup when it decorates something that is not an HTTP route: %p', async (type, problem) => {
    await expect(start(type)).rejects.toThrow(new RegExp(`@ForwardToLeader on ${problem}`));
  });
});

it('@ForwardToLeader on a controller with routes and other handlers warns about the handlers it cannot forward', async () => {
  await start(Mixed);
  expect(warnings).toEqual([expect.stringContaining('@ForwardToLeader on Mixed.oneMore would have no effect')]);
});
