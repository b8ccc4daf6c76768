import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { startPostgres } from '@quorumkit/leader/internal/testing';
import { freePort } from '@quorumkit/leader/testing';
import { withApplicationOnPostgres } from './following-postgres/application-on-postgres.js';
import { compile, copyFixtures } from './fresh-application.js';
import { exampleIn } from './readme-programs.js';
import { RunningProgram } from './run.js';

/** Writes the files of the leader package's quick start, and the generated files that it relies on. */
export function writeQuickStart(application: string): Promise<void> {
  return writeExamples(application, 'docs/leader/README.md', ['quick-start-service', 'quick-start-postgres']);
}

/** Builds the quick start of the cache's PostgreSQL guide in an empty folder, and follows its steps. */
export async function expectCacheQuickStartToHit(application: string): Promise<void> {
  const page = 'docs/cache/postgres.md';
  await writeExamples(application, page, ['quick-start-controller', 'quick-start-module']);
  await writeFile(join(application, 'package.json'), '{ "type": "module" }');
  await compile(application, { isolatedModules: true });
  const table = exampleIn(page, 'quick-start-table');

  await withApplicationOnPostgres(application, 'dist/main.js', table, async ({ get, warm, sql }) => {
    await warm('/toys');
    await sql('UPDATE toys SET price = 12');

    expect(await get('/toys')).toEqual({ body: [{ name: 'tux', price: 12 }], isHit: false });
  });
}

async function writeExamples(application: string, page: string, names: readonly string[]): Promise<void> {
  copyFixtures('generated', join(application, 'src'));
  for (const name of names) {
    const code = exampleIn(page, name);
    // The first line of each of these examples is a comment with its path.
    await writeFile(join(application, code.slice('// '.length, code.indexOf('\n'))), code);
  }
}

/** Runs two instances with only the database URL in `.env`, and kills the first. */
export async function expectQuickStartToFailOver(application: string): Promise<void> {
  const server = await startPostgres();
  const programs: RunningProgram[] = [];
  const start = async (): Promise<RunningProgram> => {
    const settings = { PORT: `${await freePort()}` };
    const program = new RunningProgram(application, process.execPath, ['dist/main.js'], settings);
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
