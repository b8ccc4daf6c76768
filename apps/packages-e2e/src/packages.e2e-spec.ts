import { statSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { hasPostgres } from '@toystore/harness';
import { singleMemberSettings, counterProgram, expectCountSurvivesKill, untilTrue } from './counting.js';
import { describeHostProcess } from './describe-host-process.js';
import { describeBridge, describeRouteLibraries } from './describe-integrations.js';
import { describeJobTransactions } from './describe-job-transactions.js';
import { describeEqualInstances, expectThreeToShowEachChange } from './equal-instances/describe-equal-instances.js';
import { instancesProgram } from './equal-instances/manual-programs.js';
import { describeExamples } from './examples/describe-examples.js';
import { describeFollowingPostgres } from './following-postgres/describe-following-postgres.js';
import { compile, copyFixtures, installInto, packLibraries, readText, replaceOnce } from './fresh-application.js';
import { installAhead, installationsEnded } from './install-ahead.js';
import { installOrms } from './orm-packages.js';
import {
  expectCacheQuickStartToHit,
  expectQuickStartToFailOver,
  expectSqlFileToInstallTriggers,
  writeQuickStart,
} from './quick-start.js';
import { checkout, exampleIn } from './readme-programs.js';
import { expectJobsToOutliveAKill } from './recorded-jobs.js';
import { run, startProgram } from './run.js';

const common = [
  ...['reflect-metadata@0.2', 'rxjs@7', 'cache-manager@8', 'keyv@6', '@types/node@26'],
  ...['@nestjs/throttler@6', '@opentelemetry/sdk-trace-node@2'],
];
const forgeryProtection = [
  ...['csrf-csrf@4', 'cookie-parser@1', '@types/cookie-parser@1'],
  ...['@fastify/csrf-protection@8', '@fastify/cookie@11'],
];

const changeTimes = (): number[] =>
  ['README.md', 'dist/index.js'].map((file) => statSync(join(checkout, 'libs/raft', file)).ctimeMs);
const changeTimesBefore = changeTimes();

let folder: string;
let libraries: readonly string[];
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-packages-'));
  libraries = await packLibraries(folder);
});
afterAll(async () => {
  await installationsEnded();
  await rm(folder, { recursive: true, force: true });
});

it('packs without writing to the checkout, which other tests are reading', () => {
  expect(changeTimes()).toEqual(changeTimesBefore);
});

it('packs the README of each package without its backup', async () => {
  for (const library of libraries)
    expect((await run(folder, 'tar', '-tf', library)).match(/.*README\.md/g)).toEqual(['package/README.md']);
});

it('publint reports no problems in the packages', async () => {
  for (const library of libraries) await run(folder, 'npx', '--yes', 'publint@0.3', library, '--strict');
});

