import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { type JobRun, LeaderCron, LeaderJobs } from '@quorumkit/leader';
import { Test } from '@nestjs/testing';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import { Pool } from 'pg';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

let supplierPrice = async (_name: string) => 0;

// example: fence-in-sql
@Injectable()
class Prices {
  private readonly pool = new Pool({ connectionString: process.env.DATABASE_URL });

  constructor() {
    this.pool.on('error', (error) => console.error(error.message));
  }

  onApplicationShutdown() {
    return this.pool.end();
  }

  @LeaderCron('0 6 * * *', { name: 'reprice' })
  async reprice({ fence }: JobRun) {
    const { rowCount } = await this.pool.query('UPDATE toys SET price = $1, term = $2 WHERE name = $3 AND term <= $2', [
      await supplierPrice('tux'),
      fence.term,
      'tux',
    ]);
    if (rowCount === 0) throw new Error('A newer leader has priced tux, or that toy does not exist.');
  }
}
// end

(hasPostgres ? describe : describe.skip)("the manual's fenced update", () => {
  let server: TestServer;
  let pool: Pool;
  const row = async () => (await pool.query('SELECT price, term::int FROM toys')).rows[0];
  beforeAll(async () => {
    server = await startPostgres();
    process.env.DATABASE_URL = server.url;
    pool = new Pool({ connectionString: server.url });
    await pool.query("CREATE TABLE toys AS SELECT 'tux' AS name, 10 AS price");
    await pool.query('ALTER TABLE toys ADD term bigint NOT NULL DEFAULT 0');
  });
  afterAll(async () => {
    await pool.end();
    await server.dispose();
  });

  it('lets a leader write repeatedly, and fails its run once a newer leader has written the row', async () => {
    const module = await Test.createTestingModule({
      imports: [LeaderTestingModule.forGroups()],
      providers: [Prices],
    }).compile();
    await module.init();
    const reprice = async (price: () => Promise<number>) => {
      supplierPrice = price;
      const run = await module.get(LeaderJobs).run('reprice');
      return [(await LeaderTestingModule.outcomeOf(module, 'reprice', run)).outcome, await row()];
    };
    const overtaken = async () => {
      supplierPrice = async () => 13;
      await module.get(Prices).reprice({ fence: { group: 'main', term: 2 } } as JobRun);
      return 14;
    };

    const seen = [await reprice(async () => 11), await reprice(async () => 12), await reprice(overtaken)];
    await module.close();

    expect(seen).toEqual([
      ['done', { price: 11, term: 1 }],
      ['done', { price: 12, term: 1 }],
      ['failed', { price: 13, term: 2 }],
    ]);
  });
});
