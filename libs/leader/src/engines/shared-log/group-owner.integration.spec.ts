import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { Client } from 'pg';
import { hasPostgres, startPostgres, type TestServer, until } from '@toystore/harness';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import type { Election } from '../../group/election/election.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { LeaderJob } from '../../jobs/nest/leader-job.decorator.js';
import { LeaderJobs } from '../../jobs/nest/leader-jobs.js';
import { OnElected } from '../../nest/decorators/leadership-hooks.decorator.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { mainProgram } from '../../nest/hosting/main-program.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { LeaderHealthIndicator } from '../../nest/monitoring/leader-health.js';
import { electionToken } from '../../nest/tokens.js';
import { freePort } from '../../testing/free-port.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { postgres } from '../postgres/index.js';
import { type Application, GroupOwner } from './group-owner.js';

jest.setTimeout(120_000);

interface Setup {
  readonly jobs?: readonly string[];
  readonly query?: string;
  readonly schema?: string;
  readonly name?: string;
  readonly observer?: boolean;
  readonly auth?: ReturnType<typeof sharedSecret>;
  readonly lead?: boolean;
  readonly script?: string;
  readonly port?: number;
  readonly hasHttp?: boolean;
  readonly snapshotEveryEntries?: number;
  /** Whether it neither reads nor writes the record, and so leaves tables like those of release 0.10.0. */
  readonly isOld?: boolean;
  /** Whether it has only jobs. With a hook, its startup waits for the database. */
  readonly hasOnlyJobs?: boolean;
}

let server: TestServer;
let database = 0;

async function packageCalled(name: string | undefined): Promise<string> {
  const folder = await temporaryFolder('owner-');
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name }));
  return folder;
}

async function run(statement: string, pathname = 'postgres'): Promise<number> {
  const client = new Client(Object.assign(new URL(server.url), { pathname }).href);
  await client.connect();
  return (await client.query(statement).finally(() => client.end())).rowCount ?? 0;
}

/** A job whose name begins with `poll` is not recorded. */
async function start(
  packageName: string | undefined,
  { jobs = [], query = '', schema, isOld, hasOnlyJobs, script = 'main.js', ...more }: Setup = {},
) {
  const { port = await freePort(), hasHttp, snapshotEveryEntries = 50_000, ...options } = more;
  class Hook {
    @OnElected()
    elected(): void {}
  }
  const providers = jobs.map((name) => {
    class Work {
      @(name.startsWith('poll') ? LeaderInterval(60_000, { name }) : LeaderJob(name))
      run(): void {}
    }
    return Work;
  });
  const [errors, fatal] = [[] as string[], [] as string[]];
  const url = Object.assign(new URL(server.url), { pathname: `shop${database}`, search: query }).href;
  const leader = LeaderModule.forRoot({
    nodeId: `member-${port}`,
    members: [{ id: `member-${port}`, url: `http://127.0.0.1:${port}` }],
    engine: postgres(url, { callMs: 30_000, ...(schema && { schema }) }),
    limits: { deadlineMs: hasOnlyJobs ? 1000 : 30_000, snapshotEveryEntries },
    onFatal: ({ message }) => void fatal.push(message),
    logger: { log: () => undefined, warn: () => undefined, error: (line: string) => void errors.push(line) },
    metrics: false,
    ...options,
  });
  const module = await Test.createTestingModule({
    imports: [leader],
    providers: [...providers, ...(hasOnlyJobs ? [] : [Hook])],
  }).compile();
  const http = hasHttp ? module.createNestApplication(new FastifyAdapter({ forceCloseConnections: true })) : undefined;
  const app = http ?? module;
  let closed: Promise<void> | undefined;
  const stop = () => (closed ??= app.close().catch(() => undefined));
  afterTest(stop);
  process.argv[1] = join(await packageCalled(isOld ? `old ${packageName}` : packageName), 'dist', script);
  await (http?.listen(port, '127.0.0.1') ?? app.init());
  const election = app.get<Election>(electionToken(options.name));
  const leads = () => until(`${packageName} leads`, () => election.state().serving);
  const [group, health] = [app.get(LeaderGroups).find(), app.get(LeaderHealthIndicator)];
  return { jobs: app.get(LeaderJobs), election, group, health, port, errors, fatal, leads, stop };
}

const owner = GroupOwner.prototype as unknown as { update(change: unknown): Promise<void> };
const update = Reflect.get(owner, 'update');
const billing = { jobs: ['invoices'] };
const mailing = { jobs: ['digest'] };

async function ranOnce(...application: Parameters<typeof start>): Promise<void> {
  const { leads, jobs, stop } = await start(...application);
  await leads();
  await jobs.list();
  await stop();
}

/** Waits until the leader has completed the record. */
function recorded(text: string): Promise<unknown> {
  const rows = `SELECT FROM quorumkit.quorumkit_log WHERE name = 'main.owner' AND encode(record, 'escape') ~ '"founder".*${text}'`;
  return until(`the record has ${text}`, async () => (await run(rows, `shop${database}`)) > 0);
}

