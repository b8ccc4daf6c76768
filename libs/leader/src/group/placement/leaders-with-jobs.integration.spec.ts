import { describe, expect, it } from '@jest/globals';
import { seededRandom } from '../../../test/log-store/seeded-random.js';
import {
  cannotBeCalled,
  expectReplaced,
  expectSettled,
  type Fault,
  inGroup,
  m1,
  shapes,
  slowCalls,
  slowServer,
  threes,
  withFault,
  withSeeds,
} from '../../../test/placement/faults.js';
import { type GroupShape, PlacedGroup } from '../../../test/placement/placed-group.js';
import { sleep } from '../../primitives/clock.js';

const onServer = [...shapes('listed', 3), ...shapes('unlisted', 3)];
const jobOn = (...on: string[]) => ({ jobs: [{ name: 'tick', on }] });
const noListener =
  (...ids: string[]): Fault =>
  (group) =>
    ids.forEach((id) => group.withoutListener.add(id));
const blockedLoop =
  (ms: number): Fault =>
  (group) =>
    (group.turnMs = (id) => (m1(id) ? ms : 0));
const both =
  (...faults: Fault[]): Fault =>
  (group) =>
    faults.forEach((fault) => fault(group));

/** Starts a group with a job that returns immediately, except between `begin` and `end`. */
async function withLongJob(shape: GroupShape, options = {}, on?: string[]) {
  let gate: Promise<void> | undefined;
  let open = (): void => undefined;
  const group = await PlacedGroup.start({ ...shape, jobs: [{ name: 'long', on, options, run: () => gate }] });
  const begin = (): Promise<void> => {
    gate = new Promise((resolve) => (open = resolve));
    return group.run(1500);
  };
  const end = (): void => open();
  return { group, begin, end };
}

describe('the only member with the jobs stays, and warns once,', () => {
  describe.each<[string, Fault, GroupShape[]]>([
    ['if it has no listener', noListener('m1'), onServer],
    ['if it cannot be called', cannotBeCalled('m1'), threes],
    ['if its server is slow', slowServer(m1, 700, 5000), onServer],
  ])('%s', (_, fault, groups) => {
    it.each(groups)(inGroup, async (shape) => {
      const jobs = [
        { name: 'own', on: ['m1'] },
        { name: 'other', on: ['m2'] },
      ];
      const group = await withFault({ ...shape, jobs }, fault);

      await expectSettled(group, 40_000);

      expect(group.warnings).toEqual([expect.stringContaining('its jobs')]);
      expect(group.members.get('m2')?.replica.placement?.own().canLead).toBe(false);
    });
  });
});

describe('a worker without a listener', () => {
  it.each(shapes('unlisted', 2, 6))(`takes over for its jobs ${inGroup}`, async (shape) => {
    const group = await withFault({ ...shape, ...jobOn('m9') }, noListener('m9'));

    group.add(9);
    await group.run(40_000);

    expect([group.elected, group.stepDowns]).toEqual([['m9'], ['jobs']]);
  });

  it.each(onServer)(`does not warn if no other member may lead ${inGroup}`, async (shape) => {
    const group = await withFault({ ...shape, ...jobOn('m1'), neverLead: ['m2', 'm3'] }, noListener('m1'));

    await expectSettled(group);

    expect(group.warnings).toEqual([]);
  });

  it.each(shapes('listed', 5))(`leaves a slow server to another worker after its run ${inGroup}`, async (shape) => {
    const { group, begin, end } = await withLongJob(shape, {}, ['m1', 'm5']);
    noListener('m1')(group);
    slowCalls((from, to) => to === 'm5' && !m1(from), Infinity)(group);
    await expectSettled(group);
    await begin();
    slowServer(m1, 700, 5000)(group);
    await expectSettled(group, 25_000);

    end();

    await expectReplaced(group);
    expect([group.elected, group.stepDowns]).toEqual([['m5'], ['slow_server']]);
  });
});

describe('the successor', () => {
  describe.each<[string, (last: string) => Partial<GroupShape>]>([
    ['has the jobs', (last) => jobOn('m1', last)],
    [
      'has the highest priority that qualifies',
      (last) => ({ priorities: { m2: 989, [last]: 985 }, neverLead: ['m2'] }),
    ],
  ])('%s', (_, traits) => {
    it.each([...shapes('Raft', 5), ...shapes('listed', 5), ...shapes('unlisted', 7)])(inGroup, async (shape) => {
      const last = `m${shape.size}`;
      const group = await withFault({ ...shape, ...traits(last) }, cannotBeCalled('m1'));

      await expectReplaced(group);

      expect([group.elected, group.stepDowns]).toEqual([[last], ['network']]);
    });
  });

  describe.each<[string, Fault]>([
    ['is not one without a listener', both(slowServer(m1, 700, 5000), noListener('m2'))],
    [
      'is not one with a slow server',
      both(
        slowServer((id) => id === 'm2', 250, 5000),
        noListener('m1'),
      ),
    ],
  ])('%s', (_, fault) => {
    it.each(onServer)(inGroup, async (shape) => {
      const group = await withFault(shape, fault);

      await expectReplaced(group);

      expect(group.elected).toEqual(['m3']);
    });
  });

  it.each(onServer)(`is not one that would claim leadership too late ${inGroup}`, async (shape) => {
    const fault = both(
      noListener('m1'),
      slowServer((id) => id === 'm2', 700),
    );

    await expectSettled(await withFault({ ...shape, ...jobOn('m1', 'm2') }, fault), 20_000);
  });

  it.each(onServer)(`may have a slow server if all members do ${inGroup}`, async (shape) => {
    await expectReplaced(
      await withFault(
        shape,
        both(
          noListener('m1'),
          slowServer(() => true, 700, 5000),
        ),
      ),
    );
  });

  it.each(shapes('unlisted', 3))(`does not take over for its priority alone ${inGroup}`, async (shape) => {
    await expectSettled(await withFault({ ...shape, priorities: { m1: 0 } }, (group) => group.add(4)), 30_000);
  });
});

