import 'reflect-metadata';
import { describe, expect, it } from '@jest/globals';
import { hasPooler, hasPostgres, startPooler, type TestServer } from '@toystore/harness';

import { startHoldingProxy } from './holding-proxy.js';
import { until, type TestBed } from './test-bed.js';
import { withTestBed } from './test-bed-hooks.js';

(hasPostgres && hasPooler('pgbouncer') ? describe : describe.skip)(
  'a cache that follows PostgreSQL through PgBouncer',
  () => {
    let bed: TestBed;
    withTestBed((opened) => (bed = opened));

    async function crashAndRecover(): Promise<void> {
      const victim = await bed.session();
      process.kill(Number(await bed.read('select pg_backend_pid()', victim)), 'SIGKILL');
      await until(async () => (await bed.read('select count(*) from carts').catch(String)) === '0');
    }

    it('drops its entries after a crash recovery between two polls, and then serves hits again', async () => {
      await bed.sql('create unlogged table carts as select 1 as id');
      const databases = ['[databases]', `* = host=127.0.0.1 port=${new URL(bed.url).port} user=app`];
      const pooler = await startPooler('pgbouncer', bed.server as TestServer, ['pool_mode=transaction', ...databases]);
      bed.onClose(() => pooler.dispose());
      const { url, holdResponseTo } = await startHoldingProxy(bed, pooler.url);
      const pool = bed.newPool({ connectionString: url });
      const { get, warm } = await bed.start({
        url,
        routes: { carts: () => bed.read('select count(*) from carts', pool) },
      });
      // The checkpoint shortens the recovery, so that the held poll does not time out.
      await bed.sql('checkpoint', 'test');
      expect(await warm('carts')).toBe('1');

      const release = await holdResponseTo('quorumkit_cache.poll');
      await crashAndRecover();
      // Transaction IDs that go backwards would reveal the crash too.
      for (let count = 0; count < 10; count++) await bed.sql('select pg_current_xact_id()');
      release();

      expect([(await get('carts')).value, await warm('carts')]).toEqual(['0', '0']);
    });
  },
);
