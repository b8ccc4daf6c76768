import { describe, expect, it } from '@jest/globals';
import {
  ApplyError,
  BackpressureError,
  DeadlineExceededError,
  IndeterminateError,
  NotLeaderError,
  ProposalRejectedError,
} from '../../primitives/errors/leader-errors.js';
import type { CommittedEntry, StateMachine } from '../replicated-log/state-machine.js';
import { type ClusterMember, InMemoryCluster, type InMemoryClusterOptions } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { leaderOf, outcome, stopAfterTest } from '../../../test/manual-cluster.js';

/** A state machine that stores the `note` text of each command, and throws if that text is `poison`. */
class Notebook implements StateMachine<{ note: string }, number> {
  notes: string[] = [];
  times: number[] = [];

  apply(entry: CommittedEntry<{ note: string }>): number {
    if (entry.command.note === 'poison') throw new RangeError('this note cannot be written');
    this.notes.push(entry.command.note);
    this.times.push(entry.time);
    return this.notes.length;
  }

  snapshot(): unknown {
    return { notes: this.notes, times: this.times };
  }

  restore(snapshot: unknown): void {
    ({ notes: this.notes, times: this.times } = snapshot as { notes: string[]; times: number[] });
  }

  digest(): string {
    return this.notes.join();
  }
}

type Cluster = InMemoryCluster<Notebook>;
type Member = ClusterMember<Notebook>;

async function setUp(
  options: Partial<InMemoryClusterOptions<Notebook>> = {},
): Promise<{ clock: ManualClock; cluster: Cluster; leader: Member }> {
  const clock = (options.clock as ManualClock | undefined) ?? new ManualClock(1000);
  const cluster = new InMemoryCluster<Notebook>({ stateMachine: () => new Notebook(), ...options, clock });
  stopAfterTest(cluster);
  await cluster.start();
  return { clock, cluster, leader: await leaderOf(clock, cluster) };
}

const write = (clock: ManualClock, { log }: Member, note: string, key?: string): Promise<unknown> =>
  outcome(clock, log.propose({ note }, key === undefined ? {} : { key }));

const allNotes = (cluster: Cluster): string[] => cluster.members.map((member) => member.stateMachine.digest());

