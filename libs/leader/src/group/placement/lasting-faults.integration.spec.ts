import { describe, expect, it, jest } from '@jest/globals';
import { toReplicaId } from '@quorumkit/raft';
import {
  cannotBeCalled,
  expectReplaced,
  expectSettled,
  type Fault,
  firstSeed,
  inGroup,
  m1,
  ramp,
  shapes,
  slowCalls,
  slowServer,
  threes,
  withFault,
  withSeeds,
} from '../../../test/placement/faults.js';
import { type GroupShape, PlacedGroup } from '../../../test/placement/placed-group.js';
import { SharedLogReplica } from '../../engines/shared-log/shared-log-replica.js';

const majorities = [...shapes('Raft', 3, 5), ...shapes('listed', 3, 5), ...shapes('unlisted', 3, 10)];
const onServer = [...shapes('listed', 2, 3), ...shapes('unlisted', 2, 5)];
const all = (): boolean => true;
const m2 = (...ends: string[]): boolean => ends.includes('m2');
const oneCutLink = slowCalls((...ends) => m1(...ends) && m2(...ends), Infinity);
/** Only `m2` has any contact with `m1`. Its calls to `m1` take `inboundMs`, and the calls to it take 2 s. */
const oneSlowLinkLeft =
  (inboundMs: number, othersMs = 0): Fault =>
  (group) => {
    group.callMs = (from, to) => {
      if (!m1(from, to)) return othersMs;
      if (!m2(from, to)) return Infinity;
      return m1(to) ? inboundMs : 2000;
    };
  };
const slowCommits = slowServer((_, call) => call === 'commit', 1500, 15_000);

describe('a leader is replaced within 20 s, and does not return,', () => {
  describe.each<[string, Fault, GroupShape[]]>([
    ['if it cannot be called', cannotBeCalled('m1'), majorities],
    ['if a proxy denies the calls to it', (group) => group.denied.add('m1'), threes],
    ['if it cannot call', slowCalls((from) => from === 'm1', Infinity), majorities],
    ['if it has no contact in either direction', slowCalls(m1, Infinity), threes],
    ['if its links suddenly take 2 s', slowCalls(m1, 2000), threes],
    ['if its only remaining link is slow', oneSlowLinkLeft(2000), [...threes, ...shapes('listed', 5)]],
    ['if its only remaining link is slow and one-way', oneSlowLinkLeft(Infinity), threes],
    ['if its links gradually take 2 s', slowCalls(m1, 2000, 15_000), [...threes, ...shapes('unlisted', 5)]],
    ['if its links gradually take 800 ms', slowCalls(m1, 800, 5000), threes],
    ['if its server suddenly takes 2 s', slowServer(m1, 2000), onServer],
    ['if its server suddenly takes 300 ms', slowServer(m1, 300), shapes('listed', 5)],
    ['if its server gradually takes 2 s', slowServer(m1, 2000, 15_000), onServer],
    ['if its server gradually takes 700 ms', slowServer(m1, 700, 15_000), shapes('unlisted', 3, 10)],
    ['if its process is mostly stopped', (group) => (group.turnMs = (id) => (m1(id) ? 300 : 0)), shapes('listed', 3)],
  ])('%s', (_, fault, groups) => {
    it.each(groups)(inGroup, async (shape) => expectReplaced(await withFault(shape, fault)));
  });

  it.each(shapes('unlisted', 3, 5))(`after a rolling replacement ${inGroup}`, async (shape) => {
    const group = await PlacedGroup.start(shape);
    for (let number = shape.size; number >= 1; number--) {
      group.add(shape.size + number);
      await group.run(2000);
      await group.switchOff(`m${number}`);
    }
    await group.run(5000);
    expect(group.handedOver).toEqual([]);
    const sick = group.leader as string;

    cannotBeCalled(sick)(group);

    await expectReplaced(group, sick);
  });

  it.each(shapes('unlisted', 6))(`if only its newest follower may lead ${inGroup}`, async (shape) => {
    await expectReplaced(await withFault({ ...shape, neverLead: ['m2', 'm3', 'm4', 'm5'] }, cannotBeCalled('m1')));
  });

  it.each(shapes('unlisted', 10))(`if it was unreachable before its election ${inGroup}`, async (shape) => {
    const group = await withFault(shape, cannotBeCalled('m10'));

    group.members.get('m1')?.replica.running.submit({ kind: 'transferLeadership', target: toReplicaId('m10') });

    await expectReplaced(group, 'm10');
    expect(group.elected[0]).toBe('m10');
  });
});

