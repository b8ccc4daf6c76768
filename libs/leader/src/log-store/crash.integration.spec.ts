import { describe, expect, it, jest } from '@jest/globals';
import type { PersistBatch } from '@quorumkit/raft';
import { batch, run, snapshot } from '../testing/log-store-conformance.js';
import { StorageFailedError } from './errors.js';
import type { FileLogStore } from './file-log-store.js';
import type { FileOps } from './file-ops.js';
import { FaultyFileOps } from './testing/faulty-file-ops.js';
import type { Fault, FaultPlan } from './testing/faulty-file-ops.js';
import { afterBatch, describeState, emptyState, scriptedBatches } from '../../test/log-store/scripted-log.js';
import { seededRandom } from '../../test/log-store/seeded-random.js';
import { keepNothing, SimulatedDisk } from '../../test/log-store/simulated-disk.js';
import type { StoreTrace } from './store-trace.js';
import { simulatedStore } from '../../test/log-store/simulated-store.js';

// These tests simulate thousands of crashes, which takes seconds on an idle machine and much longer on a busy one.
jest.setTimeout(120_000);

/**
 * The number of batches that each test run appends. It is enough to open the log, rotate and drop segments, and take
 * snapshots, in about a hundred file operations.
 */
const historyBatches = 28;

function storeOn(disk: SimulatedDisk, files: FileOps = disk, trace?: (event: StoreTrace) => void): FileLogStore {
  // Tiny segments make even a few writes rotate, preallocate and drop segments many times.
  return simulatedStore(disk, { segmentBytesMax: 4096, claimBytes: 1024, files, ...(trace && { trace }) });
}

/**
 * Returns the valid states of the log after a crash, if all `batches` were appended and the first `acknowledged` were
 * acknowledged.
 */
function statesFrom(batches: readonly PersistBatch[], acknowledged: number): string[] {
  const states: string[] = [];
  let state = emptyState;
  if (acknowledged === 0) states.push(describeState(state));
  for (const [at, batch] of batches.entries()) {
    state = afterBatch(state, batch);
    if (at + 1 >= acknowledged) states.push(describeState(state));
  }
  return states;
}

/**
 * Appends the batches in order, `inFlight` at a time, until the store fails. Resolves to the number of acknowledged
 * batches.
 */
async function appendAll(store: FileLogStore, batches: readonly PersistBatch[], inFlight: number): Promise<number> {
  let acknowledged = 0;
  for (let at = 0; at < batches.length; at += inFlight) {
    const group = batches.slice(at, at + inFlight).map((batch) => store.append(batch));
    const outcomes = await Promise.allSettled(group);
    acknowledged += outcomes.filter(({ status }) => status === 'fulfilled').length;
    if (outcomes.some(({ status }) => status === 'rejected')) break;
  }
  return acknowledged;
}

/** Simulates that the process dies during file operation number `at`, so that no later operation has an effect. */
function dieAt(at: number, torn: number): FaultPlan {
  return ({ number, bytes }): Fault | undefined => {
    if (number < at) return undefined;
    if (number === at && bytes > 0) return { kind: 'torn', bytes: Math.floor(bytes * torn), code: 'EIO' };
    return { kind: 'fail', code: 'EIO' };
  };
}

interface Death {
  readonly seed: number;
  readonly at: number;
  readonly crash: 'kill' | 'powerLoss';
  /** Whether files can be opened so that each write is durable without an fsync, as with O_DSYNC on Linux. */
  readonly canWriteThrough: boolean;
}

/** Appends batches until the process dies at a given file operation. Returns whether it finished before that. */
async function runUntilDeath({
  seed,
  at,
  crash,
  canWriteThrough,
}: Death): Promise<{ survived: boolean; violations: string[] }> {
  const random = seededRandom(seed * 1000 + at);
  const batches = scriptedBatches(seededRandom(seed), historyBatches);
  const disk = new SimulatedDisk({ canWriteThrough });
  const files = new FaultyFileOps(disk, dieAt(at, random()), { canWriteThrough });
  let acknowledged = 0;
  let survived = false;
  try {
    const store = storeOn(disk, files);
    await store.open();
    acknowledged = await appendAll(store, batches, 1 + Math.floor(random() * 3));
    survived = acknowledged === batches.length;
  } catch (error) {
    if (!(error instanceof StorageFailedError)) throw error;
  }
  const die = (): void => (crash === 'kill' ? disk.kill() : disk.crash(random() < 0.3 ? keepNothing : random));
  die();

  // Crash up to two more times during recovery, before a final restart completes it.
  for (const crashAt of [1 + Math.floor(random() * 25), 1 + Math.floor(random() * 25)]) {
    await storeOn(disk, new FaultyFileOps(disk, dieAt(crashAt, random())))
      .open()
      .catch(() => undefined);
    die();
  }
  const violations: string[] = [];
  const restarted = storeOn(disk);
  const recovered = describeState(await restarted.open());
  const allowed = statesFrom(batches, acknowledged);
  const reached = allowed.indexOf(recovered);
  if (reached === -1) violations.push(`${acknowledged} acknowledged, recovered ${recovered}`);
  else {
    const rest = batches.slice(acknowledged + reached);
    await appendAll(restarted, rest, 2);
    disk.crash(keepNothing);
    const final = describeState(await storeOn(disk).open());
    if (final !== allowed.at(-1)) violations.push(`after the rest: ${final}`);
  }
  return { survived, violations };
}

