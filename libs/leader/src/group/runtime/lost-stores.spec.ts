import { describe, expect, it } from '@jest/globals';
import type { ReplicaId, Term } from '@quorumkit/raft';
import type { FileLogStore } from '../../log-store/file-log-store.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { SimulatedDisk } from '../../../test/log-store/simulated-disk.js';
import type { GroupMember } from '../../primitives/member.js';
import { Notes } from '../../../test/state-machines/notes.js';
import { type ClusterMember, InMemoryCluster, type MemberStorage } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { type PeerHistory, decideFirstStart, isEmptyStore, prepareEmptyStore } from './first-start.js';
import { leaderOf, stopAfterTest } from '../../../test/manual-cluster.js';
import { simulatedStore } from '../../../test/log-store/simulated-store.js';

function setUp(storage?: (id: string) => MemberStorage) {
  const clock = new ManualClock(1000);
  const stores = new Map<string, MemoryLogStore>();
  const waiting: string[] = [];
  const lost: string[] = [];
  const inMemory = (id: string): MemberStorage => {
    const store = new MemoryLogStore({ name: id });
    stores.set(id, store);
    return { newStore: () => store, crash: () => store.crash() };
  };
  const cluster = new InMemoryCluster<Notes>({
    stateMachine: () => new Notes(),
    clock,
    firstStart: 'ask',
    storage: storage ?? inMemory,
    observer: (id) => ({
      waitingForMembers: (silent) => void waiting.push(`${id} waits for ${silent.join()}`),
      storeLost: () => void lost.push(id),
    }),
  });
  stopAfterTest(cluster);
  const leader = (): Promise<ClusterMember<Notes>> => leaderOf(clock, cluster);
  const write = async (note: string): Promise<void> => {
    let written = false;
    void (await leader()).log.propose(note).then(() => (written = true));
    await clock.until(() => written, `${note} to be written`);
  };
  const wipe = async (id: string): Promise<void> => {
    await cluster.crash(id);
    stores.get(id)?.wipe();
  };
  const kinds = (): (string | undefined)[] =>
    cluster.ids.map((id) => cluster.leader?.membership.members().find((member) => member.id === id)?.kind);
  return { clock, cluster, stores, waiting, lost, leader, write, wipe, kinds };
}

describe('a group that starts for the first time', () => {
  it('starts when all members are up, in whatever order they start', async () => {
    const { clock, cluster, leader, write, waiting, lost } = setUp();
    await cluster.startMember('r3');
    await cluster.startMember('r1');
    await clock.advance(5000);
    expect(cluster.members.map(({ election }) => election.state().role)).toEqual(['stopped', 'stopped', 'stopped']);

    await cluster.startMember('r2');
    await leader();
    await write('a');
    await clock.advance(300);

    expect(cluster.members.map(({ stateMachine }) => stateMachine.notes)).toEqual([['a'], ['a'], ['a']]);
    expect([waiting.includes('r3 waits for r2'), lost]).toEqual([true, []]);
  });

  it('survives losing its first leader immediately, even if one member was checking for an existing group during the election', async () => {
    const { clock, cluster, leader, write, lost, kinds } = setUp();
    await cluster.startMember('r1');
    await clock.advance(200);
    await cluster.startMember('r2');
    await clock.advance(800);
    await cluster.startMember('r3');
    await clock.until(() => cluster.member('r1').election.state().role === 'follower', 'r1 to take part');
    cluster.member('r3').election.nominate();
    await leader();
    expect(cluster.member('r2').election.state().role).toBe('stopped');

    await clock.until(() => cluster.member('r2').election.state().leader === 'r3', 'r2 to take part');
    await cluster.crash('r3');
    await write('a');

    expect([lost, kinds()]).toEqual([[], ['voter', 'voter', 'voter']]);
  });

  it('lets a member that starts late fetch the entries that it missed', async () => {
    const { clock, cluster, write, kinds } = setUp();
    await cluster.start();
    await write('a');
    await cluster.crash('r1');
    await write('b');

    await cluster.startMember('r1');
    await clock.until(() => cluster.member('r1').stateMachine.notes.length === 2, 'r1 to catch up');

    expect(kinds()).toEqual(['voter', 'voter', 'voter']);
  });
});

