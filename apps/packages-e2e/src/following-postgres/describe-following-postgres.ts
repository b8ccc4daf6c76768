import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { hasPooler } from '@toystore/harness';
import { untilTrue } from '../counting.js';
import { compile, copyFixtures, installInto } from '../fresh-application.js';
import { installAhead } from '../install-ahead.js';
import { generatePrismaClient } from '../orm-packages.js';
import { run } from '../run.js';
import { type Stack, tables } from './blog.js';
import { describeBlog, type BlogUnderTest, useBlog } from './describe-blog.js';

export interface Installed {
  readonly folder: string;
  readonly libraries: readonly string[];
  /** The folder into which `installOrms` has installed the ORM packages. */
  readonly orms: string;
}

/** Tests the application of `fixtures/blog` with `followPostgres`, on `pg` and TypeORM. */
export function describeFollowingPostgres(installed: () => Installed): void {
  describe('the test blog application in NestJS 12 with ES modules', () => {
    const application = (): string => join(installed().orms, 'blog');
    beforeAll(installAhead(() => buildOnNest12(application())));

    describeStacks(application, {
      pg: { store: 'pg', platform: 'Fastify', role: 'an ordinary role', pooler: 'pgbouncer' },
      TypeORM: { store: 'typeorm', platform: 'Express', role: 'an ordinary role' },
    });

    describe('with a cache that is deliberately configured to ignore writes to one table', () => {
      const stack: Stack = { store: 'pg', platform: 'Fastify', role: 'a superuser', ttlMs: 600_000 };
      const subject = useBlog(application, stack, { ignoreTables: ['authors'] });

      it('fails both staleness checks of this suite, which shows that the checks can detect stale data', async () => {
        const { blog, comparison, writes, traffic } = subject();
        await blog.outside.query(
          "insert into authors select id, 'authors:' || id || ':0' from generate_series(1, 3) id",
        );
        await writes.refill();
        await comparison.untilAllHit('the start');

        await writes.toAllRows('authors');

        await expect(comparison.expectSame('an ignored write')).rejects.toThrow(/differs on instance/);
        await expect(traffic.run(50, ['authors'])).rejects.toThrow(/is stale: authors/);
      });
    });
  });

  it('an application in NestJS 11 with CommonJS loads @quorumkit/cache although pg is not installed', async () => {
    const application = join(installed().folder, 'cache-alone');
    await installNest11(application, installed().libraries);

    expect(has(application, 'pg')).toBe(false);
    expect(await typesOf(application, '@quorumkit/cache', 'CoherentCacheModule')).toBe('function function\n');
  });
}

/** Tests the application of `fixtures/blog` on the ORMs that `describeFollowingPostgres` does not cover. */
export function describeOtherOrms(installed: () => Installed): void {
  describe('in NestJS 12 with ES modules', () => {
    const application = (): string => join(installed().orms, 'blog');
    beforeAll(() => buildOnNest12(application()));

    describeStacks(application, {
      Drizzle: { store: 'drizzle', platform: 'Fastify', role: 'a superuser' },
      Prisma: { store: 'prisma', platform: 'Express', role: 'an ordinary role', pooler: 'pgbouncer' },
      'MikroORM 6': { store: 'mikro-orm', platform: 'Fastify', role: 'a superuser' },
    });
  });

  describe('in NestJS 11 with CommonJS, without @quorumkit/leader', () => {
    const application = (): string => join(installed().folder, 'cache-alone');
    beforeAll(async () => {
      await installNest11(application(), installed().libraries);
      await buildOnNest11(application());
    });

    it.each(['followPostgres', 'installSql', 'uninstallSql'])(
      'can load %s from @quorumkit/cache/postgres with both require and import',
      async (name) => {
        expect(has(application(), '@quorumkit/leader')).toBe(false);
        expect(await typesOf(application(), '@quorumkit/cache/postgres', name)).toBe('function function\n');
      },
    );

    it('the test application has both its own pg package and a second copy under MikroORM 7, so that the tests cover duplicate drivers', () => {
      expect(has(application(), 'pg')).toBe(true);
      expect(has(application(), '@mikro-orm/postgresql/node_modules/pg')).toBe(true);
    });

    describeStacks(application, {
      'MikroORM 7': { store: 'mikro-orm', platform: 'Express', role: 'an ordinary role', ttlMs: 600_000 },
      Knex: { store: 'knex', platform: 'Express', role: 'an ordinary role', pooler: 'pgbouncer' },
      Kysely: { store: 'kysely', platform: 'Fastify', role: 'an ordinary role' },
    });
  });
}