describe('a group of three replicas', () => {
  it('initially elects the replica with the highest priority, which the others follow', async () => {
    const { clock, cluster, leader } = await setUp();

    await clock.advance(300);

    expect(leader.id).toBe('r3');
    expect(cluster.members.map((member) => member.election.state().leader)).toEqual(['r3', 'r3', 'r3']);
    expect(cluster.members.map((member) => member.election.isLeader())).toEqual([false, false, true]);
  });

  it('applies proposals in the same order on every replica', async () => {
    const { clock, cluster, leader } = await setUp();

    const results = await outcome(clock, Promise.all(['a', 'b', 'c'].map((note) => leader.log.propose({ note }))));
    await clock.advance(300);

    expect(results.map(({ result, replayed }) => [result, replayed])).toEqual([
      [1, false],
      [2, false],
      [3, false],
    ]);
    expect(allNotes(cluster)).toEqual(['a,b,c', 'a,b,c', 'a,b,c']);
  });

  it('rejects proposals on a follower, names the leader and writes nothing', async () => {
    const { clock, cluster } = await setUp();
    await clock.advance(300);

    const rejected = cluster.member('r1').log.propose({ note: 'x' });

    await expect(rejected).rejects.toThrow(NotLeaderError);
    await expect(rejected).rejects.toMatchObject({
      code: 'NOT_LEADER',
      definite: true,
      leader: { id: 'r3', url: 'http://r3.invalid' },
    });
  });

  it('continues after the leader crashes, and the crashed replica catches up after its restart', async () => {
    const { clock, cluster, leader } = await setUp();
    await write(clock, leader, 'a');

    await cluster.crash('r3');
    const next = await leaderOf(clock, cluster);
    await write(clock, next, 'b');
    await cluster.startMember('r3');
    await clock.advance(1000);

    expect(next.id).toBe('r2');
    expect(allNotes(cluster)).toEqual(['a,b', 'a,b', 'a,b']);
  });

  it('transfers leadership back to a higher-priority replica that has been stable for a while', async () => {
    const { clock, cluster } = await setUp({ tuning: { priorityTakeoverStableMs: 2000 } });
    await cluster.crash('r3');
    await leaderOf(clock, cluster);

    await cluster.startMember('r3');
    await clock.advance(5000);

    expect(cluster.leader?.id).toBe('r3');
  });

  it('recovers all acknowledged entries when all replicas crash simultaneously', async () => {
    const { clock, cluster, leader } = await setUp();
    await outcome(clock, Promise.all(['a', 'b', 'c'].map((note) => leader.log.propose({ note }))));

    for (const id of cluster.ids) await cluster.crash(id);
    await cluster.start();
    await leaderOf(clock, cluster);
    await clock.advance(300);

    expect(allNotes(cluster)).toEqual(['a,b,c', 'a,b,c', 'a,b,c']);
  });

  it('makes a partitioned leader step down and report an unknown outcome for its pending proposal', async () => {
    const { clock, cluster, leader } = await setUp();
    cluster.network.isolate('r3', cluster.ids);

    const lost = write(clock, leader, 'lost');

    await expect(lost).rejects.toThrow(IndeterminateError);
    await expect(lost).rejects.toMatchObject({ definite: false, why: 'leadershipLost' });
    expect(leader.election.isLeader()).toBe(false);
  });

  it('rejects a proposal whose entry a later leader overwrote, and applies it on no replica', async () => {
    const { clock, cluster, leader } = await setUp();
    await clock.advance(200);
    cluster.network.isolate('r3', cluster.ids);
    let rejection: unknown;
    leader.log
      .propose({ note: 'lost' }, { deadline: clock.now() + 60_000 })
      .catch((error: unknown) => (rejection = error));
    await clock.settle();
    const [elected] = [cluster.member('r2')];
    await clock.until(() => elected.election.state().serving === true, 'r2 serving');
    await write(clock, elected, 'kept');

    cluster.network.heal();
    await clock.until(() => rejection !== undefined, 'a result');

    expect([IndeterminateError, ProposalRejectedError]).toContain((rejection as Error).constructor);
    await clock.advance(1000);
    expect(allNotes(cluster)).toEqual(['kept', 'kept', 'kept']);
  });

  it('returns false from isLeader on the first call after a pause longer than the lease', async () => {
    const { clock, leader } = await setUp();
    expect(leader.election.isLeader()).toBe(true);

    clock.jump(5000);

    expect(leader.election.state().role).toBe('leader');
    expect(leader.election.isLeader()).toBe(false);
  });

  it('confirms verifyLeader() with a quorum on the leader, and rejects the call on other replicas', async () => {
    const { clock, cluster, leader } = await setUp();

    const fence = await outcome(clock, leader.election.verifyLeader());

    expect(fence).toEqual({ group: 'test', term: leader.election.state().term });
    await expect(cluster.member('r1').election.verifyLeader()).rejects.toThrow(NotLeaderError);
  });

  it('rejects verifyLeader() on a partitioned leader', async () => {
    const { clock, cluster, leader } = await setUp();
    cluster.network.isolate('r3', cluster.ids);

    const verified = outcome(clock, leader.election.verifyLeader());

    await expect(verified).rejects.toThrow(NotLeaderError);
  });

  it('transfers leadership on request, and settles every proposal in flight', async () => {
    const { clock, cluster, leader } = await setUp();
    const proposals = Promise.all(['a', 'b', 'c'].map((note) => leader.log.propose({ note })));

    const transfer = leader.election.transferLeadership('r1');
    const results = await outcome(clock, proposals);
    await outcome(clock, transfer);
    await leaderOf(clock, cluster);

    expect(results.map(({ result }) => result)).toEqual([1, 2, 3]);
    expect(cluster.leader?.id).toBe('r1');
  });
});