describe('a member whose disk was lost', () => {
  it('rejoins as a non-voter, fetches the whole log, and then becomes a voter again', async () => {
    const { clock, cluster, write, wipe, lost, stores, kinds } = setUp();
    await cluster.start();
    for (const note of ['a', 'b', 'c']) await write(note);

    await wipe('r1');
    await cluster.startMember('r1');
    await clock.until(() => kinds()[0] === 'returning', 'r1 to be taken out');
    await clock.until(() => kinds()[0] === 'voter', 'r1 to be a voter again');

    expect([lost, cluster.member('r1').stateMachine.notes]).toEqual([['r1'], ['a', 'b', 'c']]);
    expect(stores.get('r1')?.durableState().storeId).toBeGreaterThan(0);
    await write('d');
    await cluster.crash('r3');
    await write('e');
    expect(cluster.member('r1').stateMachine.notes.slice(0, 4)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('does not help to elect a leader that lacks committed entries', async () => {
    const { clock, cluster, write, wipe } = setUp();
    await cluster.start();
    await write('a');
    await clock.advance(300);
    cluster.network.isolate('r1', cluster.ids);
    await write('committed by r2 and r3');

    // r2 loses its disk and r3 is down. r1, which missed the entry, would form a majority with the empty r2.
    await wipe('r2');
    await cluster.crash('r3');
    cluster.network.heal();
    await cluster.startMember('r2');
    await clock.advance(20_000);
    expect(cluster.leader).toBeUndefined();

    await cluster.startMember('r3');
    await write('c');
    await clock.advance(3000);
    for (const { stateMachine } of cluster.members)
      expect(stateMachine.notes).toEqual(['a', 'committed by r2 and r3', 'c']);
  });

  it('does not start a new group with a member that has never run, while the member with the log is down', async () => {
    const { clock, cluster, write, wipe, kinds } = setUp();
    await cluster.start();
    await write('a');
    await wipe('r1');
    await wipe('r2');
    await cluster.crash('r3');

    await cluster.startMember('r1');
    await cluster.startMember('r2');
    await clock.advance(20_000);

    expect([cluster.leader, cluster.member('r1').election.state().role]).toEqual([undefined, 'stopped']);
    // Two of the three stores are lost. r3 proves that the group exists, but there is no majority, so no leader is
    // elected.
    await cluster.startMember('r3');
    await clock.advance(20_000);
    expect([cluster.leader, kinds()]).toEqual([undefined, [undefined, undefined, undefined]]);
  });
});

describe('a member whose log store is empty', () => {
  it('reports that its group already has a log as soon as it learns this, even before it receives any entry', async () => {
    const { clock, cluster, write, wipe } = setUp();
    await cluster.start();
    await write('a');
    await wipe('r1');
    cluster.network.filter = ({ to }) => to !== 'r1';

    await cluster.startMember('r1');
    await clock.advance(300);

    const { replica } = cluster.member('r1');
    expect([replica?.history, replica?.status?.lastLogIndex]).toEqual(['some', 0]);
  });

  it('starts no election, and rejects requests to campaign with a reason, until it knows whether the group is new', async () => {
    const { clock, cluster } = setUp();
    await cluster.startMember('r1');
    await clock.advance(300);

    const { replica } = cluster.member('r1');

    expect(replica?.history).toBe('none');
    expect(replica?.hint({ kind: 'nominate', observedTerm: 0 as Term })).toMatch(/does not know yet whether/);
    await clock.advance(20_000);
    expect(cluster.member('r1').election.state()).toMatchObject({ role: 'stopped', term: 0 });
  });
});

/** A member's log in files, one of which can be damaged. */
class FileStorage implements MemberStorage {
  readonly disk = new SimulatedDisk();

  newStore(): FileLogStore {
    return simulatedStore(this.disk, { onDamage: 'setAside' });
  }

  crash(): void {
    this.disk.kill();
  }

  flipBit(): void {
    const path = '/data/log.00000001.wal';
    const bytes = Buffer.from(this.disk.contents().get(path) ?? []);
    const at = bytes.indexOf('"b"');
    expect(at).toBeGreaterThan(0);
    bytes[at] = (bytes[at] as number) ^ 4;
    this.disk.overwrite(path, bytes);
  }
}

describe('a member whose log is damaged in the middle', () => {
  it.each(['r1', 'r3'])(
    'archives the damaged log, fetches everything from the leader, and becomes a voter again (member %s)',
    async (victim) => {
      const storages = new Map<string, FileStorage>();
      const storage = (id: string): FileStorage => {
        const made = new FileStorage();
        storages.set(id, made);
        return made;
      };
      const { clock, cluster, write, kinds } = setUp(storage);
      await cluster.start();
      for (const note of ['a', 'b', 'c', 'd']) await write(note);
      await clock.advance(300);
      await cluster.crash(victim);
      storages.get(victim)?.flipBit();

      await cluster.startMember(victim);
      await clock.until(
        () => cluster.leader !== undefined && cluster.member(victim).stateMachine.notes.length === 4,
        'it to have everything',
      );
      await clock.until(() => kinds().every((kind) => kind === 'voter'), 'it to be a voter again');

      const { disk } = storages.get(victim) as FileStorage;
      expect([...disk.contents().keys()].filter((path) => /damaged-log-.*wal$/.test(path))).toHaveLength(1);
      // The recovered member votes again, so the group still has a majority after another member crashes.
      await cluster.crash(victim === 'r1' ? 'r3' : 'r2');
      await write('e');
      expect(cluster.member(victim).stateMachine.notes.slice(0, 4)).toEqual(['a', 'b', 'c', 'd']);
    },
  );
});

describe("decideFirstStart, which determines whether a member's empty log store means a new group or a lost disk,", () => {
  const others: GroupMember[] = ['b', 'c'].map((id) => ({ id, url: `http://${id}`, priority: 1, kind: 'voter' }));
  const none = (term = 0, bootId?: string): PeerHistory => ({ history: 'none', term, bootId });
  const some: PeerHistory = { history: 'some', term: 4 };
  const someSince = (...beganWith: string[]): PeerHistory => ({ ...some, beganWith });
  const newGroup = (term = 0, ...beganWith: string[]) => ({ kind: 'newGroup', term, beganWith });
  const unknown: PeerHistory = { history: 'unknown', term: 0 };

  /** Runs `decideFirstStart` with one list of peer responses per poll, repeating the last. `undefined`: no response. */
  async function decide(...rounds: (PeerHistory | undefined)[][]) {
    const clock = new ManualClock();
    let requested = 0;
    const query = (member: GroupMember): Promise<PeerHistory> => {
      const round = rounds[Math.min(Math.floor(requested++ / others.length), rounds.length - 1)];
      const peer = round?.[others.indexOf(member)];
      return peer === undefined ? Promise.reject(new Error('silent')) : Promise.resolve(peer);
    };
    let found: unknown = 'undecided';
    void decideFirstStart({
      others,
      bootId: 'a1',
      clock,
      query,
      isStopped: () => false,
      waiting: () => undefined,
    }).then((decision) => (found = decision));
    await clock.advance(10_000);
    return found;
  }

  const cases: [string, (PeerHistory | undefined)[][], unknown][] = [
    ['decides on a new group when all other members are empty', [[none(), none()]], newGroup()],
    [
      'decides on a new group and records the boot ids that the other empty members report',
      [[none(0, 'b1'), none(0, 'c1')]],
      newGroup(0, 'b1', 'c1'),
    ],
    [
      'decides on a new group when all other members are empty and one is already campaigning',
      [[none(), none(3)]],
      newGroup(3),
    ],
    ['decides on a lost disk when another member has a log', [[none(), some]], { kind: 'lostStore', witness: 'c' }],
    [
      'decides on a lost disk when one member has a log and the other does not respond',
      [[some, undefined]],
      { kind: 'lostStore', witness: 'b' },
    ],
    [
      'decides on a new group when a member started its log after seeing this same process empty',
      [[undefined, someSince('a1', 'b1')]],
      newGroup(4, 'a1', 'b1'),
    ],
    [
      'decides on a lost disk when a member started its log after seeing an earlier run of this member empty',
      [[none(), someSince('a0', 'b1')]],
      { kind: 'lostStore', witness: 'c' },
    ],
    ['stays undecided while a member does not respond', [[none(), undefined]], 'undecided'],
    ['stays undecided while a member has not opened its store', [[none(), unknown]], 'undecided'],
    [
      'decides on a new group once a late member also reports an empty store',
      [
        [none(), undefined],
        [none(), none()],
      ],
      newGroup(),
    ],
    // Member b had no log at the first poll, but c's vote may have made b leader before c responded to the second.
    [
      'stays undecided when the other members report empty stores only in different polling rounds',
      [
        [none(), undefined],
        [undefined, none()],
        [undefined, undefined],
      ],
      'undecided',
    ],
  ];
  it.each(cases)('%s (three members)', async (_, rounds, expected) => {
    expect(await decide(...rounds)).toEqual(expected);
  });

  it('leads to a stored self-vote if a new group is already holding an election, so that the member cannot vote twice in that term', async () => {
    const store = new MemoryLogStore();
    const stored = await store.open();

    const prepared = await prepareEmptyStore(
      store,
      stored,
      { kind: 'newGroup', term: 3 as Term, beganWith: [] },
      'a' as ReplicaId,
    );

    expect(prepared.hardState).toEqual({ term: 3, votedFor: 'a' });
    expect(store.durableState()).toMatchObject({ hardState: { term: 3, votedFor: 'a' } });
    expect(isEmptyStore(store.durableState())).toBe(false);
  });

  it('leads to a new, persisted log store id after a lost disk, so that the group treats the member as a different server', async () => {
    const store = new MemoryLogStore({ newStoreId: () => 7 });
    const stored = await store.open();

    const prepared = await prepareEmptyStore(store, stored, { kind: 'lostStore', witness: 'b' }, 'a' as ReplicaId);

    expect([prepared.storeId, store.durableState().storeId]).toEqual([7, 7]);
  });
});
