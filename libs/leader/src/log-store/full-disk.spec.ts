import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { batch, run, snapshot } from '../testing/log-store-conformance.js';
import { StorageFailedError } from './errors.js';
import type { FileLogStoreOptions } from './file-log-store-options.js';
import type { StoreCondition } from './log-store.js';
import { FaultyFileOps } from './testing/faulty-file-ops.js';
import type { FaultPlan, FileOperation } from './testing/faulty-file-ops.js';
import { afterBatch, describeState, emptyState, scriptedBatches } from '../../test/log-store/scripted-log.js';
import { seededRandom } from '../../test/log-store/seeded-random.js';
import { keepNothing, SimulatedDisk } from '../../test/log-store/simulated-disk.js';
import { simulatedStore } from '../../test/log-store/simulated-store.js';

// These tests run hundreds of scenarios, which takes seconds on an idle machine and much longer on a busy one.
jest.setTimeout(120_000);

const needsSpace: ReadonlySet<FileOperation> = new Set(['write', 'create']);
const full: FaultPlan = ({ operation }) => (needsSpace.has(operation) ? { kind: 'fail', code: 'ENOSPC' } : undefined);

/** Creates a log store on a disk that the test can fill. A failed write is retried when the test calls `tryAgain`. */
async function setUp(options: Partial<FileLogStoreOptions> = {}) {
  const disk = new SimulatedDisk();
  const files = new FaultyFileOps(disk);
  const conditions: StoreCondition[] = [];
  const failures: StorageFailedError[] = [];
  const pauses: { readonly ms: number; readonly end: () => void }[] = [];
  const store = simulatedStore(disk, {
    segmentBytesMax: 4096,
    claimBytes: 512,
    files,
    onFailure: (error) => failures.push(error),
    onCondition: (condition) => conditions.push(condition),
    pause: (ms) => new Promise((resolve) => pauses.push({ ms, end: resolve })),
    ...options,
  });
  await store.open();
  const recovered = async (): Promise<string> => {
    disk.crash(keepNothing);
    return describeState(await simulatedStore(disk).open());
  };
  const tryAgain = async (): Promise<void> => {
    pauses.at(-1)?.end();
    await turns();
  };
  return { disk, files, store, conditions, failures, pauses, recovered, tryAgain };
}

async function turns(): Promise<void> {
  for (let count = 0; count < 4; count++) await new Promise((resolve) => setImmediate(resolve));
}

const rejections: unknown[] = [];

afterEach(async () => {
  await turns();
  expect(rejections.splice(0)).toEqual([]);
});

/** Tracks whether the promise has resolved. A rejection fails the test. */
function watch(promise: Promise<void>): { settled: boolean } {
  const watched = { settled: false };
  promise.then(
    () => (watched.settled = true),
    (error: unknown) => rejections.push(error),
  );
  return watched;
}

