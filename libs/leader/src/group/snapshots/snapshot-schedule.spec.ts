import { describe, expect, it } from '@jest/globals';
import type { Entry, LogIndex, Term } from '@quorumkit/raft';
import { type SnapshotLimits, SnapshotSchedule } from './snapshot-schedule.js';

const kibibyte = 1024;
const off = 0;

/** Applies entries of equal size, and returns the indexes at which snapshots of `stateBytes` were taken. */
function positions(
  replica: string,
  limits: SnapshotLimits,
  run: {
    readonly entries: number;
    readonly entryBytes: number;
    readonly stateBytes: number;
    readonly kind?: Entry['kind'];
  },
): number[] {
  const schedule = new SnapshotSchedule(limits, replica);
  const data = new Uint8Array(run.entryBytes);
  const taken: number[] = [];
  for (let index = 1; index <= run.entries; index++) {
    schedule.applied({ index: index as LogIndex, term: 1 as Term, kind: run.kind ?? 'command', data } satisfies Entry);
    if (!schedule.isDue) continue;
    taken.push(index);
    schedule.taken(index, run.stateBytes);
  }
  return taken;
}

function gaps(taken: readonly number[]): number[] {
  return taken.map((index, offset) => index - (taken[offset - 1] ?? 0));
}

describe('SnapshotSchedule', () => {
  it('bounds the log size in bytes, however few entries the log has', () => {
    const limits = { snapshotEveryEntries: 50_000, snapshotEveryBytes: 64 * kibibyte };

    const taken = positions('a', limits, { entries: 1000, entryBytes: kibibyte, stateBytes: 10 });

    expect(taken.length).toBeGreaterThan(10);
    expect(Math.max(...gaps(taken))).toBeLessThanOrEqual(64);
    expect(Math.min(...gaps(taken))).toBeGreaterThanOrEqual(32);
  });

  it('bounds the number of log entries, however small the entries are', () => {
    const limits = { snapshotEveryEntries: 100, snapshotEveryBytes: 64 * kibibyte };

    const taken = positions('a', limits, { entries: 1000, entryBytes: 1, stateBytes: 1 });

    expect(taken.length).toBeGreaterThan(8);
    expect(Math.max(...gaps(taken))).toBeLessThanOrEqual(100);
    expect(Math.min(...gaps(taken))).toBeGreaterThanOrEqual(50);
  });

  it.each([
    ['entries', { snapshotEveryEntries: 100, snapshotEveryBytes: off }],
    ['bytes', { snapshotEveryEntries: off, snapshotEveryBytes: kibibyte }],
  ])(
    'spaces out the snapshots of a large state so that they write at most twice as many bytes as the log (snapshot threshold in %s)',
    (_, limits) => {
      const stateBytes = 200 * kibibyte;

      const taken = positions('a', limits, { entries: 5000, entryBytes: kibibyte, stateBytes });

      expect(taken.length * stateBytes).toBeLessThanOrEqual(2 * 5000 * kibibyte + stateBytes);
      expect(taken.length).toBeGreaterThan(20);
    },
  );

  it.each([
    [10, 1024],
    [8192, 8192],
  ])('lets the job records that follow a snapshot of %i KiB grow to between half and all of %i KiB', (state, log) => {
    const limits = { snapshotEveryEntries: 50_000, snapshotEveryBytes: 64 * kibibyte * kibibyte };
    const run = { entries: 20_000, entryBytes: kibibyte, stateBytes: state * kibibyte };

    const later = gaps(positions('a', limits, { ...run, kind: 'noop' })).slice(1);

    expect(later.length).toBeGreaterThan(1);
    expect(Math.max(...later)).toBeLessThanOrEqual(log);
    expect(Math.min(...later)).toBeGreaterThanOrEqual(log / 2);
    expect(positions('a', limits, run)).toEqual([]);
  });

  it.each(['command', 'noop'] as const)('takes no snapshot of %s entries if both thresholds are disabled', (kind) => {
    expect(
      positions(
        'a',
        { snapshotEveryEntries: off, snapshotEveryBytes: off },
        { entries: 2000, entryBytes: kibibyte, stateBytes: 1, kind },
      ),
    ).toEqual([]);
  });

  it('makes replicas that apply the same entries take snapshots at different indexes', () => {
    const limits = { snapshotEveryEntries: 1000, snapshotEveryBytes: off };
    const run = { entries: 100_000, entryBytes: 100, stateBytes: 1 };
    const [a, b, c] = ['order-1', 'order-2', 'order-3'].map((replica) => positions(replica, limits, run)) as [
      number[],
      number[],
      number[],
    ];
    // Snapshots less than 20 entries apart count as simultaneous. That is a fiftieth of the threshold, and stands for
    // the entries that are applied while one replica writes a snapshot.
    const isNear = (taken: readonly number[], index: number): boolean =>
      taken.some((other) => Math.abs(other - index) < 20);

    const allAtOnce = a.filter((index) => isNear(b, index) && isNear(c, index));
    const twoAtOnce = a.filter((index) => isNear(b, index));

    expect(a.length).toBeGreaterThan(100);
    expect(allAtOnce).toEqual([]);
    expect(twoAtOnce.length).toBeLessThan(a.length / 10);
  });

  it('takes the next snapshot at the same index whether or not its replica restarted from a snapshot', () => {
    const limits = { snapshotEveryEntries: 100, snapshotEveryBytes: off };
    const run = { entries: 1000, entryBytes: 1, stateBytes: 1 };
    const [first, second] = positions('a', limits, run) as [number, number];
    const restarted = new SnapshotSchedule(limits, 'a');

    restarted.restored({ index: first as LogIndex, term: 1 as Term, data: new Uint8Array(1) });
    let index: number = first;
    while (!restarted.isDue)
      restarted.applied({ index: ++index as LogIndex, term: 1 as Term, kind: 'command', data: new Uint8Array(1) });

    expect(index).toBe(second);
  });

  it('takes the next snapshot early after restoring one that was not split into parts, because a single blob is costly to load at each start', () => {
    const schedule = new SnapshotSchedule({ snapshotEveryEntries: 100, snapshotEveryBytes: off }, 'a');
    const snapshot = { index: 5 as LogIndex, term: 1 as Term, data: new Uint8Array(kibibyte) };
    const entry = { index: 6 as LogIndex, term: 1 as Term, kind: 'command', data: new Uint8Array(1) } satisfies Entry;

    const dueAfterTen = [false, true].map((isWhole) => {
      schedule.restored(snapshot, { isWhole });
      for (let count = 0; count < 10; count++) schedule.applied(entry);
      return schedule.isDue;
    });

    expect(dueAfterTen).toEqual([false, true]);
  });
});
