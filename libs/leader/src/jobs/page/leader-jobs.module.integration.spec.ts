import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type ExecutionContext,
  type INestApplication,
  Inject,
  Injectable,
  Module,
  SetMetadata,
  VersioningType,
} from '@nestjs/common';
import { NestFactory, Reflector } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { map } from 'rxjs';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import type { JobRun } from '../job-views.js';
import { LeaderCron } from '../nest/leader-cron.decorator.js';
import { LeaderJobs } from '../nest/leader-jobs.js';
import { LeaderJobsModule, type LeaderJobsModuleOptions } from './leader-jobs.module.js';

const oddName = `../"><i>?&#%${'ü'.repeat(150)}`;

@Injectable()
class Reports {
  @LeaderCron('main', '0 3 29 2 *', { name: 'flaky', retries: 2, retryDelayMs: 0 })
  retry({ signal, attempt }: JobRun): Promise<unknown> {
    if (attempt < 3) throw new Error(`jam ${attempt}`);
    return once(signal, 'abort');
  }

  @LeaderCron('main', '0 3 29 2 *', { name: 'report' })
  write(): void {}

  @LeaderCron('mail', '0 3 29 2 *', { name: 'report' })
  send(): void {}

  @LeaderCron('main', '0 3 29 2 *', { name: oddName })
  fail(): void {
    throw new Error('<i>no paper</i>');
  }
}

@Module({ providers: [{ provide: 'password', useValue: 'admin' }], exports: ['password'] })
class PasswordModule {}

@Injectable()
class AdminGuard {
  constructor(@Inject('password') private readonly password: string) {}

  canActivate(context: ExecutionContext): boolean {
    return context.switchToHttp().getRequest<IncomingMessage>().headers.authorization === this.password;
  }
}

it.each([
  [{}, 'or set public: true'],
  [{ guards: [] }, 'or set public: true'],
  [{ public: 'false' }, 'or set public: true'],
  [{ guards: AdminGuard }, 'must be an array'],
  [{ guards: [undefined] }, 'Invalid guard'],
  [{ guards: [AdminGuard], public: true }, 'contradict'],
  [{ public: true, decorators: [undefined] }, 'decorators:'],
  [{ path: 'jobs/*', public: true }, 'path:'],
])(
  'LeaderJobsModule.forRoot throws unless its options are valid and set exactly one of guards and public: true (options %p)',
  (options, problem) => {
    expect(() => LeaderJobsModule.forRoot(options as never)).toThrow(problem);
  },
);

it('LeaderJobsModule fails to start without LeaderModule', async () => {
  const started = NestFactory.createApplicationContext(LeaderJobsModule.forRoot({ public: true }), { logger: false });

  await expect(started).rejects.toThrow('has no LeaderModule');
});

