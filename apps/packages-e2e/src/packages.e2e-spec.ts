import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { hasPostgres } from '@quorumkit/leader/internal/testing';
import { aloneInItsGroup, expectThreeToCountTogether, expectToCountOnAfterAKill, untilTrue } from './counting.js';
import { describeEqualInstances, expectThreeToShowEachChange } from './equal-instances/describe-equal-instances.js';
import { instancesProgram } from './equal-instances/manual-programs.js';
import { describeExamples } from './examples/describe-examples.js';
import { describeFollowingPostgres } from './following-postgres/describe-following-postgres.js';
import {
  compile,
  copyFixtures,
  installInto,
  installWithYarn,
  packLibraries,
  readText,
  replaceOnce,
} from './fresh-application.js';
import { installOrms } from './orm-packages.js';
import { programsIn } from './readme-programs.js';
import { expectJobsToOutliveAKill } from './recorded-jobs.js';
import { run, RunningProgram } from './run.js';

const common = [
  ...['reflect-metadata@0.2', 'rxjs@7', 'cache-manager@7', 'keyv@5', '@types/node@20'],
  ...['@nestjs/throttler@6', '@opentelemetry/sdk-trace-node@2'],
];
const forgeryProtection = [
  ...['csrf-csrf@4', 'cookie-parser@1', '@types/cookie-parser@1'],
  ...['@fastify/csrf-protection@8', '@fastify/cookie@11'],
];

let folder: string;
let libraries: readonly string[];
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-packages-'));
  libraries = await packLibraries(folder);
});
afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

it('publint reports no problems in the packages', async () => {
  for (const library of libraries)
    await run(folder, 'npx', '--yes', '--prefer-offline', 'publint@0.3', library, '--strict');
});