describe('FileLogStore, with a crash injected at each file operation of a sequence of writes,', () => {
  it.each<[Death['crash'], number, boolean]>([
    ['kill', 1, false],
    ['powerLoss', 2, false],
    ['kill', 3, true],
    ['powerLoss', 4, true],
  ])(
    'recovers every acknowledged batch and no partial batch, and continues (%s, seed %d, write-through: %s)',
    async (...death) => {
      const [crash, seed, canWriteThrough] = death;
      let at = 1;
      for (let survived = false; !survived; at++) {
        const outcome = await runUntilDeath({ seed, at, crash, canWriteThrough });
        expect({ seed, at, violations: outcome.violations }).toEqual({ seed, at, violations: [] });
        survived = outcome.survived;
      }
      // The test needs enough file operations to cover opening the log, rotating and dropping segments, and snapshots.
      expect(at).toBeGreaterThan(80);
    },
  );

  it('recovers from crashes in randomly generated sequences of writes', async () => {
    for (let seed = 100; seed < 180; seed++) {
      const at = 1 + Math.floor(seededRandom(seed)() * 250);
      const crash = seed % 3 === 0 ? 'kill' : 'powerLoss';
      const { violations } = await runUntilDeath({ seed, at, crash, canWriteThrough: seed % 2 === 0 });
      expect({ seed, at, violations }).toEqual({ seed, at, violations: [] });
    }
  });
});

describe('FileLogStore, with an I/O fault injected at each file operation of a sequence of writes,', () => {
  const faults: [string, (bytes: number) => Fault][] = [
    ['EIO', () => ({ kind: 'fail', code: 'EIO' })],
    ['ENOSPC', () => ({ kind: 'fail', code: 'ENOSPC' })],
    ['a short write', (bytes) => ({ kind: 'short', bytes: Math.floor(bytes / 2) })],
    ['a torn write', (bytes) => ({ kind: 'torn', bytes: Math.floor(bytes / 3), code: 'EIO' })],
  ];

  const cases = faults.flatMap(([name, faultFor]) => [
    [name, faultFor, false] as const,
    [`${name} (written through)`, faultFor, true] as const,
  ]);

  it.each(cases)(
    'stops immediately on %s, and never acknowledges data that is not on disk',
    async (_, faultFor, canWriteThrough) => {
      const batches = scriptedBatches(seededRandom(5), historyBatches);
      let injected = true;
      for (let at = 1; injected; at++) {
        injected = false;
        const disk = new SimulatedDisk({ canWriteThrough });
        const failures: StorageFailedError[] = [];
        const plan: FaultPlan = ({ number, bytes }) => {
          if (number !== at) return undefined;
          injected = true;
          return faultFor(bytes);
        };
        const files = new FaultyFileOps(disk, plan, { canWriteThrough });
        const store = simulatedStore(disk, {
          segmentBytesMax: 4096,
          claimBytes: 1024,
          files,
          pause: () => Promise.resolve(),
          onFailure: (error) => failures.push(error),
        });
        const opened = await store.open().then(
          () => true,
          () => false,
        );
        const acknowledged = opened ? await appendAll(store, batches, 2) : 0;
        if (opened && acknowledged < batches.length) {
          expect(failures).toHaveLength(1);
          await expect(store.append(batches[0]!)).rejects.toThrow(StorageFailedError);
        }
        disk.crash(keepNothing);

        const recovered = describeState(await storeOn(disk).open());

        expect({ at, allowed: statesFrom(batches, acknowledged).includes(recovered) }).toEqual({ at, allowed: true });
      }
    },
  );
});

describe('FileLogStore after a failed fsync', () => {
  it('never retries the fsync, and the next process does not trust unsynced data in the page cache', async () => {
    const disk = new SimulatedDisk();
    const files = new FaultyFileOps(disk);
    const store = storeOn(disk, files);
    await store.open();
    const [first, second] = scriptedBatches(() => 0.1, 2);
    await store.append(first!);
    files.plan = ({ operation, path }) => {
      if (operation !== 'syncData' || !path.endsWith('.wal')) return undefined;
      disk.failSync(path);
      return { kind: 'fail', code: 'EIO' };
    };
    await expect(store.append(second!)).rejects.toThrow(StorageFailedError);
    const syncs = files.count('syncData');
    await expect(store.append(second!)).rejects.toThrow(StorageFailedError);
    expect(files.count('syncData')).toBe(syncs);
    await store.close();
    await expect(store.open()).rejects.toThrow(StorageFailedError);

    disk.kill();
    const seen = describeState(await storeOn(disk).open());
    disk.crash(keepNothing);

    expect(seen).toBe(statesFrom([first!, second!], 2)[0]);
    expect(describeState(await storeOn(disk).open())).toBe(seen);
  });
});

describe('FileLogStore, killed before its snapshot was synced', () => {
  it('deletes the files that the snapshot replaces only after the next process has made the snapshot durable', async () => {
    const disk = new SimulatedDisk();
    const files = new FaultyFileOps(disk);
    const store = storeOn(disk, files);
    await store.open();
    for (let index = 1; index <= 100; index++) await store.append(batch({ entries: run(index, index, 1) }));
    const segments = (): string[] => [...disk.contents().keys()].filter((path) => path.endsWith('.wal'));
    const syncFails: FaultPlan = ({ operation, path }) =>
      operation === 'syncData' && path.endsWith('.wal') ? { kind: 'fail', code: 'EIO' } : undefined;
    files.plan = syncFails;
    await expect(store.append(batch({ snapshot: snapshot(100, 1) }))).rejects.toThrow(StorageFailedError);
    disk.kill();
    const before = segments();

    await expect(storeOn(disk, new FaultyFileOps(disk, syncFails)).open()).rejects.toThrow(StorageFailedError);

    expect(before.length).toBeGreaterThan(2);
    expect(segments()).toEqual(before);
    disk.kill();
    await storeOn(disk).open();
    expect(segments()).toHaveLength(1);
  });
});
