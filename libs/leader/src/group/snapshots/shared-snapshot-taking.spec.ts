import { describe, expect, it } from '@jest/globals';
import type { Entry, LogIndex, Term } from '@quorumkit/raft';
import { AppliedState } from '../replicated-log/applied-state.js';
import { Applier } from '../replicated-log/applier.js';
import { encodeCommand } from '../replicated-log/command-envelope.js';
import { SnapshotSchedule } from './snapshot-schedule.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { GroupDriver } from '../runtime/group-driver.js';
import { SharedSnapshotTaking } from './shared-snapshot-taking.js';
import { noExtensionState } from '../../../test/no-extension-state.js';

const everyEntries = 100;

function setUp({ leads = false, cells = 1, newest = (): number | undefined => undefined } = {}) {
  const clock = new ManualClock();
  const rows: number[] = [];
  // A filler value for the snapshot. Serializing it advances the manual clock by 0.02 ms, to simulate encoding time.
  const cell = { toJSON: () => (clock.jump(0.02), 0) };
  const state = new AppliedState(
    {
      apply: ({ command }) => rows.push(command as number),
      snapshot: () => ({ rows, cells: Array.from({ length: cells }, () => cell) }),
      restore: () => undefined,
    },
    { resultsMax: 10, resultTtlMs: 1000 },
    noExtensionState,
  );
  const taken: { readonly index: number; readonly rows: number }[] = [];
  const failures: unknown[] = [];
  let polls = 0;
  const useNewest = async (): Promise<number | undefined> => {
    polls++;
    return Promise.resolve().then(newest);
  };
  const driver = {
    status: () => ({ role: leads ? 'leader' : 'follower' }),
    snapshots: { isSaving: false, useNewest },
  } as unknown as GroupDriver;
  const schedule = new SnapshotSchedule({ snapshotEveryEntries: everyEntries, snapshotEveryBytes: 0 }, 'a');
  const snapshots = new SharedSnapshotTaking(state, schedule, clock, {
    observer: {},
    driver: () => driver,
    applier: () => applier,
    compacted: () => undefined,
    failed: (error) => failures.push(error),
    taken: ({ index, data }) => {
      const { state: written } = JSON.parse(Buffer.from(data).toString()) as { state: { rows: number[] } };
      taken.push({ index, rows: written.rows.length });
    },
  });
  const applier: Applier = new Applier(state, clock, 8, {
    applied: (entry) => schedule.applied(entry),
    progressed: () => snapshots.takeIfDue(),
    failed: (error) => failures.push(error),
  });
  const commit = (count: number): void => {
    const first = state.appliedIndex + applier.backlog + 1;
    const data = encodeCommand({ stamp: { wallMs: 1, term: 1, leadingMs: 0 }, key: undefined, commandJson: '1' });
    const entryAt = (index: number): Entry => ({ index: index as LogIndex, term: 1 as Term, kind: 'command', data });
    applier.enqueue(Array.from({ length: count }, (_, offset) => entryAt(first + offset)));
  };
  return { clock, taken, failures, commit, state, looks: () => polls };
}

describe('snapshots that are stored on PostgreSQL or etcd for all members', () => {
  it('are serialized in time slices, between which all work except applying commands continues', async () => {
    const { clock, taken, commit, state } = setUp({ cells: 10_000 });

    commit(everyEntries);
    let turns = 0;
    const work = (): void => {
      if (taken.length > 0) return;
      turns++;
      if (turns === 2) commit(5);
      clock.defer(work);
    };
    clock.defer(work);
    await clock.settle();

    expect(turns).toBeGreaterThan(4);
    expect(taken).toEqual([{ index: everyEntries, rows: everyEntries }]);
    expect(state.appliedIndex).toBe(everyEntries + 5);
  });

  it('are taken by followers, and by the leader only if no follower takes them', async () => {
    const follower = setUp();
    const leader = setUp({ leads: true });

    for (const { commit, clock } of [follower, leader]) {
      for (let entry = 1; entry < everyEntries; entry++) commit(1);
      await clock.settle();
    }
    expect([follower.taken.length, leader.taken.length]).toEqual([1, 0]);

    for (let entry = 0; entry < everyEntries; entry++) leader.commit(1);
    await leader.clock.settle();
    expect(leader.taken).toHaveLength(1);
  });

  it('are not taken if another member has already saved one', async () => {
    const { clock, taken, commit, looks: polls } = setUp({ newest: () => 90 });

    commit(everyEntries);
    await clock.settle();

    expect([polls(), taken]).toEqual([1, []]);
  });

  it('are postponed while the server does not respond, without polling the server constantly', async () => {
    let isAway = true;
    const {
      clock,
      taken,
      failures,
      commit,
      looks: polls,
    } = setUp({
      newest: () => {
        if (isAway) throw new Error('away');
        return undefined;
      },
    });

    for (let entry = 0; entry < 2 * everyEntries; entry++) commit(1);
    await clock.settle();
    commit(1);
    await clock.settle();
    expect([polls(), taken, failures]).toEqual([1, [], []]);

    isAway = false;
    await clock.advance(1000);
    commit(1);
    await clock.settle();
    expect(taken).toHaveLength(1);
  });
});