describe('the jobs page in an application without a group secret', () => {
  let app: INestApplication;
  afterEach(() => app.close());

  async function serve(page: LeaderJobsModuleOptions): Promise<string> {
    class Nightly {
      @LeaderCron('0 3 29 2 *', { name: 'report' })
      write(): void {}
    }
    const members = [{ id: 'a', url: 'http://127.0.0.1:1' }];
    const group = { name: 'main', nodeId: 'a', members, logStore: new MemoryLogStore({ name: 'main' }) };
    const imports = [LeaderModule.forRoot({ groups: [group], metrics: false }), LeaderJobsModule.forRoot(page)];
    const root = { module: class AppModule {}, imports, providers: [Nightly] };
    app = await NestFactory.create(root, { logger: false, abortOnError: false, forceCloseConnections: true });
    const reflector = app.get(Reflector);
    app.useGlobalGuards({
      canActivate: (context) =>
        !context.switchToHttp().getRequest<IncomingMessage>().url?.startsWith('/jobs') ||
        reflector.getAllAndOverride('isPublic', [context.getHandler(), context.getClass()]) === true,
    });
    await app.listen(0, '127.0.0.1');
    while ((await app.get(LeaderJobs).list()).length === 0) await sleep(2);
    return app.getUrl();
  }

  it('lets a global guard read the metadata that is set through the decorators option', async () => {
    const origin = await serve({ public: true, decorators: [SetMetadata('isPublic', true)] });

    expect((await fetch(`${origin}/jobs/list`)).status).toBe(200);
  });

  it.each([{ guards: [{ canActivate: () => false }] }, { public: true }])(
    'lets no anonymous request run a job through the route of the members (options %p)',
    async (page) => {
      const response = await fetch(`${await serve(page)}/leader/job-requests`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ group: 'main', timeoutMs: 30_000, kind: 'run', job: 'report', key: 'k' }),
      });

      expect([response.status, (await app.get(LeaderJobs).history('report')).length]).toEqual([403, 0]);
      await expect(app.get(LeaderJobs).run('report')).resolves.toMatchObject({ replayed: false });
    },
  );
});

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
])('the jobs page on %s, with a global prefix, versioning, an interceptor and CORS for all origins,', (_, adapter) => {
  const report = 'name=report&group=mail';
  let app: INestApplication;
  let origin: string;

  const request = (route: string, headers: Record<string, string> = {}): Promise<Response> => {
    const [method, path = ''] = route.split(' ');
    return fetch(`${origin}/api/admin/jobs${path}`, { method, headers: { authorization: 'admin', ...headers } });
  };
  const json = async (route: string): Promise<unknown> => (await request(route)).json();

  beforeAll(async () => {
    const imports = [
      LeaderTestingModule.forGroups({ groups: ['main', 'mail'], isGlobal: false }),
      LeaderJobsModule.forRoot({ path: 'admin/jobs', guards: [AdminGuard], imports: [PasswordModule] }),
    ];
    app = await NestFactory.create({ module: class AppModule {}, imports, providers: [Reports] }, adapter(), {
      logger: false,
      abortOnError: false,
      forceCloseConnections: true,
    });
    app.setGlobalPrefix('api').enableVersioning({ type: VersioningType.URI, defaultVersion: '1' });
    app.useGlobalInterceptors({ intercept: (_, next) => next.handle().pipe(map((data: unknown) => ({ data }))) });
    app.enableCors({ origin: true, credentials: true });
    await app.listen(0, '127.0.0.1');
    origin = await app.getUrl();
    while ((await app.get(LeaderJobs).list()).length < 4) await sleep(2);
  });
  afterAll(() => app.close());

  it.each(['GET', 'GET /list', 'GET /history', 'POST /run', 'POST /pause', 'POST /resume'])(
    'responds with 403 to an unauthorized "%s" request',
    async (route) => {
      expect((await request(route, { authorization: 'guest' })).status).toBe(403);
    },
  );

  it('runs a job only once for a repeated idempotency key', async () => {
    const responses = [await json(`POST /run?${report}&key=k`), await json(`POST /run?${report}&key=k`)];

    expect(responses).toMatchObject([{ replayed: false }, { replayed: true }]);
    expect(await json(`GET /history?${report}&limit=5`)).toMatchObject([{ key: 'k' }]);
  });

  it('responds with 409 to a request to run a paused job', async () => {
    await request(`POST /pause?${report}`);
    const whilePaused = [await json('GET /list?group=mail'), await json(`POST /run?${report}`)];
    await request(`POST /resume?${report}`);

    expect(whilePaused).toMatchObject([[{ paused: true }], { status: 409, code: 'JOB_REFUSED' }]);
    expect(await json('GET /list?group=mail')).toMatchObject([{ paused: false }]);
  });

  it.each([
    ['&hold=true', true],
    ['', true],
    ['&hold=false', undefined],
  ])(
    'pauses a job, and marks it as held (waiting runs are kept) unless the query has hold=false (query %p, held: %p)',
    async (query, held) => {
      const response = await json(`POST /pause?${report}${query}`);
      const [job] = await app.get(LeaderJobs).list({ group: 'mail' });
      await request(`POST /resume?${report}`);

      expect(response).toEqual({ paused: true, held });
      expect([job?.paused, job?.held]).toEqual([true, held]);
    },
  );

  it('paginates the job list across groups', async () => {
    expect(await json('GET /list?limit=2&offset=2')).toMatchObject([
      { group: 'main', name: 'report' },
      { group: 'mail', name: 'report' },
    ]);
  });

  it.each([
    ['POST /run', 400],
    ['POST /run?name=report', 400],
    [`POST /run?${report}&key=`, 400],
    [`GET /history?${report}&limit=many`, 400],
    ['GET /list?group=none', 400],
    ['GET /list?limit=0', 400],
    ['GET /list?offset=-1', 400],
    ['GET /list?only=constructor', 400],
    ['GET /list?schedules=no', 400],
    [`POST /pause?${report}&hold=1`, 400],
    [`POST /cancel?${report}&dueAt=soon`, 400],
    [`POST /cancel?${report}&key=k`, 400],
    ['GET /history?name=__proto__', 404],
    ['GET ?name=none', 404],
    [`GET /run?${report}`, 404],
  ])(
    'responds with 400 to invalid parameters, and with 404 to an unknown job or route (%s: %i)',
    async (route, status) => {
      expect((await request(route)).status).toBe(status);
    },
  );

  it.each<Record<string, string>>([
    { 'sec-fetch-site': 'cross-site' },
    { 'sec-fetch-site': 'same-site', cookie: 'leader-jobs-token=a', 'leader-jobs-token': 'a' },
    { origin: 'null' },
    { origin: 'http://other.test', 'x-forwarded-host': 'other.test' },
    { origin: 'http://other.test', cookie: 'leader-jobs-token=a', 'leader-jobs-token': 'b' },
  ])('responds with 403 to a cross-site request to run, pause or resume a job (headers %j)', async (headers) => {
    const responses = await Promise.all(
      ['run', 'pause', 'resume'].map((action) => request(`POST /${action}?${report}`, headers)),
    );

    expect(responses.map(({ status }) => status)).toEqual([403, 403, 403]);
  });

  it('accepts job actions from its own origin, even behind a proxy', async () => {
    const pages: Record<string, string>[] = [
      { origin },
      { origin: 'https://shop.test', 'sec-fetch-site': 'same-origin' },
      { origin: 'http://shop.test', cookie: 'x=1; leader-jobs-token=a', 'leader-jobs-token': 'a' },
    ];

    for (const headers of pages) expect((await request(`POST /resume?${report}`, headers)).status).toBe(200);
  });

  it('includes the failure details of the current and the last run in /list', async () => {
    const jobs = app.get(LeaderJobs);
    await jobs.run('flaky');
    while ((await jobs.history('flaky'))[0]?.attempt !== 3) await sleep(2);

    const running = await json('GET /list?name=flaky');
    await jobs.cancel('flaky');
    await LeaderTestingModule.outcomeOf(app, 'flaky');
    const ended = await json('GET /list?name=flaky');

    const details = { stack: expect.stringMatching(/^Error: jam 2\n/), earlierErrors: ['jam 1', 'jam 2'] };
    expect([running, ended]).toMatchObject([[{ current: details, last: null }], [{ current: null, last: details }]]);
  });

  it('HTML-escapes job names, keys, errors, stacks and search terms', async () => {
    const name = encodeURIComponent(oddName);
    await request(`POST /run?name=${name}&key=%3Ci%3E`);
    while ((await app.get(LeaderJobs).history(oddName))[0]?.outcome !== 'failed') await sleep(2);

    for (const query of [`name=${name}`, `search=${name}`]) {
      const page = await (await request(`GET ?${query}`)).text();
      expect(page).toContain('&#60;i&#62;no paper');
      expect(page).not.toContain('<i>');
      expect(/Error: &#60;i&#62;no paper.*\n +at /.test(page)).toBe(query.startsWith('name'));
    }
  });
});
