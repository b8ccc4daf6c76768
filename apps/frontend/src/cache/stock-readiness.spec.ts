import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { CoherentCache } from '@quorumkit/cache';
import { Readiness } from '@toystore/service';
import { CatalogReader } from '../catalog/catalog-reader.js';
import { StockReadiness } from './stock-readiness.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Returns the readiness after each of these seconds. */
async function readinessAfter(...seconds: ('lease' | 'reads' | 'nothing')[]) {
  let works = 'nothing';
  const readiness = new Readiness();
  const catalog = new CatalogReader({
    getProduct: async () => ({ kind: works === 'nothing' ? 'unavailable' : 'absent' }),
  } as never);
  const check = new StockReadiness(
    { stats: () => ({ leaseInForce: works === 'lease' }) } as CoherentCache,
    catalog,
    readiness,
  );
  check.onModuleInit();
  check.start();
  const results = [];
  for (works of seconds) {
    jest.advanceTimersByTime(1000);
    await check.probe();
    results.push((await readiness.report()).ready);
  }
  return results;
}

describe('StockReadiness', () => {
  it('is ready without a lease for as long as reads succeed', async () => {
    expect(await readinessAfter('lease', 'reads', 'nothing', 'reads')).toEqual([true, true, false, true]);
  });

  it('is ready immediately when a lease follows failed reads, until a read fails again', async () => {
    expect(await readinessAfter('nothing', 'lease', 'reads', 'nothing')).toEqual([false, true, true, false]);
  });

  it('waits briefly for the first lease, and then starts without it', async () => {
    expect(await readinessAfter('nothing', 'reads', 'reads', 'reads')).toEqual([false, false, false, true]);
  });
});
