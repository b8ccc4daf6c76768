import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { compile, copyFixtures, installInto, packLibraries } from '../fresh-application.js';
import { exampleIn } from '../readme-programs.js';
import { run } from '../run.js';

const packages = [
  ...['common', 'core', 'platform-express'].map((name) => `@nestjs/${name}@12`),
  ...['reflect-metadata@0.2', 'rxjs@7', '@types/node@26'],
  ...['@sentry/nestjs@11', 'nestjs-cls@7', 'nestjs-pino@5', 'pino@10', 'pino-http@11', '@nestjs/observe@0.3'],
  // MikroORM requires one version for all its packages.
  ...['core', 'decorators', 'postgresql'].map((name) => `@mikro-orm/${name}@7.2.16`),
];

const examples = {
  cls: exampleIn('docs/leader/context.md', 'cls'),
  sentry: exampleIn('docs/leader/context.md', 'sentry'),
  'sentry-cron': exampleIn('docs/leader/context.md', 'sentry-cron'),
  'mikro-orm': exampleIn('docs/leader/context.md', 'mikro-orm'),
  pino: exampleIn('docs/leader/context.md', 'pino'),
  observe: exampleIn('docs/leader/context.md', 'observe'),
};

describe("the manual's recipes for a context around jobs", () => {
  let folder: string;
  let application: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-job-contexts-'));
    application = join(folder, 'application');
    const libraries = await packLibraries(folder);
    await installInto(application, { type: 'module' }, ['--ignore-scripts', ...packages, ...libraries]);
    copyFixtures('contexts', join(application, 'src'));
    await mkdir(join(application, 'src/manual'));
    for (const [name, code] of Object.entries(examples))
      await writeFile(join(application, `src/manual/${name}.ts`), code);
    await compile(application, { skipLibCheck: true });
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  async function runFixture(name: string, ...args: readonly string[]): Promise<{ log: string; seen: unknown }> {
    const output = await run(application, process.execPath, `dist/${name}.js`, ...args);
    const [, log = '', seen = 'null'] = /^(.*)^SEEN ([^\n]*)/ms.exec(output) ?? [];
    return { log, seen: JSON.parse(seen) };
  }

  it('give each attempt its own store and proxy providers of nestjs-cls, with the tenant of its schedule', async () => {
    const { seen } = await runFixture('cls');

    expect(seen).toEqual({
      outcomes: ['done', 'done', 'done'],
      stores: [{ job: 'digest', tenant: 'acme' }, { job: 'report' }, { job: 'report' }],
      accounts: ['acme'],
      decorated: ['done', 'done'],
    });
  });

  it('send Sentry each failure once with its user, no AbortError, and check-ins only for named jobs', async () => {
    const { seen } = await runFixture('sentry');

    const failed = expect.stringMatching(/^failed/);
    const timeout = expect.stringContaining('timed out');
    expect(seen).toEqual({
      outcomes: {
        nightly: 'done',
        unnamed: failed,
        hung: failed,
        slow: failed,
        cancelled: expect.stringMatching(/^interrupted/),
        invoices: 'done',
        above: 'done',
        implicit: 'done',
      },
      errors: [
        { error: timeout, job: 'hung' },
        { error: 'of nightly', job: 'nightly', user: 'ada' },
        { error: timeout, job: 'slow' },
        { error: 'of a request' },
        { error: 'of unnamed', job: 'unnamed', user: 'bob' },
      ],
      checkIns: [
        ...['above in_progress 0 0 29 2 *', 'above ok', 'implicit in_progress', 'implicit ok'],
        ...['invoices in_progress 0 2 * * *', 'invoices ok'],
        ...['nightly error', 'nightly in_progress 0 3 * * *', 'nightly in_progress 0 3 * * *', 'nightly ok'],
      ],
    });
  });

  (hasPostgres ? it : it.skip)(
    "keep a failed attempt's entities out of the flush of its retry in MikroORM",
    async () => {
      const server = await startPostgres();

      const { seen } = await runFixture('mikro-orm', server.url).finally(() => server.dispose());

      expect(seen).toEqual({
        withoutRecipe: expect.stringContaining('global EntityManager'),
        outcome: 'done',
        stored: ['attempt 2'],
        decorated: ['done', 'done'],
      });
    },
  );

  it("add the job to the lines of nestjs-pino, including that of its failure, and never the group's secret", async () => {
    const { seen } = await runFixture('pino');

    expect(seen).toEqual({
      outcome: 'done',
      ofJobs: [
        { msg: 'started', job: 'report', attempt: 1 },
        { msg: expect.stringContaining('The supplier is down.'), job: 'report', attempt: 1, user: 'ada' },
        { msg: 'started', job: 'report', attempt: 2 },
      ],
      secrets: ['absent'],
    });
  });

  it("let a job create Observe's spans and log a trace id for each attempt, although Observe receives no report", async () => {
    const { log, seen } = await runFixture('observe');

    expect(seen).toEqual({
      withoutRecipe: expect.stringContaining('createSpan'),
      outcomes: ['done', 'done'],
      reported: ['request-span'],
    });
    expect(new Set(log.match(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g)).size).toBe(2);
  });
});