describe('a full disk under a FileLogStore', () => {
  it('delays appends until there is space, and the store reports when the disk becomes full and when it recovers', async () => {
    const { files, store, conditions, failures, recovered, tryAgain } = await setUp();
    await store.append(batch({ entries: run(1, 1, 1) }));
    files.plan = full;
    const appended = [2, 3].map((index) => watch(store.append(batch({ entries: run(index, index, 1) }))));
    await turns();
    await tryAgain();
    const whileFull = appended.map(({ settled }) => settled);

    files.plan = () => undefined;
    await tryAgain();
    await turns();

    expect([whileFull, appended.map(({ settled }) => settled)]).toEqual([
      [false, false],
      [true, true],
    ]);
    expect([conditions, failures]).toEqual([['full', 'writable'], []]);
    expect(await recovered()).toContain('3:1:c');
  });

  it('makes the store retry the write with increasing delays of up to five seconds', async () => {
    const { files, store, pauses, tryAgain } = await setUp();
    files.plan = full;
    watch(store.append(batch({ entries: run(1, 1, 1) })));
    await turns();

    for (let count = 0; count < 8; count++) await tryAgain();

    expect(pauses.map(({ ms }) => ms)).toEqual([100, 200, 400, 800, 1600, 3200, 5000, 5000, 5000]);
  });

  it('causes no lost or partially stored batch, whenever and however long the disk is full', async () => {
    const batches = scriptedBatches(seededRandom(5), 28);
    const states = batches.reduce((known, each) => [...known, afterBatch(known.at(-1)!, each)], [emptyState]);
    for (let at = 1, filled = true; filled; at++) {
      filled = false;
      const disk = new SimulatedDisk();
      let calls = 0;
      let attempts = 0;
      const files = new FaultyFileOps(disk);
      const fillAt: FaultPlan = ({ operation, bytes }) => {
        if (!needsSpace.has(operation) || ++calls < at || attempts >= 3) return undefined;
        attempts += 1;
        filled = true;
        // A disk that is filling up first accepts a short write, and reports the error only on the next write.
        if (attempts === 1 && bytes > 1) return { kind: 'short', bytes: Math.floor(bytes / 2) };
        return { kind: 'fail', code: 'ENOSPC' };
      };
      const store = simulatedStore(disk, {
        segmentBytesMax: 4096,
        claimBytes: 512,
        files,
        pause: () => Promise.resolve(),
        onFailure: (error) => expect(error).toBeUndefined(),
      });
      await store.open();
      files.plan = fillAt;
      const half = Math.floor(batches.length / 2);
      for (const each of batches.slice(0, half)) await store.append(each);
      const middle = disk.copy();
      middle.crash(keepNothing);
      for (const each of batches.slice(half)) await store.append(each);
      disk.crash(keepNothing);

      const recovered = [await simulatedStore(middle).open(), await simulatedStore(disk).open()].map(describeState);

      expect({ at, recovered }).toEqual({ at, recovered: [states[half]!, states.at(-1)!].map(describeState) });
    }
  });

  it('leaves a log that recovers all acknowledged entries if the process is killed while the disk is full', async () => {
    const { disk, files, store } = await setUp({ claimBytes: 0 });
    await store.append(batch({ entries: run(1, 2, 1) }));
    let isFirst = true;
    files.plan = ({ operation, bytes }) => {
      if (!needsSpace.has(operation)) return undefined;
      if (isFirst) {
        isFirst = false;
        return { kind: 'short', bytes: bytes - 3 };
      }
      return { kind: 'fail', code: 'ENOSPC' };
    };
    watch(store.append(batch({ entries: run(3, 3, 1) })));
    await turns();

    disk.kill();
    const restarted = simulatedStore(disk);

    expect((await restarted.open()).entries.map(({ index }) => index)).toEqual([1, 2]);
    await restarted.append(batch({ entries: run(3, 3, 2) }));
  });

  it('does not prevent acknowledging a write that fit, even though preallocation failed', async () => {
    const { files, store, conditions } = await setUp({ segmentBytesMax: 8192, claimBytes: 1024 });
    let room = 1024;
    files.plan = ({ operation, bytes, offset }) => {
      if (operation !== 'write' || offset === 0) return undefined;
      if (bytes <= room) return void (room -= bytes);
      return { kind: 'fail', code: 'ENOSPC' };
    };

    for (let index = 1; index <= 12; index++) await store.append(batch({ entries: run(index, index, 1) }));

    expect(conditions).toEqual([]);
  });

  it('does not make the store rewrite a snapshot that was written before the disk became full', async () => {
    const { files, store, recovered, tryAgain } = await setUp();
    await store.append(batch({ entries: run(1, 5, 1) }));
    let snapshots = 0;
    let isFull = true;
    files.plan = ({ operation, path }) => {
      if (operation === 'create' && path.includes('.snapshot')) snapshots += 1;
      return isFull && operation === 'create' && path.includes('.wal') ? { kind: 'fail', code: 'ENOSPC' } : undefined;
    };
    const appended = watch(store.append(batch({ snapshot: snapshot(4, 1) })));
    await turns();
    await tryAgain();

    isFull = false;
    await tryAgain();

    expect([appended.settled, snapshots]).toEqual([true, 1]);
    expect(await recovered()).toContain('snapshot 4:1');
  });

  it('makes the store fail permanently, without a retry, if it is an fsync that reports ENOSPC', async () => {
    const { files, store, conditions, failures } = await setUp();
    files.plan = ({ operation }) => (operation === 'syncData' ? { kind: 'fail', code: 'ENOSPC' } : undefined);

    await expect(store.append(batch({ entries: run(1, 1, 1) }))).rejects.toThrow(StorageFailedError);
    files.plan = () => undefined;

    await expect(store.append(batch({ entries: run(2, 2, 1) }))).rejects.toThrow(StorageFailedError);
    expect([conditions, failures.length]).toEqual([[], 1]);
  });

  it('does not prevent a store from closing, and causes no permanent failure', async () => {
    const { disk, files, store, failures } = await setUp();
    await store.append(batch({ entries: run(1, 1, 1) }));
    files.plan = full;
    const rejected = expect(store.append(batch({ entries: run(2, 2, 1) }))).rejects.toMatchObject({
      reason: 'diskFull',
    });
    await turns();

    await store.close();

    await rejected;
    expect(failures).toEqual([]);
    expect((await simulatedStore(disk).open()).entries).toHaveLength(1);
  });
});