function has(application: string, path: string): boolean {
  return existsSync(join(application, 'node_modules', path));
}

/** Prints `typeof` of a package's export twice: as loaded with `require`, and as loaded with `import`. */
function typesOf(application: string, entry: string, name: string): Promise<string> {
  const script = `import('${entry}').then((esm) => console.log(typeof require('${entry}').${name}, typeof esm.${name}))`;
  return run(application, process.execPath, '-e', script);
}

async function buildOnNest12(application: string): Promise<void> {
  copyFixtures('blog', join(application, 'src'));
  await generatePrismaClient(application);
  await build(application, ['knex', 'kysely']);
}

async function installNest11(application: string, libraries: readonly string[]): Promise<void> {
  const nest = ['common', 'core', 'platform-express', 'platform-fastify'].map((name) => `@nestjs/${name}@11`);
  const cache = libraries.filter((file) => file.includes('quorumkit-cache'));
  await installInto(application, {}, [...nest, 'reflect-metadata@0.2', 'rxjs@7', '@types/node@26', ...cache]);
}

async function buildOnNest11(application: string): Promise<void> {
  // MikroORM requires one version for all its packages. The application's pg is older, so MikroORM gets its own copy of
  // pg.
  const mikroOrm = ['@mikro-orm/core@7.2.16', '@mikro-orm/postgresql@7.2.16'];
  const orms = ['pg@8.16', '@types/pg@8', 'knex@3', 'kysely@0.29', ...mikroOrm];
  await run(application, 'npm', 'install', '--no-audit', '--no-fund', 'dataloader@2', ...orms);
  copyFixtures('blog', join(application, 'src'));
  await build(application, ['typeorm', 'drizzle', 'prisma']);
}

/** @param absent the files in `fixtures/blog/stores` whose ORM this application has not installed */
async function build(application: string, absent: readonly string[]): Promise<void> {
  for (const store of absent) await rm(join(application, `src/stores/${store}.ts`));
  // `skipLibCheck` is needed, because the ORMs' type declarations import drivers that are not installed.
  await compile(application, { skipLibCheck: true });
}

function describeStacks(application: () => string, stacks: Readonly<Record<string, Stack>>): void {
  for (const [orm, stack] of Object.entries(stacks)) {
    const { platform, role, pooler } = stack;
    const title = `${orm} on ${platform}, as ${role}${pooler === undefined ? '' : ', through PgBouncer'}`;
    (pooler === undefined || hasPooler(pooler) ? describe : describe.skip)(title, () => {
      const subject = useBlog(application, stack);
      describeBlog(subject);
      // Only MikroORM 7 needs these tests, because the schema synchronization of MikroORM 6 does not touch triggers.
      if (orm === 'MikroORM 7') describeSchemaSynchronization(subject);
    });
  }
}

function describeSchemaSynchronization(subject: () => BlogUnderTest): void {
  it('the cache reinstalls its triggers after the ORM’s schema synchronization has dropped them', async () => {
    const { blog, comparison, writes } = subject();
    const triggerIds = async (): Promise<number[]> => {
      const query = "select oid from pg_trigger where tgname = 'quorumkit_cache' and tgrelid = any($1::regclass[])";
      return (await blog.outside.query<{ oid: number }>(query, [tables])).rows.map(({ oid }) => oid);
    };
    await writes.refill();
    await comparison.untilAllHit('the previous test');
    const before = await triggerIds();

    await blog.post(blog.uncached, '/controls/synchronize', {});
    await writes.toAllRows('articles');

    // Responses may be stale until each instance has run its periodic check of the triggers.
    await untilTrue(() => comparison.expectSame('the synchronization').then(() => true));
    await untilTrue(async () => (await triggerIds()).filter((id) => !before.includes(id)).length === tables.length);
    await comparison.untilAllHit('the triggers were installed again');
    await writes.runEachKind();
  });
}
