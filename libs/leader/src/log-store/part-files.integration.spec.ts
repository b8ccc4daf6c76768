import { describe, expect, it, jest } from '@jest/globals';
import { partNameOf } from './part-name.js';
import type { Parts } from './part-store.js';
import { batch, run, snapshot } from '../testing/log-store-conformance.js';
import { StorageFailedError } from './errors.js';
import type { FileLogStore } from './file-log-store.js';
import type { FileOps } from './file-ops.js';
import { FaultyFileOps } from './testing/faulty-file-ops.js';
import { seededRandom } from '../../test/log-store/seeded-random.js';
import { keepNothing, SimulatedDisk } from '../../test/log-store/simulated-disk.js';
import { simulatedStore } from '../../test/log-store/simulated-store.js';

// These tests run hundreds of scenarios, which takes seconds on an idle machine and much longer on a busy one.
jest.setTimeout(120_000);

function storeOn(disk: SimulatedDisk, files: FileOps = disk): FileLogStore {
  return simulatedStore(disk, {
    segmentBytesMax: 4096,
    files,
    partsOf: (data) => Buffer.from(data).toString().split(' '),
  });
}

function partsFor(texts: readonly string[]): Parts {
  return new Map(texts.map((text) => [partNameOf(Buffer.from(text)), Buffer.from(text)]));
}

const generations = [['a', 'b'], ['b', 'c'], ['c', 'd', 'e'], ['e']].map((texts) => partsFor(texts));

/** Takes snapshots that store some data in separate files (parts), and removes the files that become unused. */
async function takeSnapshots(store: FileLogStore, acknowledged: (generation: number) => void): Promise<void> {
  await store.open();
  await store.append(batch({ entries: run(1, generations.length, 1) }));
  for (const [generation, parts] of generations.entries()) {
    await store.parts?.save(parts);
    const data = Buffer.from([...parts.keys()].join(' '));
    await store.append(batch({ snapshot: { ...snapshot(generation + 1, 1), data } }));
    acknowledged(generation);
    await store.parts?.retain(new Set(parts.keys()));
  }
}

describe('the files that hold the separately stored parts of snapshots', () => {
  it.each(['kill', 'powerLoss'])('survive a crash at any file operation (%s)', async (crash) => {
    let deaths = 0;
    for (let at = 1; ; at++) {
      const disk = new SimulatedDisk();
      const random = seededRandom(at);
      const files = new FaultyFileOps(disk, ({ number }) => (number < at ? undefined : { kind: 'fail', code: 'EIO' }));
      let newest = -1;
      const end = await takeSnapshots(storeOn(disk, files), (generation) => (newest = generation)).catch(
        (error: unknown) => error,
      );
      if (end === undefined) break;
      expect(end).toBeInstanceOf(StorageFailedError);
      deaths += 1;
      if (crash === 'kill') disk.kill();
      else disk.crash(random() < 0.5 ? keepNothing : random);

      const restarted = storeOn(disk);
      const found = await restarted.open();

      const through = (found.snapshot?.index ?? 0) - 1;
      expect(through).toBeGreaterThanOrEqual(newest);
      expect(restarted.parts?.recovered).toEqual(generations[through] ?? new Map());
      const kept = [...disk.contents().keys()].filter((path) => path.endsWith('.part')).length;
      expect(kept).toBe(generations[through]?.size ?? 0);
    }
    expect(deaths).toBeGreaterThan(50);
  });

  it('are not written after the log store was closed', async () => {
    const store = storeOn(new SimulatedDisk());
    await store.open();
    const { parts } = store;
    await store.close();

    await expect(parts?.save(partsFor(['late']))).rejects.toThrow(/is closed/);
  });
});
