import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { type RunningProgram, startPostgres } from '@toystore/harness';
import { compile, copyFixtures } from './fresh-application.js';
import { generatePrismaClient } from './orm-packages.js';
import { exampleIn } from './readme-programs.js';
import { startProgram } from './run.js';

/** Generates a module for the `job-transactions` fixture, with the manual's example and its adapter for each ORM. */
function adaptersOfTheManual(): string {
  const parameters: Record<string, string> = {
    Prisma: 'tx: Prisma.TransactionClient',
    Drizzle: 'tx: Parameters<Parameters<typeof db.transaction>[0]>[0]',
    MikroORM: 'em: EntityManager',
  };
  const examples = exampleIn('docs/leader/managing-jobs.md', 'transaction-adapters').matchAll(
    /^\/\/ (\w+).*\n([^]*?;)$/gm,
  );
  const functions = [...examples].map(
    ([, orm = '', code]) => `${orm}(${parameters[orm]}) { ${code} return transaction; },`,
  );
  return `
    import type { EntityManager } from '@mikro-orm/postgresql';
    import type { JobTransaction, LeaderJobs } from '@quorumkit/leader';
    import { sql } from 'drizzle-orm';
    import { dataSource, type db, Tenant } from './clients.js';
    import type { Prisma } from './prisma/client.js';
    export async function ofTheManual(jobs: LeaderJobs, input: Tenant, at: Date) {
      ${exampleIn('docs/leader/managing-jobs.md', 'transaction')}
    }
    export const adapters = { ${functions.join('\n')} };`;
}

export function describeJobTransactions(orms: () => string): void {
  it('runs the committed jobs of each ORM once, although their process is killed right after the commit', async () => {
    const application = join(orms(), 'job-transactions');
    copyFixtures('transactions', join(application, 'src'));
    await rm(join(application, 'src/transactions.ts'));
    copyFixtures('job-transactions', join(application, 'src'));
    await writeFile(join(application, 'src/adapters.ts'), adaptersOfTheManual());
    await generatePrismaClient(application);
    await compile(application, { skipLibCheck: true });
    const server = await startPostgres();
    const programs: RunningProgram[] = [];
    const start = (ROLE: string): RunningProgram => {
      const program = startProgram(application, process.execPath, ['dist/main.js'], {
        DATABASE_URL: server.url,
        ROLE,
      });
      programs.push(program);
      return program;
    };
    try {
      const worker = start('worker');
      await worker.printed('READY');

      await expect(start('writer').printed('READY')).rejects.toThrow(/It printed:\n$/);

      const names = ['TypeORM', 'Prisma', 'Drizzle', 'MikroORM', 'pg'];
      const runs = ['RAN acme {"tenant":"acme"}', ...names.map((name) => `RAN ${name} "? $1 '"`)];
      const outputs = await Promise.all(runs.map((run) => worker.printed(run)));
      expect(
        outputs
          .sort()
          .at(-1)
          ?.match(/^RAN .*/gm)
          ?.sort(),
      ).toEqual(runs.sort());
    } finally {
      await Promise.all(programs.map((program) => program.end('SIGKILL')));
      await server.dispose();
    }
  });
}