describe('a leader stays', () => {
  describe.each<[string, Fault, GroupShape[]]>([
    ['if all links are slow', slowCalls(all, 800, 15_000), threes],
    ['if only the calls from m2 to m3 are quick', slowCalls((...ends) => ends.join() !== 'm2,m3', 800, 5000), threes],
    ['if the server is slow for all', slowServer(all, 2000, 15_000), onServer],
    ['if only commits are slow', slowCommits, onServer],
    ['if its links take 400 ms', slowCalls(m1, 400), threes],
    ['if one link is cut', oneCutLink, [...threes, ...shapes('unlisted', 2, 3)]],
    ['if no member reaches the one that it has lost', oneSlowLinkLeft(2000, Infinity), shapes('listed', 3)],
    ['if a minority cannot call it', slowCalls((from, to) => m1(to) && from <= 'm3', Infinity), shapes('Raft', 5)],
    ['if a follower has no contact', slowCalls(m2, Infinity), [...threes, ...shapes('listed', 2)]],
    ['if only a follower has a slow server', slowServer(m2, 2000), shapes('listed', 3)],
    ['if its only follower cannot call it', cannotBeCalled('m1'), shapes('Raft', 2)],
  ])('%s', (_, fault, groups) => {
    it.each(groups)(inGroup, async (shape) => expectSettled(await withFault(shape, fault), 30_000));
  });

  it.each(withSeeds(4, shapes('listed', 3)))(`if its connections are forgotten ${inGroup}`, async (shape) => {
    const group = await PlacedGroup.start(shape);

    for (let round = 0; round < 4; round++) {
      group.forgetConnections('m1');
      await expectSettled(group, 10_000 + 3000 * group.random());
    }
  });

  it.each([260, 350])('if its own work makes each turn of its event loop take %i ms', async (ms) => {
    const group = await PlacedGroup.start({ kind: 'listed', size: 3, seed: firstSeed });

    group.busy.add('m1');
    group.turnMs = (id) => (m1(id) ? ms : 0);

    await expectSettled(group, 20_000);
  });

  it.each(threes)(`if its followers take no measurements ${inGroup}`, async (shape) => {
    await expectSettled(await withFault({ ...shape, unmeasured: ['m2', 'm3'] }, cannotBeCalled('m1')), 20_000);
  });
});

describe.each<[string, (random: () => number) => number]>([
  ['evenly spread', (random) => 2000 * random()],
  ['long-tailed', (random) => -600 * Math.log(1 - random())],
  ['either short or long', (random) => (random() < 0.3 ? 0 : 1000 + 1000 * random())],
])('no leader hands over if all members have random delays that are %s', (_, delay) => {
  describe.each(['serverMs', 'callMs'] as const)('in %s', (link) => {
    it.each(shapes('listed', link === 'serverMs' ? 5 : 3))(inGroup, async (shape) => {
      const group = await withFault(shape, (slow) => (slow[link] = () => delay(slow.random)));

      await group.run(200_000);

      expect(group.handedOver).toEqual([]);
    });
  });
});

describe.each(['unfit', 'neverLead', 'unmeasured'] as const)('a member that cannot take over (%s)', (reason) => {
  it.each([...shapes('Raft', 5), ...shapes('listed', 5)])(`is passed over ${inGroup}`, async (shape) => {
    const group = await withFault({ ...shape, [reason]: ['m2'] }, cannotBeCalled('m1'));

    await group.run(20_000);

    expect(group.elected[0]).toMatch(/m[345]/);
  });

  it.each(shapes('unlisted', 2))(`does not depose a slow leader ${inGroup}`, async (shape) => {
    await expectSettled(await withFault({ ...shape, [reason]: ['m2'] }, slowServer(m1, 700, 5000)), 20_000);
  });

  it.each(shapes('unlisted', 6))(`does not hide a later member that can ${inGroup}`, async (shape) => {
    await expectReplaced(await withFault({ ...shape, [reason]: ['m2', 'm3', 'm4', 'm5'] }, slowServer(m1, 700, 5000)));
  });
});

describe('a group of three', () => {
  const start = (kind: GroupShape['kind']): Promise<PlacedGroup> =>
    PlacedGroup.start({ kind, size: 3, seed: firstSeed });

  it('returns to its preferred leader when the fault has ended', async () => {
    const group = await start('Raft');
    slowCalls((from) => from === 'm1', Infinity)(group);
    await expectReplaced(group);

    group.callMs = () => 0;
    await group.run(30_000);

    expect(group.leader).toBe('m1');
  });

  it('loses its last running member as leader only once', async () => {
    const group = await start('listed');

    await Promise.all([group.switchOff('m2'), group.switchOff('m3')]);
    await group.run(60_000);

    expect([group.handedOver, group.leader]).toEqual([['m1'], 'm1']);
  });

  it('backs off if the fault follows the leadership', async () => {
    const group = await start('listed');
    slowServer((id) => id === (group.elected.at(-1) ?? 'm1'), 300)(group);
    await group.run(200_000);
    const before = group.handedOver.length;

    await group.run(100_000);

    expect(before).toBeGreaterThan(2);
    expect(group.handedOver.length - before).toBeLessThanOrEqual(3);
  });

  it('adds no reads on the leader while the server is slow for all', async () => {
    const group = await start('listed');
    const delay = ramp(group, 1000, 5000);
    group.serverMs = delay;
    const probeRead = jest.spyOn(SharedLogReplica.prototype, 'probeRead');

    await group.run(20_000);

    const readers = [...group.members].filter(([, { replica }]) =>
      probeRead.mock.contexts.includes(replica.ports.engine),
    );
    expect(readers.map(([id]) => id)).toEqual(['m2', 'm3']);
  });
});
