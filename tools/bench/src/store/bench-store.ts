import { randomInt } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { toys, writeToyList } from '@toystore/harness';
import { startStore, type LocalStore } from '@toystore/lab';
import { newFolder } from '../harness/scratch-folder.js';

/** Shoppers pick at random, because in lockstep they would all contend for the same database row. */
export const randomProduct = (): string => toys[randomInt(toys.length)] as string;

interface BenchStoreOptions {
  readonly env?: Record<string, string>;
  readonly products?: readonly string[];
  /** The function that starts the store. The default is `startStore` from this checkout's lab. */
  readonly start?: typeof startStore;
}

/**
 * Runs `measure` with a real store on free ports, with more stock than a measurement can sell. The store is stopped
 * afterwards, and its folder is removed unless the measurement fails.
 */
export async function withStore<T>(
  measure: (store: LocalStore) => Promise<T>,
  { env = {}, products, start = startStore }: BenchStoreOptions = {},
): Promise<T> {
  const dataDir = await newFolder('toystore-bench-');
  const csv = await writeToyList(dataDir, 100_000_000, products);
  try {
    const store = await start({ port: 'free', dataDir, env: { ...env, TOYS_CSV: csv } });
    const measured = await measure(store).finally(() => store.stop());
    await rm(dataDir, { recursive: true, force: true });
    return measured;
  } catch (error) {
    process.stderr.write(
      `The measurement failed. The logs of the store's processes are in ${dataDir}/*/service.log.\n`,
    );
    throw error;
  }
}

export async function pidOf(store: LocalStore, name: string): Promise<number> {
  const { services } = await store.status();
  const pid = services.find((service) => service.name === name)?.pid;
  if (typeof pid !== 'number')
    throw new Error(`${name} has no process; running: ${services.map((service) => service.name).join(', ')}.`);
  return pid;
}
