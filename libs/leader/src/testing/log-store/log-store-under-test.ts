import type { StoredState } from '@quorumkit/raft';
import type { StorageFailedError } from '../../log-store/errors.js';
import type { LogStore } from '../../log-store/log-store.js';

/** The storage behind a log store, with methods through which a test injects faults. */
export interface LogStoreUnderTest {
  /**
   * Creates an unopened store on this storage. After `crash`, or after the previous store was closed, this simulates a
   * restart.
   */
  newStore(onFailure?: (error: StorageFailedError) => void): LogStore;
  /** Simulates that the process using the storage is killed. Some or all unsynced writes are lost. */
  crash(): Promise<void>;
  /** Blocks all syncs until the returned function is called. */
  holdSyncs(): () => void;
  /** Makes the next sync fail with this error code. */
  failNextSync(code: string): void;
  /** Returns the number of group commits of entries or hard states since the storage was created. */
  commits(): number;
  dispose(): Promise<void>;
}

/** Test bodies, keyed by test title. */
export type LogStoreBehaviours = Readonly<Record<string, (storage: LogStoreUnderTest) => Promise<void>>>;

export async function openStore(storage: LogStoreUnderTest): Promise<LogStore> {
  const store = storage.newStore();
  await store.open();
  return store;
}

/** Simulates a crash, and returns the state that a new store finds afterwards. */
export async function stateAfterCrash(storage: LogStoreUnderTest): Promise<StoredState> {
  await storage.crash();
  return storage.newStore().open();
}
