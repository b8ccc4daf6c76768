import { describe, expect, it } from '@jest/globals';
import type { Membership } from '../membership/membership.js';
import { InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { Notes } from '../../../test/state-machines/notes.js';
import { stopAfterTest } from '../../../test/manual-cluster.js';

type Fitness = boolean | (() => Promise<boolean>);

/** Priorities increase with the member's number, so r3 leads as long as it is fit. */
async function setUp({ stableMs = 0 } = {}) {
  const clock = new ManualClock(1000);
  const fitnessById = new Map<string, Fitness>();
  const unfitReasons: string[] = [];
  const handOvers: string[] = [];
  const problems: string[] = [];
  const cluster = new InMemoryCluster<Notes>({
    stateMachine: () => new Notes(),
    clock,
    tuning: { priorityTakeoverStableMs: stableMs },
    fitness: (id) => [
      {
        name: `Database.isReachable of ${id}`,
        run: () => {
          const response = fitnessById.get(id) ?? true;
          return typeof response === 'boolean' ? response : response();
        },
      },
    ],
    hooks: (id) => ({ deposed: async () => void handOvers.push(id) }),
    observer: (id) => ({
      fitness: (unfitReason) => void unfitReasons.push(`${id}: ${unfitReason ?? 'fit'}`),
      problem: (what) => void problems.push(`${id}: ${what}`),
    }),
  });
  stopAfterTest(cluster);
  await cluster.start();
  const leaderIs = (id: string): Promise<void> => clock.until(() => cluster.leader?.id === id, `${id} to lead`);
  await leaderIs('r3');
  return { clock, cluster, fitnessById, unfitReasons, handOvers, problems, leaderIs };
}

describe('a leader whose application fails its fit-to-lead check', () => {
  it('transfers leadership to the fit member with the highest priority', async () => {
    const { cluster, clock, fitnessById, unfitReasons, leaderIs } = await setUp();
    fitnessById.set('r3', false).set('r2', false);

    await leaderIs('r1');

    expect(unfitReasons).toEqual(['r3: Database.isReachable of r3 returned false']);
    const written = cluster.member('r1').log.propose('note');
    await clock.until(() => cluster.member('r2').stateMachine.notes.length === 1, 'the note to arrive');
    await written;
  });

  it.each<[string, Fitness]>([
    ['throws', () => Promise.reject(new Error('no route to it'))],
    ['does not settle in time', () => new Promise(() => undefined)],
  ])('transfers leadership when the check method %s', async (_, response) => {
    const { fitnessById, leaderIs } = await setUp();
    fitnessById.set('r3', response);

    await leaderIs('r2');
  });

  it('keeps serving while no member is fit, and transfers leadership once one is', async () => {
    const { clock, cluster, fitnessById, handOvers, leaderIs } = await setUp();
    for (const id of cluster.ids) fitnessById.set(id, false);

    await clock.advance(60_000);
    expect([cluster.leader?.id, cluster.leader?.election.state().term, handOvers]).toEqual(['r3', 1, []]);

    fitnessById.set('r1', true);
    await leaderIs('r1');
  });

  it('keeps its leadership when a dependency that was down for all members recovers for all of them', async () => {
    const { clock, cluster, fitnessById, handOvers } = await setUp();
    for (const id of cluster.ids) fitnessById.set(id, false);
    await clock.advance(5000);

    // r1 and r2 notice the recovery before the leader r3 does.
    fitnessById.set('r1', true).set('r2', async () => {
      fitnessById.set('r3', true);
      return true;
    });
    await clock.advance(30_000);

    expect([cluster.leader?.id, handOvers]).toEqual(['r3', []]);
  });
});

describe('while the leader waits for the results of fit-to-lead checks', () => {
  /** r3 leads and is unfit. The fitness checks of the other members stay pending until `answer` is called. */
  async function checkedSuccessors() {
    const setting = await setUp();
    const open = new Set<(isFit: boolean) => void>();
    const held = (): Promise<boolean> => new Promise((resolve) => open.add(resolve));
    setting.fitnessById.set('r1', held).set('r2', held).set('r3', false);
    await setting.clock.until(() => open.size === 2, 'the checks of the other members');
    const response = async (isFit: boolean): Promise<void> => {
      for (const resolve of open) resolve(isFit);
      setting.fitnessById.set('r1', isFit).set('r2', isFit);
      await setting.clock.settle();
    };
    return { ...setting, answer: response };
  }

  it('a leader that is stopped does not transfer leadership afterwards', async () => {
    const { cluster, clock, answer: response, unfitReasons, problems } = await checkedSuccessors();

    await cluster.stopMember('r3');
    await response(true);
    await clock.advance(3000);

    expect([unfitReasons, problems]).toEqual([['r3: Database.isReachable of r3 returned false'], []]);
  });

  it('a leader that is deposed does not transfer leadership afterwards, even in its next term', async () => {
    const { cluster, clock, fitnessById, answer: response, problems } = await checkedSuccessors();
    await cluster.member('r3').election.resign();
    fitnessById.set('r3', true);
    await clock.until(() => cluster.leader !== undefined, 'a leader');
    const before = { id: cluster.leader?.id, term: cluster.leader?.election.state().term };

    await response(true);
    await clock.advance(500);

    expect({ id: cluster.leader?.id, term: cluster.leader?.election.state().term }).toEqual(before);
    expect(problems).toEqual([]);
  });

  it('leadership goes to another member if the intended successor leaves the group', async () => {
    const { cluster, clock, answer: response, handOvers, problems, leaderIs } = await checkedSuccessors();
    let isRemoved = false;
    const removed = cluster.member('r3').membership.remove('r2');
    void removed.then(() => (isRemoved = true));
    await clock.until(() => isRemoved, 'r2 to be removed', 500);
    await removed;

    await response(true);
    await leaderIs('r1');

    expect([handOvers, problems]).toEqual([['r3'], []]);
  });

  it('a late result does not override the result of a newer check', async () => {
    const { clock, cluster, fitnessById, unfitReasons, handOvers } = await setUp();
    for (const id of cluster.ids) fitnessById.set(id, false);
    await clock.advance(2500);
    let late: ((isFit: boolean) => void) | undefined;
    // The next fitness check of r3 stays pending. The one after it, just before the transfer, passes immediately.
    fitnessById.set('r3', () => {
      fitnessById.set('r3', true);
      return new Promise((resolve) => (late = resolve));
    });
    fitnessById.set('r2', true);
    await clock.until(() => unfitReasons.at(-1) === 'r3: fit', 'r3 to be fit again');

    late?.(false);
    await clock.advance(5000);

    expect(unfitReasons).toEqual(['r3: Database.isReachable of r3 returned false', 'r3: fit']);
    expect([cluster.leader?.id, handOvers]).toEqual(['r3', []]);
  });
});

describe('a leader that fails its fit-to-lead check during a membership change', () => {
  async function withNewcomer() {
    const setting = await setUp();
    const { cluster, clock } = setting;
    const newcomer = cluster.newcomer();
    await cluster.startMember('r4');
    const added = cluster.member('r3').membership.addLearner(newcomer);
    await clock.until(() => cluster.member('r4').membership.members().length === 4, 'r4 to know the group');
    await added;
    return setting;
  }

  it('does not transfer leadership to a learner, whatever its priority', async () => {
    const { clock, cluster, fitnessById, leaderIs } = await withNewcomer();
    fitnessById.set('r3', false).set('r2', false).set('r1', false);
    await clock.advance(10_000);
    expect(cluster.leader?.id).toBe('r3');

    fitnessById.set('r1', true);
    await leaderIs('r1');

    expect(cluster.member('r4').election.state().role).toBe('learner');
  });

  it.each<[string, (leader: Membership) => Promise<void>, string, readonly string[]]>([
    ['promotes a learner', (leader) => leader.promote('r4'), 'r4', ['r1', 'r2', 'r3', 'r4']],
    ['removes itself', (leader) => leader.remove('r3'), 'r2', ['r1', 'r2']],
    ['removes a follower', (leader) => leader.remove('r2'), 'r1', ['r1', 'r3']],
  ])(
    'completes both the leadership transfer and the membership change when it %s',
    async (_, change, successor, voters) => {
      const { clock, cluster, fitnessById, problems } = await withNewcomer();
      const { membership } = cluster.member('r3');
      let settled = false;
      const changed = change(membership).catch((error: unknown) => {
        expect(error).toMatchObject({ code: expect.stringMatching(/INDETERMINATE|NOT_LEADER/) });
      });
      void changed.then(() => (settled = true));

      fitnessById.set('r3', false);
      await clock.until(() => settled && cluster.leader !== undefined && cluster.leader.id !== 'r3', 'both');

      await changed;
      expect(cluster.leader?.id).toBe(successor);
      const members = cluster.leader?.membership.members() ?? [];
      expect(members.filter(({ kind }) => kind === 'voter').map(({ id }) => id)).toEqual(voters);
      expect(problems).toEqual([]);
      const written = cluster.leader?.log.propose('note');
      await clock.until(() => cluster.leader?.stateMachine.notes.length === 1, 'the note to be applied');
      await written;
    },
  );
});

describe('a higher-priority member whose application fails its fit-to-lead check', () => {
  it('does not receive leadership until it is fit', async () => {
    const { clock, cluster, fitnessById, handOvers, leaderIs } = await setUp({ stableMs: 2000 });
    fitnessById.set('r3', false);
    await leaderIs('r2');

    await clock.advance(120_000);
    expect([cluster.leader?.id, handOvers]).toEqual(['r2', ['r3']]);

    fitnessById.set('r3', true);
    await leaderIs('r3');
  });
});
