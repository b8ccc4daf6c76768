import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres } from '@toystore/harness';
import { untilTrue } from '../counting.js';
import { withApplicationOnPostgres } from '../following-postgres/application-on-postgres.js';
import { packLibraries, readText, replaceOnce } from '../fresh-application.js';
import { applyQuickStart, expectHitAndThenNewRow, toysTable } from '../quick-start.js';
import { exampleIn } from '../readme-programs.js';
import { run } from '../run.js';

// The Nest CLI needs a newer Node.js than the workspace, so run this file with `npm run prove -- nest-new`.
(hasPostgres ? describe : describe.skip)('the project that the newest `nest new` creates', () => {
  let folder: string;
  let libraries: readonly string[];
  let reports = 0;
  // Observe sends telemetry to its vendor even with placeholder keys, unless OBSERVE_ENDPOINT names another collector.
  const collector = createServer((request, response) => {
    reports += 1;
    request.resume().on('end', () => response.end('{}'));
  });

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-nest-new-'));
    libraries = await packLibraries(folder);
    await once(collector.listen(0, '127.0.0.1'), 'listening');
  });
  afterAll(() => {
    collector.close().closeAllConnections();
    return rm(folder, { recursive: true, force: true });
  });

  it.each([
    ['defaults', []],
    ['no-observe', ['--no-observe']],
  ])("runs both quick starts, and the manual's test of a job: %s", async (name, flags) => {
    const application = join(folder, name);
    await run(folder, 'npx', '--yes', '@nestjs/cli@latest', 'new', name, '--skip-install', ...flags);
    await run(application, 'npm', 'install', 'pg', '@types/pg', '@nestjs/config', ...libraries);
    await applyQuickStart(application, 'leader');
    await applyQuickStart(application, 'cache');
    const main = replaceOnce(
      readText(application, 'src/main.ts'),
      'await app.listen(process.env.PORT ?? 3000)',
      "app.enableShutdownHooks();\nawait app.listen(process.env.PORT ?? 3000, '127.0.0.1')",
    );
    await writeFile(join(application, 'src/main.ts'), main);
    await writeFile(join(application, 'src/invoices.service.ts'), exampleIn('docs/leader/jobs.md', 'retries'));
    await writeFile(join(application, 'src/invoices.service.spec.ts'), exampleIn('docs/leader/testing.md', 'job-test'));
    await writeFile(join(application, 'src/trials.spec.ts'), exampleIn('docs/leader/testing.md', 'later-job-test'));
    await run(application, 'npm', 'run', 'build');
    await run(application, 'npx', 'vitest', 'run', 'invoices', 'trials');

    await withApplicationOnPostgres(
      application,
      'dist/main.js',
      toysTable(),
      async (started) => {
        await expectHitAndThenNewRow(started);
        if (name === 'defaults') await untilTrue(async () => reports > 0);

        expect(await started.program.printed('Report written')).not.toMatch(/(WARN|ERROR).*(Leader|CoherentCache)/);
      },
      { OBSERVE_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}` },
    );
  });
});