describe('a leader that resigns', () => {
  it('still resolves its pending proposals when its successor commits them', async () => {
    const { clock, cluster, leader } = await setUp();
    await clock.advance(300);
    const proposals = Promise.all(['a', 'b'].map((note) => leader.log.propose({ note })));
    await clock.settle();

    await leader.election.resign();
    const results = await outcome(clock, proposals);

    expect(results.map(({ result }) => result)).toEqual([1, 2]);
    expect((await leaderOf(clock, cluster)).id).not.toBe(leader.id);
  });
});

describe('the leader of a group', () => {
  it('runs @OnElected only after everything committed was applied, and @OnDeposed before leadership is handed over', async () => {
    const events: string[] = [];
    const machines = new Map<string, Notebook>();
    const { clock, cluster, leader } = await setUp({
      hooks: (id) => ({
        elected: async () => void events.push(`${id} elected with ${machines.get(id)?.digest()}`),
        deposed: async () => {
          await new Promise<void>((resolve) => clock.setTimer(clock.now() + 50, resolve));
          events.push(`${id} deposed as ${roleOf(id)}`);
        },
      }),
    });
    const roleOf = (id: string): string => cluster.member(id).election.state().role;
    for (const { id, stateMachine } of cluster.members) machines.set(id, stateMachine);
    await write(clock, leader, 'a');

    await outcome(clock, leader.election.transferLeadership('r2'));
    await leaderOf(clock, cluster);

    expect(events.slice(-2)).toEqual(['r3 deposed as leader', 'r2 elected with a']);
  });

  it('stops serving before it transfers leadership to a higher-priority replica', async () => {
    const events: string[] = [];
    const { clock, cluster } = await setUp({
      tuning: { priorityTakeoverStableMs: 1000 },
      hooks: (id) => ({
        elected: async ({ term }) => void events.push(`${id} elected in ${term}`),
        deposed: async () => void events.push(`${id} deposed as ${cluster.member(id).election.state().role}`),
      }),
    });
    await cluster.crash('r3');
    await leaderOf(clock, cluster);
    events.length = 0;

    await cluster.startMember('r3');
    await clock.until(() => cluster.leader?.id === 'r3', 'r3 serving');

    expect(events).toEqual(['r2 deposed as leader', expect.stringContaining('r3 elected')]);
  });

  it('resigns when @OnElected throws, so that another replica leads', async () => {
    const { leader } = await setUp({
      hooks: (id) => ({ elected: () => (id === 'r3' ? Promise.reject(new Error('no database')) : Promise.resolve()) }),
    });

    expect(leader.id).not.toBe('r3');
  });
});

describe('a group that receives proposals with idempotency keys', () => {
  it('returns the first result for a repeated key, even after a leader change', async () => {
    const { clock, cluster, leader } = await setUp();
    const first = await write(clock, leader, 'a', 'key-1');

    const repeated = await write(clock, leader, 'a', 'key-1');
    await cluster.crash('r3');
    const next = await leaderOf(clock, cluster);
    const afterwards = await write(clock, next, 'a', 'key-1');

    expect(first).toMatchObject({ result: 1, replayed: false });
    expect(repeated).toEqual({ ...(first as object), replayed: true });
    expect(afterwards).toEqual({ ...(first as object), replayed: true });
    expect(next.stateMachine.digest()).toBe('a');
  });

  it('gives a second proposal the result of the proposal in flight with the same key', async () => {
    const { clock, leader } = await setUp();
    const before = leader.election.state().lastLogIndex;

    const both = await outcome(
      clock,
      Promise.all([leader.log.propose({ note: 'a' }, { key: 'k' }), leader.log.propose({ note: 'a' }, { key: 'k' })]),
    );

    expect(both.map(({ result, replayed }) => [result, replayed])).toEqual([
      [1, false],
      [1, true],
    ]);
    expect(leader.election.state().lastLogIndex - before).toBe(1);
  });

  it('expires a key after its TTL, measured by log timestamps, identically on every replica', async () => {
    const { clock, cluster, leader } = await setUp({ limits: { resultTtlMs: 60_000 } });
    await write(clock, leader, 'a', 'k');

    await clock.advance(61_000);
    const again = await write(clock, leader, 'a', 'k2');
    const afresh = await write(clock, leader, 'a', 'k');
    await clock.advance(300);

    expect(again).toMatchObject({ replayed: false });
    expect(afresh).toMatchObject({ result: 3, replayed: false });
    expect(allNotes(cluster)).toEqual(['a,a,a', 'a,a,a', 'a,a,a']);
  });
});

