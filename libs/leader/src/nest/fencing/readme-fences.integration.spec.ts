import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  Body,
  type CanActivate,
  Controller,
  type DynamicModule,
  type ExecutionContext,
  Get,
  type INestApplication,
  Injectable,
  Module,
  type NestInterceptor,
  Param,
  Post,
  Put,
  type Type,
  UnauthorizedException,
  UseGuards,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Registry } from 'prom-client';
import { until } from '@toystore/harness';
import { Election } from '../../group/election/election.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import { LeaderModule } from '../leader.module.js';
import type { CommittedEntry } from '../../group/replicated-log/state-machine.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { InjectElection, electionToken } from '../tokens.js';
import { Fence } from './fence.decorator.js';
import { fenceHeader, formatFence } from './fence-header.js';
import { FencesModule } from './fences.module.js';
import { RequireFence } from './require-fence.guard.js';
import { temporaryFolder } from '../../../test/after-test.js';

const proof = { 'x-proof': 'that it is one of us' };
let warehouse = '';

/** A placeholder for the authentication of a real service. */
@Injectable()
class CallGuard implements CanActivate {
  canActivate(context: ExecutionContext): boolean {
    const { headers } = context.switchToHttp().getRequest<{ headers: Record<string, string> }>();
    if (headers['x-proof'] !== proof['x-proof']) throw new UnauthorizedException();
    return true;
  }
}

@ReplicatedStateMachine('orders')
class Orders {
  apply(entry: CommittedEntry): number {
    return entry.index;
  }

  snapshot(): number {
    return 0;
  }

  restore(): void {
    return undefined;
  }
}

@Controller('fillings')
class FillingsController {
  constructor(@InjectElection('orders') private readonly election: Election) {}

  @Post(':shelf')
  async fill(@Param('shelf') shelf: string, @Body() body: { toys: number }): Promise<{ status: number }> {
    // example: fence-sent
    const fence = await this.election.verifyLeader(); // one round trip to a quorum
    const headers = { ...proof, [fenceHeader]: formatFence(fence), 'content-type': 'application/json' };
    const response = await fetch(`${warehouse}/shelves/${shelf}`, {
      method: 'PUT',
      headers,
      body: JSON.stringify(body),
    });
    // end
    return { status: response.status };
  }
}

const shelves = new Map<string, { toys: number; term: number }>();

// example: fence-required
@Controller('shelves')
@UseGuards(CallGuard) // authenticates the caller
class ShelvesController {
  @Put(':shelf')
  @RequireFence('orders') // responds with 412 to a former leader
  fill(@Param('shelf') shelf: string, @Fence() fence: Fence, @Body() { toys }: { toys: number }) {
    shelves.set(shelf, { toys, term: fence.term });
  }
}

@Module({ imports: [FencesModule.forRoot({ dataDir: './data' })], controllers: [ShelvesController] })
class WarehouseModule {}
// end

describe("fencing tokens, as used in the manual's example,", () => {
  let folder: string;
  let from: string;
  let election: Election;
  const apps: INestApplication[] = [];

  const listen = async (module: Type): Promise<string> => {
    const app = await NestFactory.create(module, new FastifyAdapter({ forceCloseConnections: true }), {
      logger: false,
      rawBody: true,
    });
    apps.push(app);
    await app.listen(0, '127.0.0.1');
    return app.getUrl();
  };

  const startWarehouse = async (): Promise<void> => {
    // The module from the manual's example, with a separate data directory.
    @Module({
      imports: [FencesModule.forRoot({ dataDir: folder })],
      controllers: Reflect.getMetadata('controllers', WarehouseModule) as [],
    })
    class WarehouseOfThisTest {}
    warehouse = await listen(WarehouseOfThisTest);
  };

  beforeEach(async () => {
    shelves.clear();
    folder = await temporaryFolder('leader-fences-');

    @Module({
      imports: [
        LeaderModule.forRoot({
          metrics: new Registry(),
          logger: { log: () => undefined, warn: () => undefined, error: () => undefined },
          groups: [
            {
              name: 'orders',
              nodeId: 'a',
              members: [{ id: 'a', url: 'http://a.invalid', priority: 1 }],
              dataDir: join(folder, 'a'),
              auth: 'none',
            },
          ],
        }),
      ],
      controllers: [FillingsController],
      providers: [Orders],
    })
    class OrdersModule {}

    await startWarehouse();
    from = await listen(OrdersModule);
    election = (apps.at(-1) as INestApplication).get<Election>(electionToken('orders'));
    await leads();
  });

  afterEach(async () => {
    await Promise.all(apps.splice(0).map((app) => app.close()));
  });

  const leads = async (): Promise<void> => {
    await until('leadership', () => election.state().serving);
  };
  const json = { 'content-type': 'application/json' };
  const fill = async (toys: number): Promise<number> => {
    const response = await fetch(`${from}/fillings/top`, {
      method: 'POST',
      headers: json,
      body: JSON.stringify({ toys }),
    });
    return ((await response.json()) as { status: number }).status;
  };
  const put = async (fence: string, headers: Record<string, string>): Promise<number> =>
    (
      await fetch(`${warehouse}/shelves/top`, {
        method: 'PUT',
        headers: { ...json, ...headers, [fenceHeader]: fence },
        body: '{"toys":99}',
      })
    ).status;

  it('are sent by the leader to another service, which rejects the tokens of a former leader', async () => {
    const older = await election.verifyLeader();
    expect(await fill(3)).toBe(200);
    expect(shelves.get('top')).toEqual({ toys: 3, term: older.term });

    await election.resign();
    await leads();
    expect(await fill(5)).toBe(200);
    const afterwards = shelves.get('top');

    expect(afterwards).toEqual({ toys: 5, term: election.state().term });
    expect(election.state().term).toBeGreaterThan(older.term);
    expect(await put(formatFence(older), proof)).toBe(412);
    await apps[0]?.close();
    await startWarehouse();
    expect(await put(formatFence(older), proof)).toBe(412);
    expect(shelves.get('top')).toBe(afterwards);
  });

  it('are rejected without any effect if the caller is unauthenticated or the term is implausibly high', async () => {
    expect(await put('orders;999999', {})).toBe(401);
    expect(await put('orders;999999999999999', proof)).toBe(400);

    expect(shelves.size).toBe(0);
    expect(await fill(3)).toBe(200);
  });
});

