import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StoreClient, UndiciTransport } from '@toystore/contracts';
import { polling, type Until, writeToyList } from '@toystore/harness';
import { type LocalStore, type ProcessExit, startStore } from '@toystore/lab';
import { StallTolerantClient } from './stall-tolerant-client.js';

export interface StoreUnderTest {
  readonly store: LocalStore;
  readonly dataDir: string;
  readonly shop: StallTolerantClient;
  /** A client that never retries, for tests that expect failures. */
  readonly rawShop: StoreClient;
  /** Every unexpected process exit, in order. */
  readonly exits: readonly (ProcessExit & { readonly name: string })[];
  stop(): Promise<void>;
}

export { toys } from '@toystore/harness';

/** Starts a store of real processes (five by default) on free ports, with a temporary data folder. */
export async function startStoreUnderTest({
  port = 'free',
  stock,
  env = {},
  faults = false,
  frontends = 1,
  catalogs = 1,
}: {
  port?: number | 'free';
  stock?: number;
  env?: Record<string, string>;
  faults?: boolean;
  frontends?: number;
  catalogs?: number;
} = {}): Promise<StoreUnderTest> {
  const dataDir = await mkdtemp(join(tmpdir(), 'toystore-e2e-'));
  const settings = { ...env };
  if (stock !== undefined) settings['TOYS_CSV'] = await writeToyList(dataDir, stock);
  const exits: (ProcessExit & { name: string })[] = [];
  const store = await startStore({
    port,
    dataDir,
    env: settings,
    faults,
    frontends,
    catalogs,
    onUnexpectedExit: (name, exit) => exits.push({ name, ...exit }),
  });
  const transport = new UndiciTransport({ baseUrl: store.url, receiver: 'store', connections: 8 });
  return {
    store,
    dataDir,
    exits,
    shop: new StallTolerantClient(transport, { sessionId: 'e2e' }),
    rawShop: new StoreClient(transport, { sessionId: 'e2e' }),
    async stop() {
      await transport.close();
      await store.stop();
      await rm(dataDir, { recursive: true, force: true });
    },
  };
}

export const until: Until = polling({ limitMs: 60_000, everyMs: 50 });
