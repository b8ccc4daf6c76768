import { afterEach, describe, expect, it } from '@jest/globals';
import { NotLeaderError } from '../../primitives/errors/leader-errors.js';
import type { FileLogStore } from '../../log-store/file-log-store.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { FaultyFileOps } from '../../log-store/testing/faulty-file-ops.js';
import { keepNothing, SimulatedDisk } from '../../../test/log-store/simulated-disk.js';
import { Notes } from '../../../test/state-machines/notes.js';
import {
  type ClusterMember,
  InMemoryCluster,
  type InMemoryClusterOptions,
  type MemberStorage,
} from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { ReplicaObserver } from './replica-observer.js';
import { leaderOf, outcome } from '../../../test/manual-cluster.js';
import { simulatedStore } from '../../../test/log-store/simulated-store.js';

type Cluster = InMemoryCluster<Notes>;
type Member = ClusterMember<Notes>;
const running: { readonly clock: ManualClock; readonly cluster: Cluster }[] = [];

afterEach(async () => {
  for (const { clock, cluster } of running.splice(0)) {
    // Stopping the cluster waits for disk syncs, which complete only when the manual clock advances.
    let stopped = false;
    void cluster.stop().then(() => (stopped = true));
    while (!stopped) await clock.advance(1000);
    expect(cluster.fatalErrors).toEqual([]);
  }
});

async function startCluster(
  clock: ManualClock,
  options: Omit<InMemoryClusterOptions<Notes>, 'clock' | 'stateMachine'>,
): Promise<Cluster> {
  const cluster = new InMemoryCluster<Notes>({ stateMachine: () => new Notes(), clock, ...options });
  running.push({ clock, cluster });
  await cluster.start();
  await leaderOf(clock, cluster);
  await clock.advance(300);
  return cluster;
}

const write = (clock: ManualClock, { log }: Member, note: string): Promise<unknown> =>
  outcome(clock, log.propose(note));
const counts = (cluster: Cluster): number[] => cluster.members.map(({ stateMachine }) => stateMachine.notes.length);

/** A member's log in files on a simulated disk that can be filled. */
class FileStorage implements MemberStorage {
  readonly disk = new SimulatedDisk();
  readonly files = new FaultyFileOps(this.disk);

  constructor(private readonly clock: ManualClock) {}

  newStore(onCondition: Parameters<MemberStorage['newStore']>[0]): FileLogStore {
    const pause = (ms: number): Promise<void> =>
      new Promise((resolve) => this.clock.setTimer(this.clock.now() + ms, resolve));
    return simulatedStore(this.disk, { segmentBytesMax: 4096, claimBytes: 512, files: this.files, onCondition, pause });
  }

  crash(): void {
    this.disk.crash(keepNothing);
  }

  fill(): void {
    this.files.plan = ({ operation, bytes, offset }) => {
      if (operation === 'create') return { kind: 'fail', code: 'ENOSPC' };
      // Let writes at offset 0 succeed: `AcknowledgedNote` overwrites its 16-byte file in place, needing no new space.
      return operation === 'write' && offset > 0
        ? { kind: bytes > 40 ? 'torn' : 'fail', bytes: 20, code: 'ENOSPC' }
        : undefined;
    };
  }

  free(): void {
    this.files.plan = () => undefined;
  }
}

async function onFiles(options: Partial<InMemoryClusterOptions<Notes>> = {}) {
  const clock = new ManualClock(1000);
  const storages = new Map<string, FileStorage>();
  const storage = (id: string): FileStorage => {
    const made = new FileStorage(clock);
    storages.set(id, made);
    return made;
  };
  const cluster = await startCluster(clock, { ...options, storage });
  return { clock, cluster, disk: (id: string) => storages.get(id) as FileStorage };
}

describe('a leader whose log files are missing', () => {
  it('transfers leadership, accepts no entries and reports the obstacle', async () => {
    const { clock, cluster } = await onFiles();
    const first = cluster.leader as Member;

    first.replica?.storeConditionChanged('missing');
    await clock.until(() => cluster.leader !== undefined && cluster.leader.id !== first.id, 'another leader');
    await write(clock, cluster.leader as Member, 'after');
    await clock.advance(500);

    expect(first.replica?.obstacle()?.kind).toBe('filesMissing');
    expect(first.stateMachine.notes).toEqual([]);
    expect(cluster.leader?.stateMachine.notes).toEqual(['after']);
  });
});

