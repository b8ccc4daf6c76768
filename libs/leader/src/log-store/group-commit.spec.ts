import { describe, expect, it } from '@jest/globals';
import { batch, run } from '../testing/log-store-conformance.js';
import { FileLogStore } from './file-log-store.js';
import type { FileLogStoreOptions } from './file-log-store-options.js';
import { FaultyFileOps } from './testing/faulty-file-ops.js';
import { SimulatedDisk } from '../../test/log-store/simulated-disk.js';
import { simulatedStore } from '../../test/log-store/simulated-store.js';

interface Measured {
  readonly store: FileLogStore;
  readonly files: FaultyFileOps;
  /** The number of batches in each group commit so far. */
  readonly groups: number[];
}

/**
 * Opens a store on a disk that counts operations. Only the segment syncs of commits are counted, and not those during
 * startup.
 */
async function openStore(options: Partial<FileLogStoreOptions> = {}): Promise<Measured> {
  const disk = new SimulatedDisk({ blockBytes: 4096 });
  const files = new FaultyFileOps(disk);
  const groups: number[] = [];
  const store = simulatedStore(disk, {
    files,
    onFailure: (error) => {
      throw error;
    },
    trace: (event) => event.kind === 'committed' && groups.push(event.batches),
    segmentBytesMax: 1024 * 1024,
    claimBytes: 64 * 1024,
    ...options,
  });
  await store.open();
  return { store, files, groups };
}

describe('group commit in FileLogStore', () => {
  it('needs one fsync for a thousand appends in one turn of the event loop', async () => {
    const { store, files, groups } = await openStore();
    const before = files.count('syncData');

    await Promise.all(
      Array.from({ length: 1000 }, (_, at) => store.append(batch({ entries: run(at + 1, at + 1, 1) }))),
    );

    expect(files.count('syncData') - before).toBe(1);
    expect(groups).toEqual([1000]);
  });

  it('writes one commit per round for all concurrent callers when each caller appends in a loop and awaits every append', async () => {
    const { store, groups } = await openStore();
    let index = 0;
    const appender = async (): Promise<void> => {
      for (let round = 0; round < 20; round++) {
        index += 1;
        await store.append(batch({ entries: run(index, index, 1) }));
      }
    };

    await Promise.all(Array.from({ length: 32 }, appender));

    expect(groups).toEqual(Array.from({ length: 20 }, () => 32));
  });

  it('merges writers that start during an fsync with the earlier writers, so that all of them share each later commit', async () => {
    const { store, files, groups } = await openStore();
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    let index = 0;
    const appenders = (): Promise<void>[] =>
      Array.from({ length: 16 }, async () => {
        for (let round = 0; round < 10; round++) await store.append(batch({ entries: run(++index, index, 1) }));
      });

    const secondHalf = new Promise<Promise<void>[]>((resolve) => {
      files.plan = ({ operation }) => {
        if (operation !== 'syncData') return undefined;
        files.plan = () => undefined;
        resolve(appenders());
        return { kind: 'delay', until: held };
      };
    });
    const firstHalf = appenders();
    const rest = await secondHalf;
    release();
    await Promise.all([...firstHalf, ...rest]);

    expect(groups).toEqual([16, 32, 32, 32, 32, 32, 32, 32, 32, 32, 16]);
  });

  it('acknowledges no append before the fsync that covers it has completed', async () => {
    const { store, files } = await openStore();
    const { promise: sync, resolve: endSync } = Promise.withResolvers<void>();
    const { promise: started, resolve: syncStarted } = Promise.withResolvers<void>();
    files.plan = ({ operation, path }) => {
      if (operation !== 'syncData' || !path.endsWith('.wal')) return undefined;
      syncStarted();
      return { kind: 'delay', until: sync };
    };
    let acknowledged = false;
    const appended = store.append(batch({ entries: run(1, 1, 1) })).then(() => (acknowledged = true));
    await started;
    for (let turns = 0; turns < 20; turns++) await new Promise((resolve) => setImmediate(resolve));
    expect(acknowledged).toBe(false);

    endSync();

    await appended;
  });

  it('starts a new commit batch when the current batch has reached its size limit', async () => {
    const { store, groups } = await openStore({ commitBytesMax: 1000 });

    await Promise.all(Array.from({ length: 100 }, (_, at) => store.append(batch({ entries: run(at + 1, at + 1, 1) }))));

    expect(groups.length).toBeGreaterThan(3);
    expect(Math.max(...groups)).toBeLessThan(40);
    expect(groups.reduce((sum, batches) => sum + batches, 0)).toBe(100);
  });

  it('preallocates space, so that most commits do not change the size of the file', async () => {
    const growthsOf = async (claimBytes: number): Promise<number> => {
      const { store, files } = await openStore({ claimBytes });
      let size = (await files.read('/data/log.00000001.wal')).length;
      let growths = 0;
      files.plan = ({ operation, path, offset, bytes }) => {
        if (operation === 'write' && path.endsWith('.wal') && offset + bytes > size) {
          growths += 1;
          size = offset + bytes;
        }
        return undefined;
      };
      for (let index = 1; index <= 50; index++) await store.append(batch({ entries: run(index, index, 1) }));
      await store.close();
      return growths;
    };

    expect(await growthsOf(0)).toBe(50);
    expect(await growthsOf(64 * 1024)).toBe(0);
  });

  it('writes a batch that is larger than a segment to a segment of its own', async () => {
    const { store, files } = await openStore({ segmentBytesMax: 4096, claimBytes: 0 });
    const big = run(1, 200, 1);

    await store.append(batch({ entries: big }));
    await store.append(batch({ entries: run(201, 201, 1) }));
    await store.close();

    const names = (await files.list('/data')).filter((name) => name.endsWith('.wal'));
    expect(names).toHaveLength(2);
    const reopened = simulatedStore(new SimulatedDisk(), { files });
    expect((await reopened.open()).entries).toHaveLength(201);
  });
});

describe('log segments that a snapshot covers', () => {
  it('are deleted once the snapshot is durable, while later entries remain', async () => {
    const { store, files } = await openStore({ segmentBytesMax: 4096, claimBytes: 0 });
    for (let index = 1; index <= 300; index++) await store.append(batch({ entries: run(index, index, 1) }));
    const segments = async (): Promise<string[]> =>
      (await files.list('/data')).filter((name) => name.endsWith('.wal')).sort();
    const before = await segments();

    await store.append(batch({ snapshot: { ...run(250, 250, 1)[0]!, data: new Uint8Array(10) } }));
    await store.close();

    const after = await segments();
    expect(before.length).toBeGreaterThan(4);
    expect(after.length).toBeLessThanOrEqual(3);
    expect(after[0]).not.toBe(before[0]);
    const reopened = simulatedStore(new SimulatedDisk(), { files });
    const state = await reopened.open();
    expect([state.snapshot?.index, state.entries.length, state.entries[0]?.index]).toEqual([250, 50, 251]);
  });
});

describe('invalid options of FileLogStore', () => {
  it('are rejected with an error that lists all problems', () => {
    const create = (): FileLogStore =>
      new FileLogStore({
        dataDir: '',
        groupName: 'a/b',
        segmentBytesMax: 10,
        commitBytesMax: 0.5,
        onFailure: () => undefined,
      });

    expect(create).toThrow(/groupName: .*"a\/b"; segmentBytesMax: .* 10; commitBytesMax: .* 0.5; dataDir is empty/);
  });
});
