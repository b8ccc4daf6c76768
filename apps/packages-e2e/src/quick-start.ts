import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';
import { type RunningProgram, startPostgres } from '@toystore/harness';
import { withApplicationOnPostgres, type ApplicationOnPostgres } from './following-postgres/application-on-postgres.js';
import { compile, copyFixtures, readText, replaceOnce } from './fresh-application.js';
import { exampleIn } from './readme-programs.js';
import { run, startProgram } from './run.js';

/** The steps of a quick start: a file to save, and the list of the root module that receives its class. */
const quickStarts = {
  leader: { page: 'docs/leader/README.md', file: 'quick-start-service', list: 'providers', name: 'ReportsService' },
  cache: {
    page: 'docs/cache/postgres.md',
    file: 'quick-start-controller',
    list: 'controllers',
    name: 'ToysController',
  },
};

/** Follows a quick start in a generated project. It omits the imports that the root module already has. */
export async function applyQuickStart(application: string, which: keyof typeof quickStarts): Promise<void> {
  const { page, file, list, name } = quickStarts[which];
  const code = exampleIn(page, file);
  // The first line of the example is a comment with its path.
  await writeFile(join(application, code.slice('// '.length, code.indexOf('\n'))), code);
  const before = readText(application, 'src/app.module.ts');
  const imports = exampleIn(page, 'quick-start-imports').replaceAll(/.+\n/g, (line) =>
    before.includes(line) ? '' : line,
  );
  const withModules = replaceOnce(before, 'imports: [', `imports: [\n${exampleIn(page, 'quick-start-modules')}`);
  const after = imports + replaceOnce(withModules, `${list}: [`, `${list}: [${name}, `);
  await writeFile(join(application, 'src/app.module.ts'), after);
}

/** Writes the files of a quick start, and stand-ins for the generated files that it relies on. */
export function writeQuickStart(application: string, which: keyof typeof quickStarts = 'leader'): Promise<void> {
  copyFixtures('generated', join(application, 'src'));
  return applyQuickStart(application, which);
}

/** Builds the quick start of the cache's PostgreSQL guide in an empty folder, and follows its steps. */
export async function expectCacheQuickStartToHit(application: string): Promise<void> {
  await writeQuickStart(application, 'cache');
  await writeFile(join(application, 'package.json'), '{ "type": "module" }');
  await compile(application, { isolatedModules: true });

  await withApplicationOnPostgres(application, 'dist/main.js', toysTable(), expectHitAndThenNewRow);
}

export async function expectSqlFileToInstallTriggers(application: string): Promise<void> {
  await run(application, 'sh', '-ec', exampleIn('docs/cache/postgres.md', 'install-sql-file'));
  const server = await startPostgres();
  const client = new pg.Client(server.url);
  try {
    await client.connect();
    await client.query(toysTable());
    await client.query(`BEGIN; ${readText(application, 'cache.sql')}; COMMIT`);

    const { rows } = await client.query('SELECT DISTINCT tgrelid::regclass::text AS name FROM pg_trigger');
    expect(rows).toContainEqual({ name: 'toys' });
  } finally {
    await client.end();
    await server.dispose();
  }
}

export function toysTable(): string {
  return exampleIn('docs/cache/postgres.md', 'quick-start-table');
}

export async function expectHitAndThenNewRow({ get, warm, sql }: ApplicationOnPostgres): Promise<void> {
  await warm('/toys');
  await sql('UPDATE toys SET price = 12');

  expect(await get('/toys')).toEqual({ body: [{ name: 'tux', price: 12 }], isHit: false });
}

/** Runs two instances with only the database URL in `.env`, and kills the first. */
export async function expectQuickStartToFailOver(application: string): Promise<void> {
  const server = await startPostgres();
  const programs: RunningProgram[] = [];
  const start = async (): Promise<RunningProgram> => {
    const settings = { PORT: `${await freePort()}` };
    const program = startProgram(application, process.execPath, ['dist/main.js'], settings);
    programs.push(program);
    await program.printed('successfully started');
    return program;
  };
  try {
    await writeFile(join(application, '.env'), `DATABASE_URL=${server.url}\n`);
    const leader = await start();
    await leader.printed('Report written');
    const follower = await start();

    await leader.end('SIGKILL');

    expect(await follower.printed('Report written')).not.toContain('LEADER_SECRET');
  } finally {
    await Promise.all(programs.map((program) => program.end('SIGKILL')));
    await server.dispose();
  }
}