describe('a NestJS 12 application with ES modules and the packed libraries', () => {
  let application: string;
  beforeAll(
    installAhead(async () => {
      application = join(folder, 'nest12');
      const nest = ['common', 'core', 'platform-fastify', 'platform-express'].map((name) => `@nestjs/${name}@12`);
      await installInto(application, { type: 'module' }, [
        ...[...nest, ...common, '@nestjs/config@12', '@types/express@5', 'pg@8', '@types/pg@8'],
        ...[...forgeryProtection, ...libraries],
      ]);
      copyFixtures('both', join(application, 'src'));
      copyFixtures('nest12', join(application, 'src'));
      const examples = {
        job: exampleIn('libs/leader/README.md', 'smallest'),
        counter: counterProgram(),
        instances: instancesProgram,
        nightly: exampleIn('docs/leader/jobs.md', 'nightly-report'),
        digests: exampleIn('docs/leader/managing-jobs.md', 'digests'),
        'own-data': exampleIn('docs/cache/README.md', 'own-data'),
        owner: exampleIn('docs/cache/services.md', 'owner'),
        reader: exampleIn('docs/cache/services.md', 'reader'),
      };
      for (const [name, code] of Object.entries(examples)) await writeFile(join(application, `src/${name}.ts`), code);
      await writeQuickStart(application);
      // `nest new` also sets `isolatedModules`, under which a type in a decorated signature needs `import type`.
      await compile(application, { isolatedModules: true });
    }),
  );

  (hasPostgres ? it : it.skip)('runs the quick start, whose job moves when the leader is killed', () =>
    expectQuickStartToFailOver(application),
  );

  (hasPostgres ? it : it.skip)('serves a hit, and then the new row, in the quick start of the PostgreSQL cache', () =>
    expectCacheQuickStartToHit(join(application, 'cache-quick-start')),
  );

  (hasPostgres ? it : it.skip)("installs the cache's triggers from the SQL file that the manual prints", () =>
    expectSqlFileToInstallTriggers(application),
  );

  it('runs the first example in the README of @quorumkit/leader, and becomes the leader', async () => {
    const { url, settings } = await singleMemberSettings();
    const running = startProgram(application, process.execPath, ['dist/job.js'], settings);
    try {
      await untilTrue(async () => /"role":"leader"/.test(await (await fetch(`${url}/leader/status`)).text()));
    } finally {
      await running.end('SIGTERM');
    }
  });

  it('runs the replicated counter from docs/leader/state.md, which keeps its count after the process is killed', async () => {
    await expectCountSurvivesKill(application, [process.execPath, 'dist/counter.js']);
  });

  it('retries a job after failures and after its leader is killed, within the trace of the request that started it', async () => {
    await expectJobsToOutliveAKill(application);
  });

  it('runs the first example of docs/leader/jobs.md, whose job can be started by an HTTP request', async () => {
    const { url, settings } = await singleMemberSettings();
    const running = startProgram(application, process.execPath, ['dist/nightly.js'], settings);
    try {
      await untilTrue(async () => (await fetch(`${url}/jobs/run?name=nightly`, { method: 'POST' })).ok);
      await running.printed('the report is written');
    } finally {
      await running.end('SIGTERM');
    }
  });

  it('runs the cache manual’s example in which one process writes and caches, and reads the new price after a write', async () => {
    const port = await freePort();
    const running = startProgram(application, process.execPath, ['dist/own-data.js'], { PORT: `${port}` });
    try {
      await expectToShowTheNewPrice({
        read: `http://127.0.0.1:${port}/toys/tux`,
        change: `http://127.0.0.1:${port}/toys/tux`,
      });
    } finally {
      await running.end('SIGTERM');
    }
  });

  it('runs the cache manual’s example in which one process writes and another caches, and reads the new price', async () => {
    const [PORT, INTERNAL_PORT, OWNER_PORT] = [`${await freePort()}`, `${await freePort()}`, `${await freePort()}`];
    const settings = { PORT, INTERNAL_PORT, OWNER_PORT };
    const running = ['owner', 'reader'].map((name) =>
      startProgram(application, process.execPath, [`dist/${name}.js`], settings),
    );
    try {
      await expectToShowTheNewPrice({
        read: `http://127.0.0.1:${PORT}/toys/tux`,
        change: `http://127.0.0.1:${OWNER_PORT}/toys/tux`,
      });
    } finally {
      await Promise.all(running.map((program) => program.end('SIGTERM')));
    }
  });

  it('serves no stale product from the cache after a sale, on Fastify and on Express', async () => {
    const seen = await run(application, process.execPath, 'dist/sale.js');

    const expected = JSON.stringify({ cached: 10, readsWhenCached: 0, after: 9 });
    expect(seen.trim().split('\n')).toEqual([expected, expected]);
  });

  it('elects a leader although it uses rate limiting and CSRF protection, and still rate-limits clients that are not group members', async () => {
    const seen = await run(application, process.execPath, 'dist/limited.js');

    expect(JSON.parse(seen)).toEqual({ leaders: 1, stranger: 429 });
  });

  it.each([
    ['cluster', 'libs/raft/README.md'],
    ['replicas', 'docs/raft/README.md'],
    ['simulate', 'docs/raft/README.md'],
  ])('runs the Raft code example named "%s" in the documentation page %s without an error', async (name, page) => {
    await writeFile(join(application, 'example.js'), exampleIn(page, name));

    expect(await run(application, process.execPath, 'example.js')).toMatch(/^\w.*\n/);
  });

  describe('with optional libraries', () => {
    const place = () => ({ parent: application, libraries });
    describeRouteLibraries(place);
    describeBridge({ nestCacheManager: '12.0.0', cacheManager: '7.2.9', type: 'module' }, place);
    describeBridge({ nestCacheManager: '12.0.6', cacheManager: '8.0.1', type: 'module' }, place);
  });
});

(hasPostgres ? describe : describe.skip)('on PostgreSQL', () => {
  const orms = (): string => join(folder, 'orms');
  beforeAll(installAhead(() => installOrms(orms(), libraries)));

  describe('identical instances on one database', () => {
    describeEqualInstances(orms);
  });

  describe("jobs that are scheduled in the application's transaction", () => {
    describeJobTransactions(orms);
  });

  describe('a cache that follows database writes (followPostgres)', () => {
    describeFollowingPostgres(() => ({ folder, libraries, orms: orms() }));
  });
});