describe('a disk that fills up', () => {
  it('makes the leader transfer leadership and stay as a follower, and loses no acknowledged write', async () => {
    const { clock, cluster, disk } = await onFiles();
    const first = cluster.leader as Member;
    const acknowledged: string[] = [];
    const propose = (member: Member, note: string): Promise<void> =>
      member.log.propose(note).then(
        () => void acknowledged.push(note),
        () => undefined,
      );
    for (let count = 0; count < 20; count++) await outcome(clock, propose(first, `before ${count}`));

    disk(first.id).fill();
    await outcome(clock, Promise.all(Array.from({ length: 20 }, (_, count) => propose(first, `while ${count}`))));
    await clock.until(() => cluster.leader !== undefined && cluster.leader.id !== first.id, 'another leader');
    const second = cluster.leader as Member;
    for (let count = 0; count < 30; count++) await outcome(clock, propose(second, `after ${count}`));

    expect(first.replica?.storeCondition).toBe('full');
    expect(first.election.state().role).toBe('follower');
    expect(acknowledged.filter((note) => note.startsWith('after'))).toHaveLength(30);
    expect(second.stateMachine.notes).toEqual(expect.arrayContaining(acknowledged));
    // The former leader's in-memory log stopped growing when its disk became full.
    expect(first.election.state().lastLogIndex).toBeLessThan(60);

    disk(first.id).free();
    await clock.until(
      () => first.stateMachine.notes.length === second.stateMachine.notes.length,
      'the first to catch up',
    );
    expect(first.replica?.storeCondition).toBe('writable');
    for (const id of cluster.ids) await cluster.crash(id);
    await cluster.start();
    await leaderOf(clock, cluster);
    await clock.advance(500);
    for (const { stateMachine } of cluster.members)
      expect(stateMachine.notes).toEqual(expect.arrayContaining(acknowledged));
    expect(new Set(counts(cluster)).size).toBe(1);
  });

  it.each([
    ['during segment rotation', {}],
    ['during snapshots', { limits: { snapshotEveryEntries: 5 }, tuning: { trailingEntries: 0 } }],
  ])('repeatedly %s causes no member to lose an acknowledged write', async (_, options) => {
    const { clock, cluster, disk } = await onFiles(options);
    const acknowledged: string[] = [];
    for (let round = 0; round < 12; round++) {
      const leader = await leaderOf(clock, cluster);
      const victim = disk(cluster.ids[round % 3] as string);
      victim.fill();
      for (let count = 0; count < 6; count++) {
        const note = `${round}.${count}`;
        await outcome(
          clock,
          leader.log.propose(note, { deadline: clock.now() + 100 }).then(
            () => void acknowledged.push(note),
            () => undefined,
          ),
        );
      }
      victim.free();
      await clock.advance(7000);
      await cluster.crash(cluster.ids[(round + 1) % 3] as string);
      await cluster.startMember(cluster.ids[(round + 1) % 3] as string);
    }
    await leaderOf(clock, cluster);
    await clock.advance(8000);

    expect(acknowledged.length).toBeGreaterThan(30);
    for (const { stateMachine } of cluster.members)
      expect(stateMachine.notes).toEqual(expect.arrayContaining(acknowledged));
    expect(new Set(counts(cluster)).size).toBe(1);
  });

  it('makes the leader reject proposals immediately, with an error that says they were not applied', async () => {
    const { clock, cluster, disk } = await onFiles();
    const leader = cluster.leader as Member;
    disk(leader.id).fill();
    leader.log.propose('lost?').catch(() => undefined);
    await clock.until(() => leader.replica?.storeCondition === 'full', 'the disk to be full');

    const rejected = leader.log.propose('x');

    await expect(rejected).rejects.toThrow(NotLeaderError);
    await expect(rejected).rejects.toMatchObject({ definite: true });
  });

  it('keeps a replica from campaigning, even on request, until there is free space', async () => {
    const { clock, cluster, disk } = await onFiles();
    const { id } = cluster.leader as Member;
    disk(id).fill();
    (cluster.leader as Member).log.propose('x').catch(() => undefined);
    await clock.until(() => cluster.leader !== undefined && cluster.leader.id !== id, 'another leader');
    const { replica, election } = cluster.member(id);
    const { term } = election.state();

    for (const other of cluster.ids) if (other !== id) cluster.network.isolate(other, cluster.ids);
    await clock.advance(10_000);
    expect(replica?.hint({ kind: 'nominate', observedTerm: term as never })).toBe('its disk is full');
    expect([election.state().role, election.state().term]).toEqual(['follower', term]);

    disk(id).free();
    cluster.network.heal();
    await clock.until(() => cluster.leader?.id === id, 'it to lead again, for its priority', 60_000);
  });

  it('makes a single-member group step down, and lead again with all acknowledged writes once there is space', async () => {
    const { clock, cluster, disk } = await onFiles({ size: 1 });
    const only = cluster.leader as Member;
    await write(clock, only, 'a');
    disk('r1').fill();
    const stuck = outcome(clock, only.log.propose('b'));

    await expect(stuck).rejects.toMatchObject({ code: 'INDETERMINATE' });
    await clock.advance(3000);
    expect(cluster.leader).toBeUndefined();
    disk('r1').free();
    await leaderOf(clock, cluster);
    await write(clock, only, 'c');

    expect(only.stateMachine.notes).toEqual(['a', 'b', 'c']);
  });
});