describe('an application with @RequireFence', () => {
  class Shelves {}
  const shelvesModule = { module: Shelves, controllers: [ShelvesController] };

  const start = async (imports: DynamicModule[]): Promise<void> => {
    const app = await NestFactory.create({ module: class Root {}, imports }, new FastifyAdapter(), { logger: false });
    await app.init();
    await app.close();
  };

  it('does not start if nothing stores the terms, and names the module to import', async () => {
    await expect(start([shelvesModule])).rejects.toThrow('Import FencesModule.forRoot');
  });

  it.each([
    ['FencesModule', () => FencesModule.forRoot({ dataDir: 'memory' })],
    ['LeaderTestingModule', () => LeaderTestingModule.forGroups()],
  ])('starts if another module imports %s', async (_, storage) => {
    await expect(start([shelvesModule, storage()])).resolves.toBeUndefined();
  });
});

describe('@RequireFence and authentication', () => {
  @Controller()
  class OnTheHandler {
    @Get('below')
    @RequireFence('orders')
    @UseGuards(CallGuard)
    below(): string {
      return 'done';
    }

    @Get('above')
    @UseGuards(CallGuard)
    @RequireFence('orders')
    above(): string {
      return 'done';
    }
  }

  @Controller('controller')
  @UseGuards(CallGuard)
  class OnTheController {
    @Get()
    @RequireFence('orders')
    get(): string {
      return 'done';
    }
  }

  @Controller('application')
  class OnTheApplication {
    @Get()
    @RequireFence('orders')
    get(): string {
      return 'done';
    }
  }

  @Controller('fenced-controller')
  @RequireFence('orders')
  class FencedController {
    @Get()
    @UseGuards(CallGuard)
    get(): string {
      return 'done';
    }
  }

  const setUp = async (options: {
    readonly isGlobal: boolean;
    readonly interceptor?: NestInterceptor;
  }): Promise<{
    get(path: string, fence: string, headers: Record<string, string>): Promise<number>;
    close(): Promise<void>;
  }> => {
    @Module({
      imports: [FencesModule.forRoot({ dataDir: 'memory' })],
      controllers: [OnTheHandler, OnTheController, OnTheApplication, FencedController],
    })
    class AppModule {}
    const app = await NestFactory.create(AppModule, new FastifyAdapter(), { logger: false });
    if (options.isGlobal) app.useGlobalGuards(new CallGuard());
    if (options.interceptor) app.useGlobalInterceptors(options.interceptor);
    await app.init();
    return {
      get: async (url, fence, headers) => {
        const { statusCode } = await (
          app.getHttpAdapter().getInstance() as { inject(call: object): Promise<{ statusCode: number }> }
        ).inject({ url, headers: { ...headers, [fenceHeader]: fence } });
        return statusCode;
      },
      close: () => app.close(),
    };
  };

  it.each([
    ['below @RequireFence on the handler', '/below', false],
    ['above @RequireFence on the handler', '/above', false],
    ['on the handler of a controller with @RequireFence', '/fenced-controller', false],
    ['on the controller', '/controller', false],
    ['on the application', '/application', true],
  ])("stores only an authenticated caller's term if the authentication guard is %s", async (_, path, isGlobal) => {
    const app = await setUp({ isGlobal });

    expect(await app.get(path, 'orders;900000', {})).toBe(401);
    expect(await app.get(path, 'orders;2', proof)).toBe(200);
    expect(await app.get(path, 'orders;1', proof)).toBe(412);
    await app.close();
  });

  it('rejects an old term before any interceptor, and a term that becomes old after the guards', async () => {
    const [entered, resume] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let intercepted = 0;
    const interceptor: NestInterceptor = {
      intercept: async (_context, next) => {
        entered.resolve();
        if (++intercepted === 1) await resume.promise;
        return next.handle();
      },
    };
    const app = await setUp({ isGlobal: false, interceptor });

    const delayed = app.get('/above', 'orders;1', proof);
    await entered.promise;
    const newer = await app.get('/above', 'orders;2', proof);
    resume.resolve();

    expect([newer, await delayed, await app.get('/above', 'orders;1', proof)]).toEqual([200, 412, 412]);
    expect(intercepted).toBe(2);
    await app.close();
  });
});