describe('a NestJS 12 application of ES modules', () => {
  let application: string;
  let programs: string;
  beforeAll(async () => {
    const allowed = { allowScripts: { bun: true, deno: true } };
    await installInto(join(folder, 'programs'), allowed, ['@yarnpkg/cli-dist@4', 'bun@1.3', 'deno@2.8']);
    programs = join(folder, 'programs/node_modules/.bin');
    application = join(folder, 'nest12');
    const nest = ['common', 'core', 'platform-fastify', 'platform-express'].map((name) => `@nestjs/${name}@12`);
    await installInto(application, { type: 'module' }, [
      ...[...nest, ...common, '@types/express@5', 'pg@8', '@types/pg@8'],
      ...[...forgeryProtection, ...libraries],
    ]);
    copyFixtures('both', join(application, 'src'));
    copyFixtures('nest12', join(application, 'src'));
    await writeFile(join(application, 'src/job.ts'), onLoopback(programsIn('libs/leader/README.md')[0]));
    await writeFile(join(application, 'src/counter.ts'), onLoopback(counterProgram()));
    await writeFile(join(application, 'src/instances.ts'), instancesProgram);
    await writeFile(join(application, 'src/nightly.ts'), programsIn('docs/jobs.md')[0] ?? '');
    const [module = '', service = ''] = programsIn('docs/migrating-from-nestjs-schedule.md');
    await writeFile(join(application, 'src/migrated.module.ts'), module);
    await writeFile(join(application, 'src/reports.service.ts'), service);
    await writeFile(join(application, 'src/digests.ts'), programsIn('docs/job-schedules.md')[0] ?? '');
    for (const [index, program] of ['docs/cache-usage.md', 'docs/cache-coherence.md'].flatMap(programsIn).entries())
      await writeFile(join(application, `src/cache-${index + 1}.ts`), program);
    // As in a project of `nest new`, where a type in a decorated signature needs `import type`.
    await compile(application, { isolatedModules: true });
  });

  it("runs the leader package's first example, which leads", async () => {
    const { url, settings } = await aloneInItsGroup();
    const running = new RunningProgram(application, process.execPath, ['dist/job.js'], settings);
    try {
      await untilTrue(async () => /"role":"leader"/.test(await (await fetch(`${url}/leader/status`)).text()));
    } finally {
      await running.end('SIGTERM');
    }
  });

  it("runs the leader manual's counter, which keeps its count after a kill", async () => {
    await expectToCountOnAfterAKill(application, [process.execPath, 'dist/counter.js']);
  });

  it("runs the leader manual's counter with Yarn's Plug'n'Play, without node_modules", async () => {
    const plugAndPlay = join(folder, 'plug-and-play');
    await installWithYarn(plugAndPlay, join(programs, 'yarn'), application);
    const loaded = ['--require', './.pnp.cjs', '--experimental-loader', './.pnp.loader.mjs'];

    await expectToCountOnAfterAKill(plugAndPlay, [process.execPath, ...loaded, 'dist/counter.js']);
  });

  it('retries a job that fails twice, and one whose leader is killed, within the trace of the request that started it', async () => {
    await expectJobsToOutliveAKill(application);
  });

  it('runs the first example of the jobs manual, whose job runs on request', async () => {
    const { url, settings } = await aloneInItsGroup();
    const running = new RunningProgram(application, process.execPath, ['dist/nightly.js'], settings);
    try {
      await untilTrue(async () => (await fetch(`${url}/jobs/run?name=nightly`, { method: 'POST' })).ok);
      await running.printed('the report is written');
    } finally {
      await running.end('SIGTERM');
    }
  });

  it('runs the counter as a group of three on Bun', async () => {
    await expectThreeToCountTogether(application, [join(programs, 'bun'), 'dist/counter.js']);
  });

  it('runs the counter as a group of three on Deno', async () => {
    const program = readText(application, 'dist/counter.js');
    // Deno cannot listen for all the signals that NestJS subscribes to by default.
    const signals = replaceOnce(program, 'enableShutdownHooks()', "enableShutdownHooks(['SIGINT', 'SIGTERM'])");
    await writeFile(join(application, 'dist/deno.js'), signals);

    await expectThreeToCountTogether(application, [join(programs, 'deno'), 'run', '--allow-all', 'dist/deno.js']);
  });

  it("runs the cache package's first example: an application that owns its data", async () => {
    const port = await freePort();
    const running = new RunningProgram(application, process.execPath, ['dist/cache-1.js'], { PORT: `${port}` });
    try {
      await expectToShowTheNewPrice({
        read: `http://127.0.0.1:${port}/toys/tux`,
        change: `http://127.0.0.1:${port}/toys/tux`,
      });
    } finally {
      await running.end('SIGTERM');
    }
  });

  it("runs the cache package's second example: an owner, and a process that caches", async () => {
    const [PORT, INTERNAL_PORT, OWNER_PORT] = [`${await freePort()}`, `${await freePort()}`, `${await freePort()}`];
    const settings = { PORT, INTERNAL_PORT, OWNER_PORT };
    const running = [2, 3].map(
      (number) => new RunningProgram(application, process.execPath, [`dist/cache-${number}.js`], settings),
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

  it('serves no stale product after a sale, on Fastify and on Express', async () => {
    const seen = await run(application, process.execPath, 'dist/sale.js');

    const expected = JSON.stringify({ cached: 10, readsWhenCached: 0, after: 9 });
    expect(seen.trim().split('\n')).toEqual([expected, expected]);
  });

  it('elects one leader behind a rate limit and CSRF protection, which still apply to other clients', async () => {
    const seen = await run(application, process.execPath, 'dist/limited.js');

    expect(JSON.parse(seen)).toEqual({ leaders: 1, stranger: 429 });
  });

  it.each(
    ['libs/raft/README.md', 'docs/raft.md', 'docs/raft-guide.md'].flatMap((page) =>
      programsIn(page).map((program, index) => [index + 1, page, program] as const),
    ),
  )('runs example %i of %s', async (_, __, program) => {
    await writeFile(join(application, 'example.js'), program);

    expect(await run(application, process.execPath, 'example.js')).toMatch(/^\w.*\n/);
  });
});

(hasPostgres ? describe : describe.skip)('on PostgreSQL', () => {
  const orms = (): string => join(folder, 'orms');
  beforeAll(() => installOrms(orms(), libraries));

  describe('identical instances on one database', () => {
    describeEqualInstances(orms);
  });

  describe('a cache that follows the database', () => {
    describeFollowingPostgres(() => ({ folder, libraries, orms: orms() }));
  });
});

describe('a NestJS 11 application generated by `nest new`', () => {
  let application: string;
  beforeAll(async () => {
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
    // The application finds the packages in the folder above: one installation instead of two.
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
    await writeFile(join(application, 'src/counter.ts'), asCommonJs(onLoopback(counterProgram())));
    await writeFile(join(application, 'src/instances.ts'), asCommonJs(instancesProgram));
    await run(application, 'npx', 'nest', 'build');
  });

  it('passes its Jest tests that use the packages', async () => {
    await run(application, 'npx', 'jest');
  });

  it("is built, and runs the leader manual's counter", async () => {
    await expectToCountOnAfterAKill(application, [process.execPath, 'dist/counter.js']);
  });

  it('retries a job that fails twice, and one whose leader is killed, within the trace of the request that started it', async () => {
    await expectJobsToOutliveAKill(application);
  });

  (hasPostgres ? it : it.skip)('runs three instances on one database, and kills their leader', async () => {
    await expectThreeToShowEachChange(application, 'dist/instances.js');
  });

  it('finds the types with the older settings of `nest new`, which ignore `exports`', async () => {
    const compilerOptions = {
      ...{ module: 'commonjs', moduleResolution: 'node10', target: 'es2023', strict: true, esModuleInterop: true },
      ...{ experimentalDecorators: true, emitDecoratorMetadata: true, skipLibCheck: true, noEmit: true },
    };
    await writeFile(join(application, 'tsconfig.older.json'), JSON.stringify({ compilerOptions, include: ['src'] }));

    await run(application, 'npx', 'tsc', '-p', 'tsconfig.older.json');
  });

  describe('the applications in apps/examples', () => {
    describeExamples(() => ({ nest11: join(folder, 'nest11'), libraries }));
  });
});

function counterProgram(): string | undefined {
  return programsIn('docs/leader-state.md').find((program) => program.includes('class Counter '));
}

function onLoopback(program = ''): string {
  return replaceOnce(program, ' ?? 3000)', " ?? 3000, '127.0.0.1')");
}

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