describe('propose()', () => {
  it('rejects if apply() throws, replays that error for a retry with the same key, and accepts later commands', async () => {
    const { clock, cluster, leader } = await setUp();

    await expect(write(clock, leader, 'poison', 'p')).rejects.toMatchObject({
      code: 'APPLY_FAILED',
      errorName: 'RangeError',
      replayed: false,
      definite: true,
    });
    await expect(write(clock, leader, 'poison', 'p')).rejects.toMatchObject({ code: 'APPLY_FAILED', replayed: true });
    await expect(write(clock, leader, 'poison')).rejects.toThrow(ApplyError);
    await write(clock, leader, 'a');
    await clock.advance(300);

    expect(allNotes(cluster)).toEqual(['a', 'a', 'a']);
  });

  it('rejects with a BackpressureError that names the limit that was reached', async () => {
    const { leader } = await setUp({ limits: { proposalsMax: 2 } });
    const waiting = [leader.log.propose({ note: 'a' }), leader.log.propose({ note: 'b' })];
    waiting.forEach((proposal) => proposal.catch(() => undefined));

    const rejected = leader.log.propose({ note: 'c' });

    await expect(rejected).rejects.toThrow(BackpressureError);
    await expect(rejected).rejects.toMatchObject({ limit: 'proposalsMax', definite: true });
  });

  const unusable: [string, unknown, object, string][] = [
    ['undefined', undefined, {}, 'notEncodable'],
    ['a BigInt', 1n, {}, 'notEncodable'],
    ['an idempotency key with a space', { note: 'a' }, { key: 'a b' }, 'notEncodable'],
    ['a command above the size limit', { note: 'x'.repeat(300) }, {}, 'tooLarge'],
    ['a deadline in the past', { note: 'a' }, { deadline: 1 }, 'deadlinePassed'],
  ];
  it.each(unusable)(
    'rejects an invalid command or option with PROPOSAL_REJECTED and a reason, given %s',
    async (_, command, options, reason) => {
      const { leader } = await setUp({ limits: { commandBytesMax: 200 } });

      await expect(leader.log.propose(command, options)).rejects.toMatchObject({ code: 'PROPOSAL_REJECTED', reason });
    },
  );
});

describe('reading from the replicated log', () => {
  it('on the leader sees every write that was acknowledged before the read', async () => {
    const { clock, cluster, leader } = await setUp();
    await write(clock, leader, 'a');

    const notes = await outcome(
      clock,
      leader.log.read(() => leader.stateMachine.digest(), { consistency: 'linearizable' }),
    );

    expect(notes).toBe('a');
    await expect(cluster.member('r1').log.read(() => 1, { consistency: 'linearizable' })).rejects.toThrow(
      NotLeaderError,
    );
  });

  it('on a follower can wait until an index is applied or the deadline passes', async () => {
    const { clock, cluster, leader } = await setUp();
    const follower = cluster.member('r1');
    const { index } = await outcome(clock, leader.log.propose({ note: 'a' }));

    const notes = await outcome(
      clock,
      follower.log.read(() => follower.stateMachine.digest(), { consistency: { minIndex: index } }),
    );

    expect(notes).toBe('a');
    const never = outcome(clock, follower.log.waitFor(index + 100, { deadline: clock.now() + 50 }));
    await expect(never).rejects.toThrow(DeadlineExceededError);
  });

  it('through committed$ emits every command from the requested index, and a retried command only once', async () => {
    const { clock, leader } = await setUp();
    await write(clock, leader, 'a');
    const seen: string[] = [];

    leader.log.committed$({ from: 1 }).subscribe((entry) => seen.push((entry.command as { note: string }).note));
    await write(clock, leader, 'b', 'k');
    await write(clock, leader, 'b', 'k');
    await write(clock, leader, 'c');

    expect(seen).toEqual(['a', 'b', 'c']);
  });
});

