import 'reflect-metadata';
import { describe, expect, it } from '@jest/globals';
import { createGate } from '@quorumkit/cache/testing';
import { hasPostgres } from '@toystore/harness';

import { type Instance, type TestBed, until } from './test-bed.js';
import { withTestBed } from './test-bed-hooks.js';

const price = 'select price from toys where id = 1';

(hasPostgres ? describe : describe.skip)('a load during which the cache loses track of PostgreSQL', () => {
  let bed: TestBed;
  withTestBed((opened) => (bed = opened));

  /** Makes polls fail, and returns a function that lets them succeed again. */
  async function failPolls(): Promise<() => Promise<void>> {
    const locker = await bed.session();
    await locker.query('begin; lock table quorumkit_cache.changes');
    await until(() => bed.logged(/Cannot follow/).length > 0);
    return async () => {
      await locker.query('rollback');
      await until(() => bed.logged(/Following PostgreSQL .* again/).length > 0);
    };
  }

  /** Starts a request whose handler calls `read`, and waits. `finish` lets it call `readMore` and respond. */
  async function startLoad(read: (instance: Instance) => Promise<unknown>, readMore?: () => Promise<unknown>) {
    const [hasRead, mayEnd] = [createGate(), createGate()];
    const slow = async () => {
      const value = await read(instance);
      await (hasRead.open(), mayEnd.passed);
      return (await readMore?.()) ?? value;
    };
    const instance: Instance = await bed.start({ routes: { slow } });
    await instance.warm('price');
    const reply = instance.get('slow');
    await hasRead.passed;
    return { ...instance, finish: () => (mayEnd.open(), reply) };
  }

  async function expectNoReport({ get, warm, metrics }: Instance): Promise<void> {
    expect(bed.logged(/is not cached/)).toEqual([]);
    expect(await metrics.metrics()).not.toMatch(/^cache_uncacheable_loads_total/m);
    expect([(await get('slow')).isHit, await warm('slow')]).toEqual([false, 10]);
  }

  it('is not stored or reported if it ends while polls fail', async () => {
    const load = await startLoad(() => bed.read(price));
    const recover = await failPolls();

    const { cacheStatus } = await load.finish();
    await recover();

    expect(cacheStatus).toContain('detail=uncacheable');
    await expectNoReport(load);
  });

  it('is not stored or reported if an inner load ends while polls fail', async () => {
    const [mayEndInner, hasRead] = [createGate(), createGate()];
    let inner: Promise<unknown> | undefined;
    const read = () => bed.read(price).finally(() => (hasRead.open(), mayEndInner.passed));
    const load = await startLoad(
      ({ cache }) => ((inner = cache.wrap('toys/1', read)), hasRead.passed),
      async () => inner,
    );
    const recover = await failPolls();

    await (mayEndInner.open(), inner);
    await recover();
    await load.finish();

    await expectNoReport(load);
  });

  it('is not stored or reported if it has opened a connection while polls failed', async () => {
    const [pool, mayRead] = [bed.newPool(), createGate()];
    let row: Promise<unknown> | undefined;
    const load = await startLoad(
      async () => void (row = mayRead.passed.then(() => bed.read(price, pool))),
      async () => row,
    );
    const recover = await failPolls();

    await (mayRead.open(), row);
    await recover();
    await load.finish();

    await expectNoReport(load);
  });

  it('is not stored or reported if the server has restarted', async () => {
    const load = await startLoad(() => bed.read(price));

    await bed.server.restart();
    await load.warm('price');
    await load.finish();

    await expectNoReport(load);
  });

  it('is still reported if it reads from another database', async () => {
    const elsewhere = bed.newPool({ connectionString: bed.server.url });
    const load = await startLoad(() => bed.read('select count(*) from pg_class', elsewhere));
    await failPolls();

    await load.finish();

    expect(bed.logged(/is not cached/)).toEqual([expect.stringMatching(/reads from .*, but the cache follows/)]);
  });
});