(hasPostgres ? describe : describe.skip)('applications that share a database and the name of their group', () => {
  const [, script = ''] = process.argv;
  beforeAll(async () => void (server = await startPostgres()));
  afterAll(() => ((process.argv[1] = script), server?.dispose()));
  beforeEach(async () => {
    await run(`CREATE DATABASE shop${++database}`);
    // Otherwise, a test that drops its database waits for a checkpoint that syncs those of all earlier tests.
    afterTest(() => run(`DROP DATABASE shop${database}`).catch(() => undefined));
    jest.spyOn(owner, 'update').mockImplementation(function (this: { application: Application }, change: unknown) {
      return this.application.program?.packageName.startsWith('old') ? Promise.resolve() : update.call(this, change);
    } as never);
  });

  it.each([
    ['a renamed job', 'billing', { jobs: ['bills'] }],
    ['a renamed package', 'accounts', { jobs: ['invoices', 'reminders'] }],
    ['a moved script', 'billing', { jobs: ['invoices', 'reminders'], script: 'src/main.js' }],
    ['a renamed job in a script with another extension', 'billing', { jobs: ['bills'], script: 'main.mjs' }],
    ['an API without jobs', 'api', {}],
    ['an API in the same package', 'billing', { script: 'api.js' }],
    ['a migration script with the same jobs', 'billing', { ...billing, script: 'migrate.js' }],
    ['an application with a name for its group', 'mailing', { ...mailing, name: 'mailing' }],
    ['an installation with its own tables', 'billing', { ...billing, query: 'schema=staging', schema: 'staging' }],
    ['an installation that confirms its tables', 'billing', { ...billing, query: 'schema=b', schema: 'quorumkit' }],
  ])('admit %s, and then the first application again', async (_, name, setup) => {
    await ranOnce('billing', billing);

    await ranOnce(name, setup);

    await ranOnce('billing', billing);
  });

  it('admit a worker after its API, and the first job of that API', async () => {
    await ranOnce('api');

    await ranOnce('billing', billing);

    await ranOnce('api', { jobs: ['sessions'] });
    await expect(start('mailing', mailing)).rejects.toThrow('the package "billing"');
  });

  it('admit a worker after the API of its package, and the first job of that API', async () => {
    await ranOnce('shop');

    await ranOnce('shop', { ...billing, script: 'worker.js' });

    await ranOnce('shop', { jobs: ['sessions'] });
  });

  it.each([
    ['an observer', { observer: true }],
    ['an instance with lead: false', { lead: false }],
  ])('admit %s with other jobs', async (_, setup) => {
    await (await start('billing', billing)).leads();

    const others = [
      await start('mailing', { ...mailing, ...setup }),
      await start('billing', { jobs: ['labels'], script: 'labels.js', ...setup }),
    ];

    await until('both follow', () => others.every(({ election }) => election.state().leader !== undefined));
  });

  it('admit a worker whose API has other jobs and lead: false', async () => {
    await start('shop', { ...mailing, lead: false, hasHttp: true });

    await ranOnce('shop', { ...billing, script: 'worker.js' });
  });

  it('admit the migration script of a deployment that renames the job, as an observer of its application', async () => {
    const auth = sharedSecret('the-secret-of-the-billing-group');
    const first = await start('billing', { ...billing, hasHttp: true, auth });
    await first.leads();

    const { group } = await start('billing', { jobs: ['bills'], script: 'migrate.js', port: first.port, auth });

    expect(group?.isObserver).toBe(true);
  });

  it.each([0, 1])('compare a package with the last leader, not with earlier jobs (snapshots: %d)', async (every) => {
    const setup = { snapshotEveryEntries: every };
    await ranOnce('billing', { jobs: ['invoices', 'audit', 'old'], ...setup });
    await ranOnce('billing', { jobs: ['invoices', 'audit'], ...setup });

    await expect(start('mailing', { jobs: ['digest', 'audit'] })).rejects.toThrow('lacks "invoices"');
    await ranOnce('audits', { jobs: ['audit'], ...setup });
    await ranOnce('accounts', { jobs: ['audit', 'reminders'] });
  });

  it('admit a renamed job in the script of a package that 0.11.0 has recorded', async () => {
    await ranOnce('billing', billing);
    const asOld = `convert_to((convert_from(record, 'UTF8')::jsonb - 'programs')::text, 'UTF8')`;
    await run(
      `UPDATE quorumkit.quorumkit_log SET record = ${asOld} WHERE name = 'main.owner' AND slot > 0`,
      `shop${database}`,
    );

    await ranOnce('billing', { script: 'api.js' });

    await ranOnce('billing', { jobs: ['bills'] });
  });

  it('log an error for the jobs of a second bundle without a package.json', async () => {
    const first = await start(undefined, billing);
    await first.leads();

    await start(undefined, { ...mailing, script: 'mailer.js' });

    await until('the error', () => first.errors.some((line) => /jobs do not run.*: digest\./.test(line)));
    expect(first.group?.jobs.unassigned).toEqual(['digest']);
  });

  it.each([
    ['another package', 'mailing', mailing, /"billing".*"mailing".*name: '/],
    ['another package with an unrecorded job', 'mailing', { jobs: ['poll'] }, /name: '/],
    ['another script', 'billing', { ...mailing, script: 'mail.js' }, /"dist\/main".*"dist\/mail".*same program/],
    ['another schema', 'billing', { ...billing, query: 'schema=staging' }, /"public".*schema: 'quorumkit_staging'/],
    ['a script with another schema', 'script', { query: 'schema=staging', observer: true }, /schema: '/],
  ])('refuse %s, while the first application runs and after it has stopped', async (_, name, setup, message) => {
    const first = await start('billing', billing);
    await first.leads();
    await first.jobs.list();

    await expect(start(name, setup)).rejects.toThrow(message);
    await first.stop();
    await expect(start(name, setup)).rejects.toThrow(message);

    await ranOnce('billing', billing);
  });

  /** Starts two applications, whose database appears when they have been running for `afterMs` by their clocks. */
  async function startBeforeDatabase(afterMs: number) {
    await run(`DROP DATABASE shop${database}`);
    const both = [
      await start('billing', { ...billing, hasOnlyJobs: true }),
      await start('billing', { ...mailing, hasOnlyJobs: true, script: 'mail.js' }),
    ];
    for (const { group } of both) {
      const now = (): number => group?.clock.now() ?? 0;
      Object.defineProperty(group, 'startedAt', { get: () => now() - afterMs });
    }
    await run(`CREATE DATABASE shop${database}`);
    return both;
  }

  it('end the process that is refused after its startup, but within 10 s', async () => {
    const both = await startBeforeDatabase(9000);

    const refused = await until('one is refused', () => both.find(({ fatal }) => fatal.length > 0));

    await both.find((each) => each !== refused)?.leads();
    expect(both.flatMap(({ fatal }) => fatal)).toEqual([expect.stringContaining('belongs to the script')]);
  });

  it('keep a process that is refused later out of the group, and report it as not ready', async () => {
    const both = await startBeforeDatabase(11_000);

    const refused = await until('one is refused', () => both.find(({ errors }) => errors.length > 0));
    await both.find((each) => each !== refused)?.leads();
    const call = refused.jobs.schedule(refused === both[0] ? 'invoices' : 'digest', { id: 'a', at: new Date() });
    await expect(call).rejects.toThrow(/belongs to the script.*name: '/);
    expect(refused.errors).toEqual([expect.stringMatching(/neither leads nor schedules.*name: '/s)]);
    expect(refused.election.state().role).not.toBe('leader');
    expect([refused.health.isReady(), refused.fatal]).toEqual([false, []]);
  });

  describe('after an older release', () => {
    it.each([
      ['a recorded job', billing],
      ['an unrecorded job', { jobs: ['poll'] }],
      ['another schema', { jobs: ['digest'], query: 'schema=production' }],
    ])('admit the original application with %s, although another one was upgraded first', async (_, original) => {
      const old = await start('billing', { ...original, isOld: true });
      await old.leads();
      const second = await start('mailing', mailing);
      await until('the second follows', () => second.election.state().commitIndex >= 2);
      await old.stop();
      await recorded(original.jobs[0] as string);

      await second.stop();

      await ranOnce('billing', original);
    });

    it('admit an application that has never led, and refuse a new one', async () => {
      await ranOnce('billing', { ...billing, isOld: true });
      await (await start('billing', billing)).leads();
      await start('mailing', { ...mailing, isOld: true });
      await recorded('digest');

      await start('mailing', mailing);

      await expect(start('shipping', { jobs: ['labels'] })).rejects.toThrow('the package "billing"');
    });
  });
});

describe('mainProgram', () => {
  it('skips a manifest without a name, a byte order mark, and the packages of launchers', async () => {
    const folder = await temporaryFolder('owner-');
    const manifests = {
      '.': '\uFEFF{ "name": "shop" }\r\n',
      dist: '{ "type": "module" }',
      'node_modules/pm2': '{ "name": "pm2" }',
    };
    for (const [path, text] of Object.entries(manifests)) {
      mkdirSync(join(folder, path), { recursive: true });
      writeFileSync(join(folder, path, 'package.json'), text);
    }

    const programs = ['dist', 'dist/a.b.js', 'dist/a.b', 'node_modules/pm2/start.js'].map((path) =>
      mainProgram(join(folder, path)),
    );

    expect(programs).toEqual(
      ['dist', 'dist/a.b', 'dist/a.b', undefined].map((script) => ({ packageName: 'shop', script })),
    );
  });

  it('skips a manifest that it cannot read', async () => {
    const folder = await temporaryFolder('owner-');
    mkdirSync(join(folder, 'dist', 'package.json'), { recursive: true });
    writeFileSync(join(folder, 'package.json'), '{ "name": "shop" }');

    expect(mainProgram(join(folder, 'dist', 'main.js'))?.packageName).toBe('shop');
  });
});
