import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { batch, run } from '../../testing/log-store-conformance.js';
import type { FileLogStore } from '../file-log-store.js';
import { FaultDisk } from './fault-disk.js';
import { SimulatedDisk } from '../../../test/log-store/simulated-disk.js';
import { simulatedStore } from '../../../test/log-store/simulated-store.js';

const folder = '/log';
let disk: SimulatedDisk;
let faults: FaultDisk;
let synced: { unsyncedBytes: number; bytesOnDisk: number }[];
let store: FileLogStore;

beforeEach(async () => {
  disk = new SimulatedDisk();
  synced = [];
  faults = new FaultDisk({
    beforeSync: (_path, unsyncedBytes) => synced.push({ unsyncedBytes, bytesOnDisk: bytesOnDisk() }),
  });
  store = await open();
});

afterEach(() => store.close().catch(() => undefined));

async function open(): Promise<FileLogStore> {
  const opened = simulatedStore(disk, { dataDir: folder, claimBytes: 0, files: faults.wrap(disk) });
  await opened.open();
  return opened;
}

const append = (index: number): Promise<void> => store.append(batch({ entries: run(index, index, 1) }));
const bytesOnDisk = (): number =>
  [...disk.contents()].reduce((sum, [path, bytes]) => sum + (path.endsWith('.wal') ? bytes.length : 0), 0);

describe('FaultDisk, which injects disk faults into a running process,', () => {
  it('passes all operations through while no fault is active', async () => {
    await append(1);

    expect(faults.counts).toEqual({ refusedWrites: 0, failedSyncs: 0, delayedSyncs: 0, unsyncedBytes: 0 });
    expect(synced.every(({ unsyncedBytes }) => unsyncedBytes === 0)).toBe(true);
  });

  it('buffers writes until they are synced, so that none reach the disk earlier', async () => {
    await append(1);
    faults.loseUnsynced();
    const before = bytesOnDisk();

    await append(2);

    expect(synced.at(-1)).toMatchObject({ bytesOnDisk: before });
    expect(synced.at(-1)?.unsyncedBytes).toBeGreaterThan(0);
    expect(bytesOnDisk()).toBeGreaterThan(before);
  });

  it("counts a file's writes in its unsyncedBytes statistic only after that file has been synced at least once", async () => {
    faults.loseUnsynced();
    const file = await faults.wrap(disk).create('/log/note');

    await file.write(Buffer.alloc(60), 0);

    expect(faults.counts.unsyncedBytes).toBe(0);
    await file.syncData();
    await file.write(Buffer.alloc(60), 0);
    expect(faults.counts.unsyncedBytes).toBe(60);
  });

  it('flushes buffered writes with the next sync after buffering is switched off', async () => {
    faults.loseUnsynced();
    await append(1);
    faults.clear();

    await append(2);
    await store.close();

    store = simulatedStore(disk, { dataDir: folder });
    expect((await store.open()).entries).toHaveLength(2);
  });

  it('when full, writes the bytes that fit and then fails, and accepts writes again once the fault is cleared', async () => {
    const file = await faults.wrap(disk).create('/log/other');
    const write = (): Promise<number> => file.write(Buffer.alloc(60), 0);
    faults.fill(100);

    expect([await write(), await write()]).toEqual([60, 40]);
    await expect(write()).rejects.toMatchObject({ code: 'ENOSPC' });

    expect(faults.counts.refusedWrites).toBe(1);
    faults.clear();
    expect(await write()).toBe(60);
  });

  it('fails syncs with EIO when that fault is active', async () => {
    faults.failSyncs();

    await expect(append(1)).rejects.toMatchObject({ reason: 'io' });

    expect(faults.counts.failedSyncs).toBeGreaterThan(0);
  });

  it('delays every sync when the slow-disk fault is active', async () => {
    faults.slowSyncs(20);
    const startedAt = performance.now();

    await append(1);

    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(19);
    expect(faults.counts.delayedSyncs).toBe(1);
  });
});