describe.each<[string, Fault, GroupShape[]]>([
  ['a blocked event loop', blockedLoop(300), shapes('listed', 3)],
  ['slow links', slowCalls(m1, 800, 5000), threes],
  ['links on which responses come too late', slowCalls(m1, 3200, 2000), shapes('unlisted', 3)],
  ['a slow server', slowServer(m1, 700, 5000), shapes('unlisted', 2)],
])('a leader with %s', (_, fault, groups) => {
  describe.each(groups)(inGroup, (shape) => {
    it('stays if that ends with its run', async () => {
      const { group, begin, end } = await withLongJob(shape, { record: shape.kind === 'unlisted' });
      await begin();
      fault(group);
      await group.run(30_000);

      end();
      group.callMs = group.serverMs = group.turnMs = () => 0;

      await expectSettled(group);
      expect([group.handedOver, group.stepDowns]).toEqual([[], []]);
    });

    it('leaves although its short runs overlap', async () => {
      let group: PlacedGroup | undefined = undefined;
      const jobs = [2100, 2900].map((ms) => ({
        name: `${ms}`,
        intervalMs: 50,
        run: () => group && sleep(group.clock, ms),
      }));

      group = await withFault({ ...shape, jobs }, fault);

      await expectReplaced(group);
    });
  });
});

describe.each(shapes('listed', 3))(`a leader with a run that never ends ${inGroup}`, (shape) => {
  it('leaves slow links when the run has timed out', async () => {
    const { group, begin } = await withLongJob(shape, { record: true, timeoutMs: 30_000 });
    await begin();

    slowCalls(m1, 800)(group);

    await expectSettled(group, 25_000);
    await expectReplaced(group);
    expect(group.warnings).toEqual([expect.stringContaining('long')]);
  });

  it('warns that timeoutMs needs a recorded job, and that endless work belongs in a hook', async () => {
    const { group, begin } = await withLongJob(shape);
    await begin();

    slowCalls(m1, 800)(group);

    await expectSettled(group, 25_000);
    expect(group.warnings).toEqual([expect.stringMatching(/"long".*timeoutMs needs record: true.*@OnElected/)]);
  });

  it('leaves links that were slow before the run', async () => {
    const { group, begin } = await withLongJob(shape);
    slowCalls(m1, 800)(group);
    await group.run(5000);

    await begin();

    await expectReplaced(group);
  });

  it.each<[string, Fault, string]>([
    ['cannot be called', cannotBeCalled('m1'), 'network'],
    ['cannot call', slowCalls((from) => m1(from), Infinity), 'network'],
    ['refuses connections, and has slow links', both(noListener('m1'), slowCalls(m1, 800)), 'network'],
    ['is isolated', slowCalls(m1, Infinity), 'network'],
    ['has lost its server', slowServer(m1, Infinity), 'lost'],
  ])('waits for nothing if it %s', async (_, fault, reason) => {
    const { group, begin } = await withLongJob(shape);
    await begin();

    fault(group);

    await expectReplaced(group);
    expect(group.stepDowns).toEqual([reason]);
  });
});

it.each(withSeeds(3, [...shapes('listed', 3, 5), ...shapes('unlisted', 3, 6)]))(
  `leadership settles on a member with the jobs under random lasting conditions ${inGroup}`,
  async (shape) => {
    const random = seededRandom(shape.seed);
    const ids = Array.from({ length: shape.size }, (_, offset) => `m${offset + 1}`);
    const some = (): string[] => ids.filter((id) => random() < (m1(id) ? 0.6 : 0.3));
    const [workers, distant] = [['m1', ...some()], some()];
    const priorities = Object.fromEntries(ids.map((id) => [id, Math.floor(1000 * random())]));
    const fault = both(
      noListener(...some()),
      slowServer((id) => distant.includes(id), random() < 0.5 ? 250 : 700, 5000),
    );
    const group = await withFault({ ...shape, ...jobOn(...workers), priorities }, fault);

    await group.run(50_000);

    await expectSettled(group, 45_000);
    expect(workers).toEqual(expect.arrayContaining([group.leader, ...group.elected]));
  },
);
