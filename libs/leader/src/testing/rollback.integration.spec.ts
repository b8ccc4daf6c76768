import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Test, type TestingModule } from '@nestjs/testing';
import { Client } from 'pg';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { afterTest } from '../../test/after-test.js';
import { postgres } from '../engines/postgres/index.js';
import { LeaderJob, LeaderJobs, LeaderModule } from '../index.js';
import { LeaderTestingModule } from './index.js';

jest.setTimeout(60_000);

(hasPostgres ? describe : describe.skip)('a test with a real group on PostgreSQL', () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await startPostgres();
    process.env.DATABASE_URL = server.url;
  });
  afterAll(() => server.dispose());

  // The second pass shows that a test starts with an empty group.
  describe.each([1, 2])('as in the manual, pass %i,', () => {
    // example: rollback-test
    class Bookings {
      @LeaderJob('confirm')
      confirm() {}
    }

    let schema: string;
    let module: TestingModule;
    let client: Client;

    beforeEach(async () => {
      schema = `test_${randomUUID().slice(0, 8)}`;
      const engine = postgres(process.env.DATABASE_URL, { schema });
      module = await Test.createTestingModule({
        imports: [LeaderModule.forRoot({ engine, serveFrom: 'bootstrap' })],
        providers: [Bookings],
      }).compile();
      await module.init();
      client = new Client(process.env.DATABASE_URL);
      await client.connect();
    });

    afterEach(async () => {
      await client.query('ROLLBACK'); // in case a test has failed in a transaction
      await module.close();
      await client.query(`DROP SCHEMA ${schema} CASCADE`);
      await client.end();
    });

    it('confirms only the booking that commits', async () => {
      const jobs = module.get(LeaderJobs);

      await client.query('BEGIN');
      await jobs.schedule('confirm', { id: 'rolled-back', at: new Date(), transaction: client });
      await client.query('ROLLBACK');
      await client.query('BEGIN');
      await jobs.schedule('confirm', { id: 'committed', at: new Date(), transaction: client });
      await client.query('COMMIT');
      await LeaderTestingModule.outcomeOf(module, 'confirm', { id: 'committed' });

      expect(await jobs.history('confirm')).toMatchObject([{ id: 'committed', outcome: 'done' }]);
    });
    // end
  });

  it('runs the jobs of a root module that listens, in the schema that each test chooses', async () => {
    class Bookings {
      @LeaderJob('confirm')
      confirm() {}
    }
    let schema = '';
    const imports = [LeaderModule.forRootAsync({ useFactory: () => ({ engine: postgres(server.url, { schema }) }) })];
    const transaction = new Client(server.url);
    await transaction.connect();
    afterTest(() => transaction.end());

    for (schema of ['first', 'second']) {
      const module = await Test.createTestingModule({ imports, providers: [Bookings] }).compile();
      const app = module.createNestApplication();
      afterTest(() => app.close());
      await app.listen(0, '127.0.0.1');
      await app.get(LeaderJobs).schedule('confirm', { id: schema, at: new Date(), transaction });
      await LeaderTestingModule.outcomeOf(app, 'confirm', { id: schema });

      expect(await app.get(LeaderJobs).history('confirm')).toMatchObject([{ id: schema, outcome: 'done' }]);
    }
  });
});