/** Starts members whose disk sync latency the test controls. */
async function onSlowDisks(options: Partial<InMemoryClusterOptions<Notes>> = {}) {
  const clock = new ManualClock(1000);
  const syncMs = new Map<string, number>();
  const elections: string[] = [];
  const transfers: string[] = [];
  const storage = (id: string): MemberStorage => {
    const store = new MemoryLogStore({
      name: id,
      sync: () => new Promise((resolve) => clock.setTimer(clock.now() + (syncMs.get(id) ?? 1), resolve)),
    });
    return { newStore: () => store, crash: () => store.crash() };
  };
  const observer = (id: string): ReplicaObserver => ({
    trace: (event) => {
      if (event.kind === 'electionStarted') elections.push(`${id}: ${event.why}`);
      if (event.kind === 'transferStarted') transfers.push(`${id} to ${event.target}`);
    },
  });
  const cluster = await startCluster(clock, { ...options, storage, observer });
  elections.length = 0;
  transfers.length = 0;
  /** Proposes a command on the current leader every 50 ms. */
  const load = async (ms: number): Promise<void> => {
    for (const end = clock.now() + ms; clock.now() < end; await clock.advance(50))
      cluster.leader?.log.propose('x').catch(() => undefined);
  };
  return { clock, cluster, syncMs, elections, transfers, load };
}

describe('a slow disk', () => {
  it('that hangs on the leader: heartbeats continue, and leadership is transferred before any follower campaigns', async () => {
    const { cluster, syncMs, elections, load } = await onSlowDisks();
    const first = (cluster.leader as Member).id;
    syncMs.set(first, 60_000);

    await load(1500);
    const stillLeads = [cluster.leader?.id, [...elections]];
    await load(2500);

    expect(stillLeads).toEqual([first, []]);
    expect(cluster.leader?.id).toBe('r2');
    expect(elections).toEqual(['r2: leader r3 transfers leadership']);
  });

  it('that stalls repeatedly makes the leader transfer leadership and not take it back while the stalls continue', async () => {
    const { cluster, syncMs, elections, load } = await onSlowDisks({ tuning: { priorityTakeoverStableMs: 2000 } });
    syncMs.set('r3', 700);

    await load(30_000);
    expect(elections).toEqual(['r2: leader r3 transfers leadership']);

    syncMs.set('r3', 1);
    await load(10_000);
    expect(cluster.leader?.id).toBe('r3');
  });

  it('on every member does not cause a leadership transfer, because a transfer would not help', async () => {
    const { cluster, syncMs, elections, transfers, load } = await onSlowDisks();
    for (const id of cluster.ids) syncMs.set(id, 700);

    await load(30_000);

    expect([cluster.leader?.id, elections, transfers]).toEqual(['r3', [], []]);
  });

  it('on a leader whose successor cannot take over: the leader keeps leading, and retries the transfer with backoff', async () => {
    const { cluster, syncMs, transfers, load } = await onSlowDisks();
    syncMs.set('r3', 700);
    await load(1000);
    // Drop only TimeoutNow, so that the followers look healthy to the leader (r3), but none of them takes over.
    cluster.network.filter = ({ message }) => message.kind !== 'timeoutNowRequest';

    await load(60_000);

    expect(cluster.member('r3').election.state()).toMatchObject({ role: 'leader', term: 1 });
    expect(transfers.length).toBeGreaterThanOrEqual(2);
    expect(transfers.length).toBeLessThanOrEqual(5);
  });

  it('that made leadership transfers fail leaves no retry delay once it recovers, so a higher-priority member takes over promptly', async () => {
    const { clock, cluster, syncMs, transfers, load } = await onSlowDisks({
      tuning: { priorityTakeoverStableMs: 5000 },
    });
    await outcome(clock, (cluster.leader as Member).election.transferLeadership('r2'));
    await leaderOf(clock, cluster);
    cluster.network.filter = ({ message }) => message.kind !== 'timeoutNowRequest';
    syncMs.set('r2', 700);
    await load(60_000);
    transfers.length = 0;

    syncMs.set('r2', 1);
    await load(2000);
    cluster.network.filter = () => true;
    await load(6000);

    expect([cluster.leader?.id, transfers]).toEqual(['r3', ['r2 to r3']]);
  });

  it('on a follower: no member campaigns, and the group continues without that follower', async () => {
    const { cluster, syncMs, elections, load } = await onSlowDisks();
    syncMs.set('r1', 20_000);

    await load(15_000);

    expect([cluster.leader?.id, elections]).toEqual(['r3', []]);
    expect(cluster.member('r2').stateMachine.notes.length).toBeGreaterThan(250);
  });

  it('on the leader causes @OnDeposed to run before leadership is transferred', async () => {
    const events: string[] = [];
    const roles = new Map<string, () => string>();
    const hooks = (id: string) => ({ deposed: async () => void events.push(`${id} deposed as ${roles.get(id)?.()}`) });
    const set = await onSlowDisks({ hooks });
    for (const { id, election } of set.cluster.members) roles.set(id, () => election.state().role);
    events.length = 0;
    set.syncMs.set('r3', 60_000);

    await set.load(4000);

    expect(events).toEqual(['r3 deposed as leader']);
  });
});
