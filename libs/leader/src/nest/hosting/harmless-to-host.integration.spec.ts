import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Body, Controller, Get, HttpException, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { DocumentBuilder, SwaggerModule } from '@nestjs/swagger';
import pg from 'pg';
import { hasPostgres, startPostgres, type TestServer, until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { postgres } from '../../engines/postgres/index.js';
import { LeaderCron, LeaderHealthIndicator, LeaderJobsModule, LeaderModule } from '../../index.js';
import { freePort } from '../../testing/free-port.js';

@Controller('notes')
class Notes {
  readonly hooks: string[] = [];
  runs = 0;

  @LeaderCron('* * * * * *', { name: 'tidy' })
  tidy(): void {
    this.runs++;
  }

  @Get()
  list(): string[] {
    return ['first'];
  }

  @Get('secret')
  secret(): never {
    throw new HttpException('no', 403);
  }

  @Post()
  add(@Body() body: unknown): object {
    return { body };
  }

  onApplicationBootstrap = () => this.hooks.push('bootstrap');
  onModuleDestroy = () => this.hooks.push('destroy');
  beforeApplicationShutdown = () => this.hooks.push('before shutdown');
  onApplicationShutdown = () => this.hooks.push('shutdown');
}

const adapters = {
  Express: () => new ExpressAdapter(),
  NodeAdapter: () => new NodeAdapter(),
  Fastify: () => new FastifyAdapter({ bodyLimit: 1024 }),
  'Fastify with a parser for all types': () => {
    const adapter = new FastifyAdapter({ bodyLimit: 1024 });
    adapter.getInstance().addContentTypeParser('*', { parseAs: 'string' }, (_, body, done) => done(null, body));
    return adapter;
  },
};

const requests: [path: string, init?: RequestInit][] = [
  ['notes'],
  ['notes/secret'],
  ['absent'],
  ...['application/json', 'application/octet-stream'].flatMap((type) =>
    [8, 2048].map((bytes): [string, RequestInit] => [
      'notes',
      { method: 'POST', headers: { 'content-type': type }, body: JSON.stringify(['x'.repeat(bytes)]) },
    ]),
  ),
];

/** Starts the application, with the package if it has a database. */
async function start(adapter: keyof typeof adapters, database?: string) {
  const lines: string[] = [];
  const warn = (text: unknown): void => void lines.push(String(text));
  const imports = database
    ? [
        LeaderModule.forRoot({
          isGlobal: true,
          engine: postgres(database),
          members: 'a=http://a.invalid',
          metrics: false,
          limits: { deadlineMs: 500 },
        }),
        LeaderJobsModule.forRoot({ public: true }),
      ]
    : [];
  const app = await NestFactory.create(
    { module: class AppModule {}, imports, controllers: [Notes] },
    adapters[adapter](),
    {
      logger: { log: () => undefined, warn, error: warn },
      abortOnError: false,
      forceCloseConnections: true,
    },
  );
  let closed: Promise<void> | undefined;
  const close = (): Promise<void> => (closed ??= app.close());
  afterTest(close);
  await app.listen(0, '127.0.0.1');
  return { app, lines, close, url: await app.getUrl() };
}

async function behaviourOf({ app, url, close }: Awaited<ReturnType<typeof start>>) {
  const responses = [];
  for (const [path, init] of requests) {
    const response = await fetch(`${url}/${path}`, init);
    const headers = [...response.headers].filter(([name]) => name !== 'date');
    responses.push({ path, status: response.status, headers, body: await response.text() });
  }
  const document = SwaggerModule.createDocument(app, new DocumentBuilder().build());
  await close();
  return { responses, document, hooks: app.get(Notes).hooks };
}

(hasPostgres ? describe : describe.skip)('an application that only runs jobs', () => {
  let server: TestServer;
  const urlOf = (name: string): string =>
    Object.assign(new URL(server.url), { username: name, password: 'test', pathname: name }).href;

  beforeAll(async () => {
    server = await startPostgres();
    const client = new pg.Client(server.url);
    await client.connect();
    for (const name of ['shop_healthy', 'shop_frozen', 'shop_full', 'shop_denied', 'shop_damaged']) {
      await client.query(`CREATE ROLE ${name} LOGIN PASSWORD 'test'`);
      await client.query(`CREATE DATABASE ${name} ${name === 'shop_denied' ? '' : `OWNER ${name}`}`);
    }
    await client.query('ALTER DATABASE shop_frozen SET default_transaction_read_only = on');
    await client.query('ALTER DATABASE shop_full CONNECTION LIMIT 0');
    await client.end();
  });
  afterAll(() => server.dispose());

  it.each(Object.keys(adapters) as (keyof typeof adapters)[])(
    'behaves on %s as without the package',
    async (adapter) => {
      const running = await start(adapter, urlOf('shop_healthy'));
      await until('a run', () => running.app.get(Notes).runs > 0);

      expect(await behaviourOf(running)).toEqual(await behaviourOf(await start(adapter)));
    },
  );

  it('starts and closes without HTTP in a test that never advances its fake timers', async () => {
    // These are Vitest's defaults. Database and HTTP clients do not work with fake microtasks.
    jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask'] });
    afterTest(() => void jest.useRealTimers());
    const members = `a=http://127.0.0.1:${await freePort()}`;
    const imports = [
      LeaderModule.forRoot({ name: 'faked', engine: postgres(urlOf('shop_healthy')), members, metrics: false }),
    ];

    const app = await NestFactory.createApplicationContext(
      { module: class AppModule {}, imports, providers: [Notes] },
      { logger: false },
    );
    await app.close();

    expect(app.get(Notes).hooks).toEqual(['bootstrap', 'destroy', 'before shutdown', 'shutdown']);
  });

  it('stays alive if a record of the log is damaged', async () => {
    const first = await start('Express', urlOf('shop_damaged'));
    await until('a run', () => first.app.get(Notes).runs > 0);
    await first.close();
    const client = new pg.Client(urlOf('shop_damaged'));
    await client.connect();
    await client.query("UPDATE quorumkit.quorumkit_log SET record = 'x' WHERE name = 'main' AND slot = 2");
    await client.end();

    const running = await start('Express', urlOf('shop_damaged'));
    await until('the cause in the log', () => running.lines.some((line) => line.includes('jobs do not run')));

    expect(running.app.get(LeaderHealthIndicator).isAlive()).toBe(true);
    expect(await behaviourOf(running)).toEqual(await behaviourOf(await start('Express')));
  });

  describe.each(['Express', 'Fastify', 'NodeAdapter'] as const)('on %s', (adapter) => {
    it.each([
      ['absent', 'shop_absent', /ECONNREFUSED/],
      ['read-only', 'shop_frozen', /read-only/],
      ['full of connections', 'shop_full', /too many connections/],
      ['without privileges', 'shop_denied', /denied permission/],
    ])('behaves the same if the database is %s, and gives the cause only in its log', async (state, name, cause) => {
      const database = new URL(urlOf(name));
      if (state === 'absent') database.port = String(await freePort());
      const running = await start(adapter, database.href);
      await until('the cause in the log', () => running.lines.some((line) => cause.test(line)));

      const texts = await Promise.all(
        ['leader/status', 'leader/fitness', 'jobs/run?name=tidy'].map(async (path) => {
          const response = await fetch(`${running.url}/${path}`, { method: path.includes('run') ? 'POST' : 'GET' });
          return response.text();
        }),
      );
      const visible = texts.join() + JSON.stringify(running.app.get(LeaderHealthIndicator).readinessCheck());

      expect(JSON.parse(texts[2] ?? '')).toMatchObject({ definite: true });
      for (const secret of [cause, name, database.host]) expect(visible).not.toMatch(secret);
      expect(await behaviourOf(running)).toEqual(await behaviourOf(await start(adapter)));
    });
  });
});
