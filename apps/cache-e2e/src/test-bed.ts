import { setTimeout as sleep } from 'node:timers/promises';

import {
  Controller,
  Get,
  Module,
  Param,
  Req,
  Res,
  StreamableFile,
  type ExecutionContext,
  type INestApplication,
  type LoggerService,
  type NestApplicationOptions,
} from '@nestjs/common';
import { NestFactory, type AbstractHttpAdapter } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import pg, { type Client, type Pool, type PoolConfig } from 'pg';
import { Registry } from 'prom-client';

import type { Cached, CachedOptions, CoherentCache, CoherentCacheModule } from '@quorumkit/cache';
import type { followPostgres, FollowPostgresOptions, installSql } from '@quorumkit/cache/postgres';
import { polling, type Until } from '@toystore/harness';

/** The exports of the cache package: the real ones, or those of a build with a planted bug. */
export interface Build {
  readonly Cached: typeof Cached;
  readonly CoherentCache: typeof CoherentCache;
  readonly CoherentCacheModule: typeof CoherentCacheModule;
  readonly followPostgres: typeof followPostgres;
  readonly installSql: typeof installSql;
}

export const platforms = ['express', 'fastify', 'node'] as const;
export type Platform = (typeof platforms)[number];

export function adapterOf(platform: Platform): AbstractHttpAdapter {
  if (platform === 'fastify') return new FastifyAdapter({ forceCloseConnections: true });
  return platform === 'express' ? new ExpressAdapter() : new NodeAdapter();
}

export interface Server {
  readonly url: string;
  crash(): Promise<void>;
  restart(): Promise<void>;
  startStandby?(): Promise<{ readonly url: string; dispose(): Promise<void> }>;
}

export interface Route extends CachedOptions {
  /** A route handler, or an SQL query whose first result value becomes the response. */
  readonly handler: string | ((request: Request, response: Response) => unknown);
}

export interface Request {
  readonly headers: Readonly<Record<string, string | undefined>>;
  row?: unknown;
}

/** The members that the responses of all platforms have in common. */
export interface Response {
  status(code: number): unknown;
  header(name: string, value: string): unknown;
}

export interface Setup extends Partial<FollowPostgresOptions> {
  readonly routes?: Readonly<Record<string, Route | Route['handler']>>;
  readonly url?: string;
  readonly platform?: Platform;
  readonly instrument?: NestApplicationOptions['instrument'];
  readonly guard?: (request: Request) => Promise<unknown>;
  readonly prepare?: (app: INestApplication) => void;
}

export interface Reply {
  readonly value: unknown;
  readonly status: number;
  readonly isHit: boolean;
  readonly cacheStatus: string;
  readonly headers: Headers;
}

export interface Instance {
  readonly cache: CoherentCache;
  readonly metrics: Registry;
  /** Runs `work` in the handler of an HTTP request of its own. */
  inRequest<T>(work: () => Promise<T>): Promise<T>;
  get(route: string, headers?: Record<string, string>): Promise<Reply>;
  /** Advances the clock by which cache entries age. It does not affect when the cache polls the database. */
  advanceClock(ms: number): void;
  /** Requests the route until the response is a cache hit, and returns its value. */
  warm(route: string): Promise<unknown>;
}

/** The option with which `wrap` stores its result even outside an HTTP request. */
export const selfContained = { tables: [] } as const;

export const until: Until = polling({ everyMs: 10 });

/** Waits for as long as the cache may take to notice DDL. */
export function schemaWindow(): Promise<void> {
  return sleep(1050);
}

const originalQuery = Reflect.get(pg.Client.prototype, 'query');

const schema = `
  create table toys (id int primary key, price int); insert into toys values (1, 10), (2, 20);
  create table users (id int primary key, name text); insert into users values (1, 'Ada');
  create table sessions (id int primary key, seen int); insert into sessions values (1, 0);`;

/** An empty database that the non-superuser role `app` owns, and Nest applications whose caches track its writes. */
export class TestBed {
  readonly log: string[] = [];
  readonly url: string;
  readonly pool: Pool;
  private readonly closers: (() => Promise<unknown>)[] = [];
  private static databases = 0;

  private constructor(
    readonly build: Build,
    readonly server: Server,
    private readonly database: string,
  ) {
    this.url = this.urlOf('app');
    // Otherwise, a suite writes a gigabyte to the disk, and a standby copies the databases of all earlier tests.
    // A database that cannot be dropped, such as one with a subscription, is removed with the server.
    this.onClose(() => runOnce(server.url, `drop database ${database}`).catch(() => undefined));
    this.pool = this.newPool();
  }

  static async open(build: Build, server: Server): Promise<TestBed> {
    const database = `bed_${++TestBed.databases}`;
    const roles = `do $$ begin create role app login; create role writer login;
      exception when duplicate_object then null; end $$`;
    for (const sql of [roles, `create database ${database} owner app`]) await runOnce(server.url, sql);
    const bed = new TestBed(build, server, database);
    await bed.sql(schema);
    return bed;
  }

  urlOf(role: string, server: { readonly url: string } = this.server): string {
    return Object.assign(new URL(server.url), { username: role, pathname: `/${this.database}` }).href;
  }

  /** Runs SQL where the cache cannot track it, as `psql` or another driver would, and returns the first value. */
  sql(text: string, role = 'app'): Promise<unknown> {
    return runOnce(this.urlOf(role), text);
  }

  /** Runs a query through the application's pool, and returns the first value. */
  async read(text: string, pool: Pick<Pool, 'query'> = this.pool): Promise<unknown> {
    return (await pool.query<unknown[]>({ text, rowMode: 'array' })).rows[0]?.[0];
  }