describe('a NestJS 11 application generated by `nest new`', () => {
  let application: string;
  beforeAll(
    installAhead(async () => {
      const nest = ['common', 'core', 'platform-express', 'testing', 'cli'].map((name) => `@nestjs/${name}@11`);
      const testing = ['jest@30', 'ts-jest@29', 'typescript@5', '@types/jest@30', '@types/express@5'];
      await installInto(join(folder, 'nest11'), {}, [
        ...nest,
        ...common,
        ...testing,
        'pg@8',
        '@types/pg@8',
        ...libraries,
      ]);
      // The new application resolves its packages from the parent folder, which saves a second installation.
      await run(
        join(folder, 'nest11'),
        'npx',
        'nest',
        'new',
        'shop',
        '--strict',
        '--skip-git',
        '--skip-install',
        '-p',
        'npm',
      );
      application = join(folder, 'nest11/shop');
      copyFixtures('both', join(application, 'src'));
      copyFixtures('nest11', join(application, 'src'));
      await writeFile(join(application, 'src/counter.ts'), asCommonJs(counterProgram()));
      await writeFile(join(application, 'src/instances.ts'), asCommonJs(instancesProgram));
      await writeFile(join(application, 'src/invoices.service.ts'), exampleIn('docs/leader/jobs.md', 'retries'));
      for (const [file, example] of [
        ['invoices.service', 'job-test'],
        ['trials', 'later-job-test'],
      ] as const)
        await writeFile(
          join(application, `src/${file}.spec.ts`),
          exampleIn('docs/leader/testing.md', example)
            .replace(/.*'vitest';\n/, '')
            .replaceAll(/\bvi\./g, 'jest.')
            .replace(".js';", "';"),
        );
      await run(application, 'npx', 'nest', 'build');
    }),
  );

  it('passes its Jest tests that use the packages, with the flag that the manual gives for their error', async () => {
    const [, error = '?'] = /or it fails with `(.+?)`/.exec(readText(checkout, 'docs/install.md')) ?? [];
    await expect(run(application, 'npm', 'test', '--', 'packages')).rejects.toThrow(error);

    // The generated scripts expect `node_modules` in the application's own folder.
    const jest = exampleIn('docs/install.md', 'jest').trim().replace('node_modules', '../node_modules');
    // Jest's default of 5 s is too short on a busy machine for a test that loads Express and starts applications.
    await run(application, 'sh', '-c', `${jest} --testTimeout=60000`);
  });

  it('builds with nest build, and runs the replicated counter from docs/leader/state.md', async () => {
    await expectCountSurvivesKill(application, [process.execPath, 'dist/counter.js']);
  });

  it('retries a job after failures and after its leader is killed, and keeps all attempts in the request’s trace', async () => {
    await expectJobsToOutliveAKill(application);
  });

  (hasPostgres ? it : it.skip)(
    'runs as three caching instances that share a database, and each instance serves the latest write, even after the leader is killed',
    async () => {
      await expectThreeToShowEachChange(application, 'dist/instances.js');
    },
  );

  it('resolves the packages’ types with moduleResolution node10, which ignores `exports`', async () => {
    const compilerOptions = {
      module: 'commonjs',
      moduleResolution: 'node10',
      target: 'es2023',
      strict: true,
      esModuleInterop: true,
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
      skipLibCheck: true,
      noEmit: true,
    };
    await writeFile(join(application, 'tsconfig.older.json'), JSON.stringify({ compilerOptions, include: ['src'] }));

    await run(application, 'npx', 'tsc', '-p', 'tsconfig.older.json');
  });

  describe('with optional libraries', () => {
    const place = () => ({ parent: join(folder, 'nest11'), libraries });
    describeBridge({ nestCacheManager: '3.1.3', cacheManager: '8.0.1', type: 'commonjs' }, place);
    describeBridge({ nestCacheManager: '3.0.1', cacheManager: '8.0.1', type: 'commonjs' }, place);
  });

  describe('the process that hosts the packages', () => {
    describeHostProcess(() => join(folder, 'nest11'));
  });

  describe('the applications in apps/examples', () => {
    describeExamples(() => ({ parent: folder, libraries }));
  });
});

/** Wraps the startup code in a function, because CommonJS has no top-level `await`. */
function asCommonJs(program: string): string {
  const start = 'const app = await ';
  return `${replaceOnce(program, start, `async function bootstrap() {\n${start}`)}\n}\nvoid bootstrap();\n`;
}

async function expectToShowTheNewPrice({ read, change }: { read: string; change: string }): Promise<void> {
  await untilTrue(async () => /hit/.test((await fetch(read)).headers.get('cache-status') ?? ''));
  const headers = { 'content-type': 'application/json' };
  const changed = await fetch(change, { method: 'PUT', headers, body: JSON.stringify({ price: 12 }) });

  expect(changed.ok).toBe(true);
  expect(await (await fetch(read)).json()).toEqual({ name: 'tux', price: 12 });
}
