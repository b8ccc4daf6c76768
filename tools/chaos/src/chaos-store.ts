import { mkdir } from 'node:fs/promises';
import { toys, writeToyList } from '@toystore/harness';
import { type LocalStore, startStore } from '@toystore/lab';
import { recoveryLimitMs } from './faults/nemesis.js';
import type { FrontendAddress } from './shopping/frontend-address.js';
import type { LeaseTimes } from './verdict/sale-delay.js';
import { StockBound } from './verdict/stock-bound.js';

/** More stock than a run can sell, so nothing is restocked. */
const endlessStock = 10_000_000;
/** The highest restock level that the catalog accepts. */
const restockLevelMax = 1_000_000;
/**
 * The cache lease timing that the staleness checks assume. `leaseMs` is passed to the catalog. `renewGuardMs`, the time
 * that a cache has to acknowledge an invalidation before its lease is no longer renewed, is fixed in the catalog.
 */
export const leaseTimes: LeaseTimes = { leaseMs: 2_000, renewGuardMs: 250 };

export interface ChaosStore {
  readonly store: LocalStore;
  readonly frontends: readonly FrontendAddress[];
  /** Checks the stock that reads return. It is initialized with the starting stock of every product. */
  readonly bound: StockBound;
}

export interface ChaosStoreOptions {
  readonly dataDir: string;
  /** The number of frontends, over which the shoppers are spread. Default 1. */
  readonly frontends?: number;
  /** The number of catalog processes. A fault whose victim is `catalog` targets their leader. Default 1. */
  readonly catalogs?: number | undefined;
  /** Units of each product at the start, and after each restocking. */
  readonly stock?: number;
  /** Added to every process's environment. */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Starts a store of real processes on free ports, with a network that can be partitioned. All of its processes have
 * ended when this returns.
 */
export async function withChaosStore<T>(
  { dataDir, frontends = 1, catalogs = 1, stock = endlessStock, env = {} }: ChaosStoreOptions,
  run: (running: ChaosStore) => Promise<T>,
): Promise<T> {
  await mkdir(dataDir, { recursive: true });
  const csv = await writeToyList(dataDir, stock);
  await using store = await startStore({
    port: 'free',
    dataDir,
    frontends,
    catalogs,
    faults: true,
    readyLimitMs: recoveryLimitMs,
    env: {
      ...env,
      TOYS_CSV: csv,
      RESTOCK: 'on',
      RESTOCK_LEVEL: String(Math.min(stock, restockLevelMax)),
      LEASE_MS: String(leaseTimes.leaseMs),
    },
  });
  const bound = new StockBound();
  for (const name of toys) bound.learn(name, stock);
  const addresses = store.services.flatMap(({ name, spec }) =>
    spec.kind === 'frontend' ? [{ name, url: spec.url }] : [],
  );
  return await run({ store, frontends: addresses, bound });
}
