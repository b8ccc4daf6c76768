import 'reflect-metadata';

import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import { CacheInterceptor as StockInterceptor, CacheModule } from '@nestjs/cache-manager';
import {
  type CanActivate,
  Controller,
  type DynamicModule,
  type ExecutionContext,
  Get,
  Module,
  type NestInterceptor,
  Res,
  type Type,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Cached, CacheInterceptor, CoherentCache, createRawFastPath, versioned } from '@quorumkit/cache';
import { CoherentCacheTestingModule } from '@quorumkit/cache/testing';
import { createKeyv } from 'cacheable';
import type { FastifyReply } from 'fastify';
import { type Observable, of } from 'rxjs';
import { type CacheContestant, cacheContestants } from './cache-contestants.js';

/**
 * A Nest application that serves `GET /products/:name` from memory, with the caching approach that the environment
 * variable `CONTESTANT` selects. The product is an object, as a handler would return it, and approaches that cache
 * bytes serialize it once. Prints its port and runs until stopped.
 */
const capacity = 7;
const value = JSON.parse(process.env['BODY'] ?? '{}') as Record<string, unknown>;
const text = JSON.stringify(value);
const version = { epoch: 1, sequence: 1 };
const keyOf = (name: string): `products/${string}` => `products/${name}`;

/** A guard that allows every request. All benchmarked modes that use Nest's pipeline run it, at the same cost. */
class OpenGuard implements CanActivate {
  canActivate(): boolean {
    return true;
  }
}

@Controller('products')
@UseGuards(OpenGuard)
class PlainController {
  @Get(':name')
  product(): Record<string, unknown> {
    return value;
  }
}

/** Sets the same headers as a cache hit, so that their cost does not distort the comparison. */
@Controller('products')
@UseGuards(OpenGuard)
class PlainWithHeadersController {
  @Get(':name')
  product(@Res({ passthrough: true }) reply: FastifyReply): Record<string, unknown> {
    void reply
      .header('etag', '"1.1-0123456789ab"')
      .header('age', '0')
      .header('cache-control', 'no-cache')
      .header('cache-status', 'frontend; hit; ttl=57');
    return value;
  }
}

/** A baseline: the cheapest possible interceptor. Any cost above it is due to the cache package. */
class FloorInterceptor implements NestInterceptor {
  intercept(context: ExecutionContext): Observable<unknown> {
    context.switchToHttp().getResponse<FastifyReply>().header('content-type', 'application/json; charset=utf-8');
    return of(text);
  }
}

@Controller('products')
@UseGuards(OpenGuard)
@UseInterceptors(FloorInterceptor)
class FloorController extends PlainController {}

@Controller('products')
@UseGuards(OpenGuard)
@UseInterceptors(StockInterceptor)
class StockController extends PlainController {}

@Controller('products')
@UseGuards(OpenGuard)
class InterceptorController {
  @Get(':name')
  @UseInterceptors(CacheInterceptor)
  @Cached({ key: ({ name }) => keyOf(name ?? '') })
  product() {
    return versioned(value, version);
  }
}

@Controller('products')
class OpenController {
  @Get(':name')
  @UseInterceptors(CacheInterceptor)
  @Cached({ key: ({ name }) => keyOf(name ?? ''), fastPath: false })
  product() {
    return versioned(value, version);
  }
}

/** The cached route with a guard and `fastPath: false`, so that hits pass through Nest's request pipeline. */
@Controller('products')
@UseGuards(OpenGuard)
class PipelineController extends OpenController {}

@Controller('products')
class HookController {
  @Get(':name')
  @UseInterceptors(CacheInterceptor)
  @Cached({ key: ({ name }) => keyOf(name ?? ''), fastPath: true })
  product() {
    return versioned(value, version);
  }
}

const controllers: Readonly<Record<CacheContestant, Type>> = {
  plain: PlainController,
  plainWithHeaders: PlainWithHeadersController,
  floor: FloorController,
  stock: StockController,
  interceptor: InterceptorController,
  pipeline: PipelineController,
  hook: HookController,
  raw: OpenController,
};

@Module({})
class ContestantModule {}

async function start(contestant: CacheContestant): Promise<NestFastifyApplication> {
  const module = { module: ContestantModule, controllers: [controllers[contestant]], imports: cacheOf(contestant) };
  if (contestant !== 'raw') return open(module);
  let serveHit: (request: IncomingMessage, response: ServerResponse) => boolean = () => false;
  const app = await open(module, (request, response) => serveHit(request, response));
  serveHit = createRawFastPath(app.get(CoherentCache), { prefix: '/products/', key: keyOf, before: app });
  return app;
}

function cacheOf(contestant: CacheContestant): DynamicModule[] {
  if (contestant === 'plain' || contestant === 'plainWithHeaders' || contestant === 'floor') return [];
  if (contestant === 'stock') return [CacheModule.register({ stores: [createKeyv({ lruSize: capacity })] })];
  return [CoherentCacheTestingModule.forRoot({ name: 'frontend', capacity })];
}

async function open(
  module: DynamicModule,
  inFront?: (request: IncomingMessage, response: ServerResponse) => boolean,
): Promise<NestFastifyApplication> {
  const adapter =
    inFront === undefined
      ? new FastifyAdapter()
      : new FastifyAdapter({
          serverFactory: (handler: RequestListener) =>
            createServer((request, response) => {
              if (!inFront(request, response)) handler(request, response);
            }),
        });
  return NestFactory.create<NestFastifyApplication>(module, adapter, { logger: ['error', 'warn'] });
}

const requested = cacheContestants.find((each) => each === process.env['CONTESTANT']);
if (requested === undefined) throw new Error(`CONTESTANT is one of ${cacheContestants.join(', ')}.`);
const app = await start(requested);
await app.listen(0, '127.0.0.1');
process.stdout.write(`${new URL(await app.getUrl()).port}\n`);
process.on('disconnect', () => process.exit(0));