  async startStandby(): Promise<{ readonly url: string }> {
    const standby = await this.server.startStandby?.();
    if (standby === undefined) throw new Error('This server cannot start a standby.');
    this.onClose(() => standby.dispose());
    return standby;
  }

  newPool(config: PoolConfig = {}): Pool {
    const pool = new pg.Pool({ connectionString: this.url, ...config });
    pool.on('error', (error) => this.log.push(`The test's pool lost a connection: ${error.message}`));
    this.onClose(() => pool.end());
    return pool;
  }

  async session(role = 'app'): Promise<Client> {
    const client = new pg.Client({ connectionString: this.urlOf(role) });
    client.on('error', (error) => this.log.push(`The test's client lost its connection: ${error.message}`));
    await client.connect();
    this.closers.unshift(() => client.end());
    return client;
  }

  onClose(close: () => unknown): void {
    this.closers.unshift(async () => await close());
  }

  logged(pattern: RegExp): readonly string[] {
    return this.log.filter((line) => pattern.test(line));
  }

  async start(setup: Setup = {}): Promise<Instance> {
    const { routes = {}, url = this.url, platform = 'express', guard, prepare, instrument, ...follow } = setup;
    const { CoherentCache, CoherentCacheModule, followPostgres } = this.build;
    const metrics = new Registry();
    const database = followPostgres(url, { tables: 'all', install: true, ...follow });
    const works: (() => Promise<unknown>)[] = [];
    class AppModule {}
    Module({
      imports: [CoherentCacheModule.forRoot({ metrics, database, fillsInFlightMax: 1_024 })],
      controllers: [
        this.controllerOf({ price: 'select price from toys where id = 1', ...routes }),
        workController(works),
      ],
    })(AppModule);
    const note = (message: unknown): void => void this.log.push(String(message));
    const options = {
      logger: { log: note, warn: note, error: note } satisfies LoggerService,
      forceCloseConnections: true,
      ...(instrument && { instrument }),
    };
    const app = await NestFactory.create(AppModule, adapterOf(platform), options);
    const canActivate = async (context: ExecutionContext): Promise<boolean> => {
      await guard?.(context.switchToHttp().getRequest());
      return true;
    };
    if (guard !== undefined) app.useGlobalGuards({ canActivate });
    prepare?.(app);
    this.onClose(() => app.close());
    await app.listen(0, '127.0.0.1');
    const cache = app.get(CoherentCache);
    const advanceClock = (ms: number): void => {
      const { scheduler } = cache.runtime;
      Object.assign(cache.runtime, { scheduler: { ...scheduler, now: () => scheduler.now() + ms } });
    };
    const client = clientOf(await app.getUrl());
    const inRequest = async <T>(work: () => Promise<T>): Promise<T> => {
      let result: Promise<T> | undefined;
      await client.get(`work/${works.push(() => (result = work())) - 1}`);
      return result ?? Promise.reject(new Error('The request did not reach its handler.'));
    };
    return { cache, metrics, advanceClock, inRequest, ...client };
  }

  async close(): Promise<void> {
    for (const close of this.closers.splice(0)) await close();
  }

  private controllerOf(routes: NonNullable<Setup['routes']>): new () => object {
    class Shop {}
    for (const [name, route] of Object.entries(routes)) {
      const { handler, ...options }: Route = typeof route === 'object' ? route : { handler: route };
      const run = typeof handler === 'string' ? () => this.read(handler) : handler;
      const method = async (request: Request, response: Response): Promise<object> => {
        const value = await run(request, response);
        return value instanceof StreamableFile ? value : { value };
      };
      const descriptor = { value: Object.defineProperty(method, 'name', { value: name }), configurable: true };
      Object.defineProperty(Shop.prototype, name, descriptor);
      Req()(Shop.prototype, name, 0);
      Res({ passthrough: true })(Shop.prototype, name, 1);
      // These handlers read only headers, and rows that a guard has loaded.
      this.build.Cached({ inputs: () => [], ...options })(Shop.prototype, name, descriptor);
      Get(name)(Shop.prototype, name, descriptor);
    }
    Controller()(Shop);
    return Shop;
  }
}

function workController(works: readonly (() => Promise<unknown>)[]): new () => object {
  @Controller()
  class Work {
    @Get('work/:id')
    async run(@Param('id') id: string): Promise<object> {
      await works[Number(id)]?.();
      return {};
    }
  }
  return Work;
}

function clientOf(origin: string): Pick<Instance, 'get' | 'warm'> {
  const get = async (route: string, headers: Record<string, string> = {}): Promise<Reply> => {
    const response = await fetch(`${origin}/${route}`, { headers });
    const cacheStatus = response.headers.get('cache-status') ?? '';
    const { value } = JSON.parse(await response.text()) as { readonly value?: unknown };
    return {
      value,
      status: response.status,
      headers: response.headers,
      cacheStatus,
      isHit: cacheStatus.includes('; hit'),
    };
  };
  const warm = async (route: string): Promise<unknown> => {
    let reply: Reply | undefined;
    await until(async () => (reply = await get(route)).isHit);
    return reply?.value;
  };
  return { get, warm };
}

export async function runOnce(connectionString: string, text: string): Promise<unknown> {
  const client = Object.assign(new pg.Client({ connectionString }), { query: originalQuery });
  await client.connect();
  try {
    return [await client.query<unknown[]>({ text, rowMode: 'array' })].flat().at(-1)?.rows[0]?.[0];
  } finally {
    await client.end();
  }
}
