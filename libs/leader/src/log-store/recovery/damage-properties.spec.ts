import { describe, expect, it } from '@jest/globals';
import type { StoredState } from '@quorumkit/raft';
import * as fc from 'fast-check';
import { batch, run, snapshot, vote } from '../../testing/log-store-conformance.js';
import { StorageDamagedError } from '../errors.js';
import type { FileLogStore } from '../file-log-store.js';
import { partNameOf } from '../part-name.js';
import type { Parts } from '../part-store.js';
import { SimulatedDisk } from '../../../test/log-store/simulated-disk.js';
import { simulatedStore } from '../../../test/log-store/simulated-store.js';

const part = Buffer.from('a part of the snapshot');

function storeOn(disk: SimulatedDisk, onDamage?: 'setAside'): FileLogStore {
  const partsOf = () => [partNameOf(part)];
  return simulatedStore(disk, { segmentBytesMax: 4096, claimBytes: 64, partsOf, ...(onDamage && { onDamage }) });
}

/** Creates a log with every kind of file and record, all of it acknowledged. */
async function closedLog(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk();
  const store = storeOn(disk);
  await store.open();
  await store.parts!.save(new Map([[partNameOf(part), part]]));
  await store.append(batch({ hardState: vote(1, 'a'), entries: run(1, 6, 1) }));
  await store.append(batch({ snapshot: snapshot(4, 1) }));
  await store.append(batch({ hardState: vote(2, undefined), truncateFrom: 6, entries: run(6, 7, 2) }));
  await store.append(batch({ entries: run(8, 9, 2) }));
  await store.close();
  return disk;
}

async function recovered(disk: SimulatedDisk): Promise<{ state: StoredState; parts: Parts }> {
  const store = storeOn(disk);
  return { state: await store.open(), parts: store.parts!.recovered };
}

const disk = await closedLog();
const intact = await recovered(disk.copy());
const files = [...disk.contents()].filter(([path]) => !path.includes('.lock-'));
const segments = files.filter(([path]) => path.endsWith('.wal'));

function diskWith(path: string, bytes: Uint8Array): SimulatedDisk {
  const damaged = disk.copy();
  damaged.overwrite(path, bytes);
  return damaged;
}

/** Replaces `length` bytes at `offset`. */
function splice(bytes: Buffer, offset: number, length: number, inserted: Uint8Array): Buffer {
  return Buffer.concat([bytes.subarray(0, offset), inserted, bytes.subarray(offset + length)]);
}

async function expectIntactOrDamageReport(damaged: SimulatedDisk): Promise<void> {
  const outcome = await recovered(damaged).catch((error: unknown) => error);
  if (!(outcome instanceof StorageDamagedError)) expect(outcome).toEqual(intact);
}

describe('log recovery with one damaged file', () => {
  const damagedFile = fc.constantFrom(...files).chain(([path, bytes]) => {
    // Half of the damage is among the first bytes, where the lengths and checksums of a header are.
    const offset = fc.oneof(fc.nat(15), fc.nat(bytes.length));
    const length = fc.integer({ min: 1, max: 24 });
    const noise = fc.uint8Array({ minLength: 1, maxLength: 24 });
    const filler = fc.tuple(length, fc.constantFrom(0, 0xff)).map(([count, byte]) => Buffer.alloc(count, byte));
    const content = fc.oneof(
      fc.tuple(offset, fc.oneof(noise, filler)).map(([at, other]) => splice(bytes, at, other.length, other)),
      fc.tuple(offset, fc.oneof(noise, filler)).map(([at, other]) => splice(bytes, at, 0, other)),
      fc.tuple(offset, length).map(([at, count]) => splice(bytes, at, count, Buffer.of())),
      offset.map((at) => bytes.subarray(0, at)),
      offset.map((at) => Buffer.concat([bytes.subarray(0, at)], bytes.length)),
      fc.constantFrom(...files).map(([, other]) => other),
    );
    return fc.record({ path: fc.constant(path), content });
  });

  it('returns the whole log or reports damage, whatever bytes were overwritten, inserted or removed', async () => {
    await fc.assert(
      fc.property(damagedFile, ({ path, content }) => expectIntactOrDamageReport(diskWith(path, content))),
      { numRuns: 1_500 },
    );

    expect([files.length, segments.length]).toEqual([5, 2]);
  });

  describe.each([
    ['zeros, as the CRC-32 of nothing is 0', '0000000000000000'],
    ['four bytes that equal their own CRC-32', '04000000ffffffffffffffff'],
  ])('if a segment header passes its checksum with %s', (_, hex) => {
    const header = Buffer.from(hex, 'hex');
    const damagedDisks = () =>
      segments.map(
        ([path, bytes]) => [path, diskWith(path, splice(bytes, 'QKLOG\n'.length, header.length, header))] as const,
      );

    it('reports that segment as damaged', async () => {
      for (const [path, damaged] of damagedDisks())
        await expect(recovered(damaged)).rejects.toMatchObject({ code: 'STORAGE_DAMAGED', reason: 'checksum', path });
    });

    it('starts with an empty log if damaged files are to be archived', async () => {
      for (const [, damaged] of damagedDisks())
        expect(await storeOn(damaged, 'setAside').open()).toMatchObject({ snapshot: undefined, entries: [] });
    });
  });
});
