import { get as httpGet, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

import { afterEach } from '@jest/globals';
import type { INestApplication, ModuleMetadata, NestApplicationOptions } from '@nestjs/common';
import { NestFactory, type AbstractHttpAdapter } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';

import { CoherentCacheModule } from '../src/module/coherent-cache.module.js';
import type { KeepingOptions } from '../src/serving/cache-options.js';
import { CoherentCache } from '../src/serving/coherent-cache.service.js';

export const adapters: [string, () => AbstractHttpAdapter][] = [
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
];

interface RouteModule extends ModuleMetadata, Pick<NestApplicationOptions, 'instrument'> {
  readonly cache?: KeepingOptions;
}

interface RouteApplication {
  readonly cache: CoherentCache;
  readonly warnings: readonly string[];
  /** Unlike `fetch`, this adds no `Cache-Control` to a conditional request. */
  readonly get: (
    path: string,
    headers?: Record<string, string>,
  ) => Promise<{ status: number | undefined; headers: IncomingHttpHeaders; body: string }>;
}

/** Returns a function that starts an application with a cache of its own data. It is closed after the test. */
export function routeApplication(
  adapter: () => AbstractHttpAdapter,
): (module: RouteModule, prepare?: (app: INestApplication) => unknown) => Promise<RouteApplication> {
  const running: INestApplication[] = [];
  afterEach(() => Promise.all(running.splice(0).map((app) => app.close())));
  return async ({ cache, instrument, ...module }, prepare) => {
    const warnings: string[] = [];
    const warn = (line: string): void => void warnings.push(line);
    const imports = [
      CoherentCacheModule.forRoot({ instances: 'one', metrics: false, ...cache }),
      ...(module.imports ?? []),
    ];
    const app = await NestFactory.create({ ...module, imports, module: class AppModule {} }, adapter(), {
      logger: { log: () => undefined, warn, error: warn },
      abortOnError: false,
      ...(instrument && { instrument }),
    });
    running.push(app);
    prepare?.(app);
    await app.listen(0, '127.0.0.1');
    const url = await app.getUrl();
    const get: RouteApplication['get'] = async (path, headers = {}) => {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        httpGet(url + path, { headers, agent: false }, resolve).on('error', reject);
      });
      return { status: response.statusCode, headers: response.headers, body: await text(response) };
    };
    return { cache: app.get(CoherentCache), warnings, get };
  };
}
