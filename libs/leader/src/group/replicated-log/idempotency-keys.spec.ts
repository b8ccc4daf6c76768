import { describe, expect, it } from '@jest/globals';
import type { LogIndex, Term } from '@quorumkit/raft';
import { leaderOf, outcome, stopAfterTest } from '../../../test/manual-cluster.js';
import { Total } from '../../../test/state-machines/counters.js';
import { IndeterminateError, KeyReusedError } from '../../primitives/errors/leader-errors.js';
import { type ClusterMember, InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { GroupLimits } from '../options/group-options.js';
import type { AppliedState } from './applied-state.js';
import { fingerprintOf } from './command-fingerprint.js';
import { evictedKeysMax } from './evicted-keys.js';
import type { ProposeOptions } from './replicated-log.js';
import type { CommittedEntry } from './state-machine.js';

/** Throws for a negative amount, and modifies each command that it applies. */
class Account extends Total {
  apply({ command }: CommittedEntry<{ add: number }>): number {
    if (command.add < 0) throw new RangeError('only up');
    this.total += command.add;
    command.add = 0;
    return this.total;
  }
}

type Member = ClusterMember<Account>;

async function setUp(limits: Partial<GroupLimits> = {}, size = 3) {
  const [clock, warnings] = [new ManualClock(1000), [] as string[]];
  const observer = () => ({ warning: (message: string) => void warnings.push(message) });
  const cluster = new InMemoryCluster({ clock, stateMachine: () => new Account(), limits, size, observer });
  stopAfterTest(cluster);
  await cluster.start();
  const leader = await leaderOf(clock, cluster);
  const propose = (command: object, key: string, options: ProposeOptions = {}) =>
    outcome(clock, (cluster.leader as Member).log.propose(command, { key, ...options }));
  const failOver = async (): Promise<Member> => {
    const { id } = cluster.leader as Member;
    await clock.advance(300);
    await cluster.crash(id);
    return leaderOf(clock, cluster);
  };
  return { clock, cluster, leader, warnings, propose, failOver };
}

const stateOf = ({ replica }: Member): AppliedState => replica?.state as AppliedState;

/** Restores the member's own snapshot, after `change` has edited its JSON. */
function reload<T>(member: Member, change: (contents: T) => T = (contents) => contents): void {
  const state = stateOf(member);
  const data = Buffer.from(JSON.stringify(change(JSON.parse(state.snapshot().toString()) as T)));
  state.restore({ index: state.appliedIndex as LogIndex, term: 1 as Term, data });
}

describe('a command under a used key', () => {
  it('is a retry if only the order of its keys differs', async () => {
    const { propose } = await setUp();
    await propose({ add: 1, to: [{ a: 1, b: 2 }] }, 'k');

    const retry = await propose({ to: [{ b: 2, a: 1, c: undefined }], add: 1 }, 'k');

    expect(retry).toMatchObject({ result: 1, replayed: true });
  });

  it('is rejected with the first result if it differs, also by the next leader and after a snapshot', async () => {
    const { propose, failOver } = await setUp();
    await propose({ add: 1 }, 'k');

    await expect(propose({ add: 100 }, 'k')).rejects.toThrow('has taken effect');
    const next = await failOver();
    reload(next);

    await expect(propose({ add: 100 }, 'k')).rejects.toMatchObject({
      code: 'KEY_REUSED',
      hasTakenEffect: true,
      result: 1,
    });
    expect(await propose({ add: 1 }, 'k')).toMatchObject({ result: 1, replayed: true });
    expect(next.stateMachine.total).toBe(1);
  });

  it('is compared with a first command that is still in flight', async () => {
    const { clock, leader } = await setUp();
    const attempts = [{ add: 1 }, { add: 2 }, { add: 1 }].map((command) => leader.log.propose(command, { key: 'k' }));
    attempts.push(leader.log.propose({ add: 3 }, { key: 'k', replayIfDifferent: true }));

    expect(await outcome(clock, Promise.allSettled(attempts))).toMatchObject([
      { value: { result: 1, replayed: false } },
      { reason: { code: 'KEY_REUSED', result: 1 } },
      { value: { result: 1, replayed: true } },
      { value: { result: 1, replayed: true } },
    ]);
  });

  it.each([
    [100_000, 2, { reason: { code: 'KEY_REUSED', result: 1 } }],
    [100_000, 1, { value: { result: 1, replayed: true } }],
    [2, 1, { reason: { code: 'KEY_REUSED', result: undefined } }],
  ])('is not applied while the first has timed out in the log (resultsMax %d, add %d)', async (max, add, expected) => {
    const { clock, leader, propose } = await setUp({ resultsMax: max });
    leader.replica?.applier.pause();
    for (const [key, amount] of Object.entries({ k: 1, a: 0, b: 0 }))
      await expect(propose({ add: amount }, key, { deadline: clock.now() + 50 })).rejects.toThrow(IndeterminateError);

    const second = Promise.allSettled([leader.log.propose({ add }, { key: 'k' })]);
    await clock.advance(50);
    leader.replica?.applier.resume();

    expect(await outcome(clock, second)).toMatchObject([expected]);
    expect(leader.stateMachine.total).toBe(1);
  });

  it('is not reported as done if the state machine rejected the first command', async () => {
    const { propose } = await setUp({ resultsMax: 1 });
    const notDone = { code: 'KEY_REUSED', hasTakenEffect: false, message: expect.stringMatching('was rejected by') };
    await expect(propose({ add: -1 }, 'k')).rejects.toThrow('only up');

    await expect(propose({ add: 1 }, 'k')).rejects.toMatchObject(notDone);
    await expect(propose({ add: 1 }, 'k', { replayIfDifferent: true })).rejects.toThrow('only up');
    await propose({ add: 0 }, 'other');
    await expect(propose({ add: -1 }, 'k')).rejects.toMatchObject(notDone);
  });

  it('replays a result that an older release has stored, whatever the command', async () => {
    const { leader, propose } = await setUp();
    await propose({ add: 1 }, 'k');

    reload<{ results: unknown[][] }>(leader, (all) => ({ ...all, results: all.results.map((row) => row.slice(0, 5)) }));
    reload(leader);

    expect(await propose({ add: 2 }, 'k')).toMatchObject({ result: 1, replayed: true });
  });
});

describe('fingerprintOf', () => {
  it('distinguishes values that differ only in type or nesting', () => {
    const scalars = [1, '1', null, 'null', '\ud800', '\ud801'];
    const lists = [[], [[]], [1, 2], [2, 1], [12], [[1], 2], [[1, 2]], ['a'], [['a'], 1]];
    const objects = [{}, { a: 1 }, { b: 1 }, { a: { b: 1 } }, { a: {}, b: 1 }, JSON.parse('{"__proto__":1}') as object];
    const values = [...scalars, ...lists, ...objects];

    expect(new Set(values.map(fingerprintOf)).size).toBe(values.length);
  });

  it('keeps the value that snapshots contain, and accepts any depth', () => {
    expect(fingerprintOf({ b: [1, 'x'], a: null })).toBe('4xEMBQ1Xc97H');
    expect(fingerprintOf(JSON.parse('['.repeat(100_000) + ']'.repeat(100_000)))).toHaveLength(12);
  });
});

describe('a key whose result was evicted early', () => {
  const limits = { resultsMax: 2, resultTtlMs: 60_000 };

  it('is rejected without a proposal, also by the next leader and after a snapshot, until it expires', async () => {
    const { clock, propose, failOver } = await setUp(limits);
    for (const key of ['k', 'a', 'b']) await propose({ add: 1 }, key);
    const next = await failOver();
    reload(next);
    const { lastLogIndex } = next.election.state();

    await clock.advance(50_000);
    const retry = propose({ add: 1 }, 'k', { replayIfDifferent: true });

    await expect(retry).rejects.toMatchObject({ code: 'KEY_REUSED', hasTakenEffect: true, result: undefined });
    expect(next.election.state().lastLogIndex).toBe(lastLogIndex);
    await clock.advance(11_000);
    expect(await propose({ add: 1 }, 'k')).toMatchObject({ result: 4, replayed: false });
  });

  it('is rejected by a new leader that has not applied its log yet', async () => {
    const { clock, cluster, propose } = await setUp(limits);
    const next = cluster.member('r2');
    next.replica?.applier.pause();
    for (const key of ['k', 'a', 'b']) await propose({ add: 1 }, key);
    await cluster.crash('r3');
    await clock.until(() => next.election.state().role === 'leader', 'the next leader');

    const retry = next.log.propose({ add: 1 }, { key: 'k' });
    next.replica?.applier.resume();

    await expect(outcome(clock, retry)).rejects.toThrow(KeyReusedError);
    expect(next.stateMachine.total).toBe(3);
  });

  it('causes a warning at 80 % of the limit, and at the limit only new keys are rejected until some expire', async () => {
    const { clock, cluster, leader, warnings, propose } = await setUp(limits, 1);
    for (const key of ['k', 'a', 'b']) await propose({ add: 1 }, key);
    const state = stateOf(leader);
    // Hashing two million keys would take seconds, so the snapshot repeats one block.
    for (let count = 1; count < 32_768; count++) state.evicted.add(`${count}`, state.logTime, { hasTakenEffect: true });
    const fillTo = (count: number): void =>
      reload<{ evicted: { blocks: string[] } }>(leader, ({ evicted, ...rest }) => ({
        ...rest,
        evicted: { ...evicted, blocks: Array<string>(Math.ceil(count / 32_768)).fill(evicted.blocks[0] as string) },
      }));

    await propose({ add: 1 }, 'c');
    expect(warnings).toEqual([]);
    fillTo(0.8 * evictedKeysMax);
    await propose({ add: 1 }, 'd');
    await propose({ add: 1 }, 'e');
    fillTo(evictedKeysMax);

    expect(warnings).toEqual([expect.stringContaining('limits.resultTtlMs')]);
    await expect(propose({ add: 1 }, 'f')).rejects.toMatchObject({ code: 'BACKPRESSURE', limit: 'resultTtlMs' });
    await expect(propose({ add: 1 }, 'k')).rejects.toThrow(KeyReusedError);
    expect(await propose({ add: 1 }, 'e')).toMatchObject({ replayed: true });

    // No single leader lasts for the TTL, and no command is applied meanwhile.
    await clock.advance(40_000);
    await expect(propose({ add: 1 }, 'f')).rejects.toThrow('limits.resultTtlMs = 60000');
    await clock.advance(100);
    const { term } = leader.election.state();
    await outcome(clock, leader.election.resign('a deployment'));
    await clock.until(() => cluster.leader !== undefined && leader.election.state().term > term, 'a new term');
    await clock.advance(21_000);

    expect(await propose({ add: 1 }, 'f')).toMatchObject({ result: 7, replayed: false });
  });
});
