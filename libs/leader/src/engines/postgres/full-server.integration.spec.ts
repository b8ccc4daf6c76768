import { describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { Reminders, startApplication } from '../../../test/http/server-application.js';
import { postgres } from './postgres.js';

(hasPostgres ? describe : describe.skip)('an application whose PostgreSQL has no free connection', () => {
  it('starts, and names that cause when a job request fails', async () => {
    const server = await startPostgres();
    afterTest(() => server.dispose());
    const admin = new Client(server.url);
    await admin.connect();
    await admin.query('CREATE ROLE app LOGIN CONNECTION LIMIT 0').finally(() => admin.end());
    const engine = postgres(server.url.replace('//test@', '//app@'), { callMs: 30_000 });

    const { jobs } = await startApplication(
      { name: 'main', engine, limits: { deadlineMs: 200 } },
      { providers: [Reminders] },
    );

    await expect(jobs.pause('remind')).rejects.toThrow('too many connections for role "app"');
  }, 60_000);
});