describe('the snapshots of a replica’s state machine', () => {
  it("restore the state, the stored command results and the log's clock after a restart", async () => {
    const { clock, cluster, leader } = await setUp({ limits: { snapshotEveryEntries: 5 } });
    for (let count = 0; count < 12; count++) await write(clock, leader, `n${count}`, `key-${count}`);
    await clock.advance(300);
    const before = leader.stateMachine.digest();

    for (const id of cluster.ids) await cluster.crash(id);
    await cluster.start();
    const next = await leaderOf(clock, cluster);
    await clock.advance(300);
    const repeated = await write(clock, next, 'n0', 'key-0');

    expect(allNotes(cluster)).toEqual([before, before, before]);
    expect(repeated).toMatchObject({ result: 1, replayed: true });
  });

  it('are installed on a replica that was down while the log was compacted', async () => {
    const { clock, cluster, leader } = await setUp({
      limits: { snapshotEveryEntries: 5 },
      tuning: { trailingEntries: 0 },
    });
    await cluster.crash('r1');
    for (let count = 0; count < 20; count++) await write(clock, leader, `n${count}`);

    await cluster.startMember('r1');
    await clock.advance(3000);

    expect(cluster.member('r1').stateMachine.digest()).toBe(leader.stateMachine.digest());
  });

  it('are also triggered by a byte threshold, at a different index on each replica', async () => {
    const takenAt = new Map<string, number[]>([
      ['r1', []],
      ['r2', []],
      ['r3', []],
    ]);
    const { clock, cluster, leader } = await setUp({
      limits: { snapshotEveryEntries: 0, snapshotEveryBytes: 20_000 },
      tuning: { trailingEntries: 0 },
      observer: (id) => ({
        trace: (event) => void (event.kind === 'logCompacted' && takenAt.get(id)?.push(event.index)),
      }),
    });

    for (let count = 0; count < 60; count++) {
      await write(clock, leader, 'x'.repeat(1000));
    }

    const [r1, r2, r3] = [...takenAt.values()];
    for (const { replica } of cluster.members) expect(replica?.running.status().firstLogIndex).toBeGreaterThan(20);
    expect(r1?.[0]).toBeLessThanOrEqual(22);
    expect(r1).not.toEqual(r2);
    expect(r2).not.toEqual(r3);
  });
});

describe('a single-member group', () => {
  it('times out a waiting caller at its deadline, even when the group is otherwise idle', async () => {
    const { clock, leader } = await setUp({ size: 1 });

    const wait = outcome(clock, leader.log.waitFor(1000, { deadline: clock.now() + 50 }));

    await expect(wait).rejects.toThrow(DeadlineExceededError);
  });

  it('elects itself, commits, and recovers after a restart', async () => {
    const { clock, cluster, leader } = await setUp({ size: 1 });
    await write(clock, leader, 'a', 'k');

    await cluster.crash('r1');
    await cluster.startMember('r1');
    const again = await leaderOf(clock, cluster);
    const repeated = await write(clock, again, 'a', 'k');

    expect(again.stateMachine.digest()).toBe('a');
    expect(repeated).toMatchObject({ replayed: true });
    expect(again.election.isLeader()).toBe(true);
    expect(await outcome(clock, again.election.verifyLeader())).toEqual({
      group: 'test',
      term: again.election.state().term,
    });
  });
});
