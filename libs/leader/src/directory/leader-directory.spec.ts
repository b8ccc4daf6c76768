import { describe, expect, it } from '@jest/globals';
import {
  BackpressureError,
  IndeterminateError,
  NoLeaderError,
  NotLeaderError,
} from '../primitives/errors/leader-errors.js';
import { InMemoryCluster } from '../testing/in-memory-cluster.js';
import { ManualClock } from '../testing/manual-clock.js';
import type { DirectoryEvent, Leader, LeaderDirectoryOptions } from './directory-options.js';
import { LeaderDirectory } from './leader-directory.js';
import { ClusterCalls } from '../../test/directory/cluster-calls.js';
import { outcome } from '../../test/manual-cluster.js';
import { afterTest } from '../../test/after-test.js';

const idle = { apply: () => 1, snapshot: () => 0, restore: () => undefined };

async function setUp(options: Partial<LeaderDirectoryOptions> = {}) {
  const clock = new ManualClock(1000);
  const cluster = new InMemoryCluster({ stateMachine: () => idle, clock });
  const calls = new ClusterCalls(cluster, clock);
  const events: DirectoryEvent[] = [];
  const directory = new LeaderDirectory(
    {
      group: 'test',
      members: cluster.ids.map((id, position) => ({ id, url: `http://${id}.invalid`, priority: position + 1 })),
      auth: 'none',
      trace: (event) => events.push(event),
      ...options,
    },
    { clock, calls, random: () => 0.5 },
  );
  afterTest(() => cluster.stop());
  afterTest(() => directory.close());
  return { clock, cluster, calls, directory, events };
}

/** Sets up a cluster, and a `LeaderDirectory` that has already found the cluster's leader. */
async function withLeader(options: Partial<LeaderDirectoryOptions> = {}) {
  const parts = await setUp(options);
  await parts.cluster.start();
  parts.directory.start();
  await parts.clock.until(() => parts.directory.current() !== undefined, 'a leader to be adopted');
  return { ...parts, leader: parts.directory.current() as Leader };
}

describe('LeaderDirectory (a client that finds the leader of a Raft group)', () => {
  it('requests an election at startup, which the highest-priority member wins before any election timeout', async () => {
    const { clock, cluster, calls, directory } = await setUp();
    await cluster.start();
    const startedAt = clock.now();

    directory.start();
    const leader = await outcome(clock, directory.ensureLeader());

    expect(leader).toEqual({ id: 'r3', url: 'http://r3.invalid', term: 1 });
    expect(calls.nominations).toEqual(['r3']);
    expect(clock.now() - startedAt).toBeLessThan(300);
  });

  it('finds the leader even if every status response arrives after its polling round has timed out', async () => {
    const { clock, cluster, calls, directory } = await setUp();
    await cluster.start();
    await clock.until(() => cluster.member('r3').election.state().serving, 'a leader');
    calls.statusDelayMs = 70;
    const startedAt = clock.now();

    const leader = await outcome(clock, directory.ensureLeader());

    expect(leader.id).toBe('r3');
    expect(clock.now() - startedAt).toBeLessThan(200);
  });

  it('resumes fast polling when members come back after a long search for a leader', async () => {
    const { clock, cluster, directory } = await setUp();
    directory.start();
    await clock.advance(10_000);
    await cluster.start();
    await clock.until(() => cluster.member('r3').election.state().serving, 'a leader');
    const electedAt = clock.now();

    await outcome(clock, directory.ensureLeader());

    expect(clock.now() - electedAt).toBeLessThan(60);
  });

  it('ignores a member whose URL is served by a different Raft group, and reports that once', async () => {
    const { clock, cluster, calls, directory, events } = await setUp();
    for (const [id, groupId] of Object.entries({ r1: 'a', r2: 'a', r3: 'b' })) calls.groupIds.set(id, groupId);
    await cluster.start();

    directory.start();
    const leader = await outcome(clock, directory.ensureLeader());
    const reports = await outcome(clock, directory.survey());

    expect(leader.id).toBe('r2');
    expect(calls.nominations).not.toContain('r3');
    expect(reports.map(({ reply }) => reply.kind)).toEqual(['status', 'status', 'silent']);
    const reported = events.filter((event) => event.kind === 'memberFailed' && event.what === 'group');
    expect(reported).toEqual([
      expect.objectContaining({ member: 'r3', why: expect.stringContaining('http://r3.invalid') }),
    ]);
  });

  it('requests no election if a leader exists', async () => {
    const { clock, cluster, calls, directory } = await setUp();
    await cluster.start();
    await clock.until(() => cluster.leader !== undefined, 'the replicas to elect by themselves');

    const leader = await outcome(clock, directory.ensureLeader());

    expect(leader.id).toBe(cluster.leader?.id);
    expect(calls.nominations).toEqual([]);
  });

  it('rejects every waiting caller at the deadline when there is no leader', async () => {
    const { clock, cluster, directory } = await setUp();
    await cluster.startMember('r1');

    const waiting = [directory.ensureLeader({ deadline: clock.now() + 300 }), directory.ensureLeader()];
    const results = await outcome(clock, Promise.allSettled(waiting));

    expect(results.map((result) => result.status === 'rejected' && result.reason instanceof NoLeaderError)).toEqual([
      true,
      true,
    ]);
  });

  it('shares one search for the leader among all waiting callers', async () => {
    const { clock, calls, directory, leader } = await withLeader();
    const before = calls.statuses;

    for (let caller = 0; caller < 100; caller++) directory.reportFailure(leader, new Error('reset'));
    await outcome(clock, Promise.all(Array.from({ length: 100 }, () => directory.ensureLeader())));

    expect(calls.statuses - before).toBeLessThanOrEqual(6);
  });

  it('finds the next leader after the first has crashed, within a fraction of an election timeout', async () => {
    const { clock, cluster, directory, leader } = await withLeader();
    const startedAt = clock.now();

    await cluster.crash(leader.id);
    directory.reportFailure(leader, new Error('connect ECONNREFUSED'));
    const next = await outcome(clock, directory.ensureLeader());

    expect(next.id).toBe('r2');
    expect(next.term).toBeGreaterThan(leader.term);
    expect(clock.now() - startedAt).toBeLessThan(300);
  });

  it('requests an election to replace a hanging leader as soon as the replicas miss its heartbeats', async () => {
    const { clock, cluster, calls, directory, leader } = await withLeader();
    calls.hanging.add(leader.id);
    cluster.network.isolate(leader.id, cluster.ids);
    const startedAt = clock.now();

    directory.reportFailure(leader, new Error('timeout'));
    const next = await outcome(clock, directory.ensureLeader());

    expect(next.id).toBe('r2');
    expect(clock.now() - startedAt).toBeLessThan(500);
  });

  it('detects a dead leader through its own periodic check, without any application call', async () => {
    const { clock, cluster, directory, leader } = await withLeader({ heartbeatIntervalMs: 3000 });
    await cluster.crash(leader.id);

    await clock.advance(3500);

    expect(directory.current()?.id).toBe('r2');
  });

  it('emits the current leader and then each change to its subscribers', async () => {
    const { clock, cluster, directory, leader } = await withLeader();
    const seen: (string | undefined)[] = [];
    directory.leader$().subscribe((value) => seen.push(value?.id));

    await cluster.crash(leader.id);
    directory.reportFailure(leader, new Error('reset'));
    await clock.until(() => directory.current()?.id === 'r2', 'the next leader');

    expect(seen).toEqual(['r3', 'r2']);
  });

  it('rate-limits its requests to start an election while no member can win', async () => {
    const { clock, cluster, calls, directory } = await setUp({ nominationIntervalMs: 500 });
    await cluster.start();
    for (const id of cluster.ids) cluster.network.isolate(id, cluster.ids);

    directory.start();
    await clock.advance(5000);

    const followed = calls.nominations.filter((nomination) => !nomination.endsWith('refused'));
    expect(followed.length).toBeGreaterThan(0);
    expect(followed.length).toBeLessThanOrEqual(10);
    expect(Math.max(...cluster.members.map(({ election }) => election.state().term))).toBe(0);
  });
});

describe('LeaderDirectory with slow members', () => {
  it('keeps its leader when responses become slow, and reports their time', async () => {
    const { clock, calls, directory, events } = await withLeader({ heartbeatIntervalMs: 500 });
    const seen: (string | undefined)[] = [];
    directory.leader$().subscribe((leader) => seen.push(leader?.id));

    calls.statusDelayMs = 400;
    await clock.advance(10_000);

    expect(seen).toEqual(['r3']);
    expect(events.filter(({ kind }) => kind === 'doubted')).toHaveLength(1);
    expect(events).toContainEqual(expect.objectContaining({ why: expect.stringMatching(/r3 is slow.* 400 ms/) }));
  });

  it('suspects a silent leader as early after slowness as before', async () => {
    const { clock, calls, directory, events, leader } = await withLeader({ heartbeatIntervalMs: 0 });
    for (const delayMs of [900, 0]) {
      calls.statusDelayMs = delayMs;
      await outcome(clock, directory.checkLeader());
      await clock.advance(5000);
    }
    calls.hanging.add(leader.id);
    events.length = 0;

    void directory.checkLeader();
    await clock.advance(251);

    expect(events).toContainEqual(expect.objectContaining({ kind: 'doubted' }));
  });

  it.each([
    { retryIndeterminate: false, result: [1, false], aborted: [false] },
    { retryIndeterminate: true, result: [1, true], aborted: [false, true] },
  ])(
    'accepts a response just before the deadline (retryIndeterminate: $retryIndeterminate)',
    async ({ retryIndeterminate, result, aborted }) => {
      const { clock, directory } = await withLeader();
      const signals: AbortSignal[] = [];

      const call = directory.call(
        async (_leader, attempt) => {
          signals.push(attempt.signal);
          await new Promise<void>((resolve) => clock.setTimer(clock.now() + 4900, resolve));
          return [attempt.number, attempt.indeterminateBefore];
        },
        { retryIndeterminate },
      );

      expect(await outcome(clock, call)).toEqual(result);
      expect(signals.map((signal) => signal.aborted)).toEqual(aborted);
    },
  );

  it('discards an attempt that assumed that no other has an effect, once a second one starts', async () => {
    const { clock, directory } = await withLeader();

    const call = directory.call(
      async (_leader, { indeterminateBefore }) => {
        await new Promise<void>((resolve) =>
          clock.setTimer(clock.now() + (indeterminateBefore ? 1000 : 3000), resolve),
        );
        return indeterminateBefore ? 'placed' : 'nothing was placed';
      },
      { retryIndeterminate: true },
    );

    expect(await outcome(clock, call)).toBe('placed');
  });
});

describe('LeaderDirectory.survey (queries the status of all members)', () => {
  it('returns the status of each member, and which members are down or unresponsive', async () => {
    const { clock, cluster, calls, directory, leader } = await withLeader();
    const [gone = '', silent = ''] = cluster.ids.filter((id) => id !== leader.id);
    await cluster.crash(gone);
    calls.hanging.add(silent);

    const reports = await outcome(clock, directory.survey());

    expect(reports.map(({ member: { id }, reply }) => [id, reply.kind])).toEqual(
      cluster.ids.map((id) => [id, id === gone ? 'gone' : id === silent ? 'silent' : 'status']),
    );
    expect(reports.find(({ member }) => member.id === leader.id)).toMatchObject({
      reply: { status: { role: 'leader', term: leader.term } },
    });
  });

  it('shares status requests among concurrent callers, and sends new requests for later callers', async () => {
    const { clock, cluster, calls, directory } = await withLeader();
    const before = calls.statuses;

    await outcome(clock, Promise.all([directory.survey(), directory.survey()]));
    expect(calls.statuses - before).toBe(cluster.ids.length);

    await outcome(clock, directory.survey());
    expect(calls.statuses - before).toBe(2 * cluster.ids.length);
  });

  it('does not share its in-flight status requests with a leader search triggered by a later failure, which needs fresh responses', async () => {
    const { clock, cluster, calls, directory, leader } = await withLeader();
    for (const id of cluster.ids) calls.hanging.add(id);
    const before = calls.statuses;

    const survey = directory.survey();
    directory.reportFailure(leader, new Error('the connection broke'));

    expect(calls.statuses - before).toBe(2 * cluster.ids.length);
    await outcome(clock, survey);
  });
});

describe('LeaderDirectory.call (sends a client’s request to the current leader)', () => {
  it('passes the leader to the caller’s callback and returns the callback’s result', async () => {
    const { clock, directory } = await withLeader();

    const result = await outcome(
      clock,
      directory.call(async (leader, { number }) => `${leader.id} ${number}`),
    );

    expect(result).toBe('r3 1');
  });

  it('retries on the next leader after a NotLeaderError, transparently to the caller', async () => {
    const { clock, cluster, directory } = await withLeader();
    await outcome(clock, cluster.member('r3').election.transferLeadership('r1'));
    const queried: string[] = [];

    const result = await outcome(
      clock,
      directory.call(async (leader) => {
        queried.push(leader.id);
        if (leader.id !== 'r1') throw new NotLeaderError(leader.id, undefined, leader.term);
        return 'done';
      }),
    );

    expect([result, queried]).toEqual(['done', ['r3', 'r1']]);
  });

  const retried: [string, object][] = [
    ['a refused connection', Object.assign(new Error('refused'), { code: 'ECONNREFUSED' })],
    ['a response with status 421', Object.assign(new Error('misdirected'), { status: 421 })],
    [
      'a fetch that could not connect',
      Object.assign(new TypeError('fetch failed'), { cause: Object.assign(new Error('x'), { code: 'ECONNREFUSED' }) }),
    ],
  ];
  it.each(retried)('retries after a failure that shows that the request was not executed: %s', async (_, failure) => {
    const { clock, directory } = await withLeader();

    const result = await outcome(
      clock,
      directory.call(async (_leader, { number }) => (number < 4 ? Promise.reject(failure as Error) : number)),
    );

    expect(result).toBe(4);
  });

  const rethrown: [string, Error][] = [
    ['an application error', new RangeError('not enough stock')],
    ['a reset connection, which may have had an effect', Object.assign(new Error('reset'), { code: 'ECONNRESET' })],
    ['an IndeterminateError', new IndeterminateError(5, 1, 'leadershipLost')],
  ];
  it.each(rethrown)(
    'rethrows an error without retrying if the request may have been executed: %s',
    async (_, failure) => {
      const { clock, directory } = await withLeader();
      let attempts = 0;
      const reject = (): Promise<never> => {
        attempts++;
        return Promise.reject(failure);
      };

      await expect(outcome(clock, directory.call(reject))).rejects.toBe(failure);

      expect(attempts).toBe(1);
    },
  );

  it('retries an attempt whose outcome is unknown if retryIndeterminate is set, and passes indeterminateBefore: true to the retry', async () => {
    const { clock, directory } = await withLeader();
    const attempts: boolean[] = [];

    await outcome(
      clock,
      directory.call(
        async (_leader, { number, indeterminateBefore }) => {
          attempts.push(indeterminateBefore);
          if (number === 1) throw new IndeterminateError(5, 1, 'leadershipLost');
        },
        { retryIndeterminate: true },
      ),
    );

    expect(attempts).toEqual([false, true]);
  });

  it('ends an attempt on a hanging leader and retries on the next leader', async () => {
    const { clock, cluster, calls, directory, leader } = await withLeader({ attemptTimeoutMs: 1500 });
    calls.hanging.add(leader.id);
    cluster.network.isolate(leader.id, cluster.ids);
    const startedAt = clock.now();
    let aborted = false;

    const result = await outcome(
      clock,
      directory.call(
        (target, { signal }) => {
          if (target.id !== leader.id) return Promise.resolve(target.id);
          signal.addEventListener('abort', () => (aborted = true));
          return new Promise<string>(() => undefined);
        },
        { retryIndeterminate: true, deadline: clock.now() + 10_000 },
      ),
    );

    expect([result, aborted]).toEqual(['r2', true]);
    expect(clock.now() - startedAt).toBeLessThan(2000);
  });

  it('waits for a slow leader without aborting or resending the call, or suspecting that the leader has failed', async () => {
    const { clock, directory, events } = await withLeader({ attemptTimeoutMs: 1000 });
    let attempts = 0;

    const result = await outcome(
      clock,
      directory.call(
        (target) => {
          attempts++;
          return new Promise<string>((resolve) => clock.setTimer(clock.now() + 4500, () => resolve(target.id)));
        },
        { retryIndeterminate: true, deadline: clock.now() + 10_000 },
      ),
    );

    expect([result, attempts]).toEqual(['r3', 1]);
    expect(events).not.toContainEqual(expect.objectContaining({ kind: 'doubted' }));
  });

  it('starts only one check of an unresponsive leader, however many calls are waiting for that leader', async () => {
    const { clock, cluster, calls, directory, events, leader } = await withLeader();
    calls.hanging.add(leader.id);
    cluster.network.isolate(leader.id, cluster.ids);
    const place = (target: Leader): Promise<string> =>
      target.id === leader.id ? new Promise(() => undefined) : Promise.resolve(target.id);

    const all = Array.from({ length: 20 }, () => directory.call(place, { retryIndeterminate: true }));
    const results = await outcome(clock, Promise.all(all));

    expect(new Set(results)).toEqual(new Set(['r2']));
    expect(events.filter(({ kind }) => kind === 'doubted')).toHaveLength(1);
  });

  it('with retryIndeterminate resends a call that gets no response from a healthy leader, instead of waiting until the deadline', async () => {
    const { clock, directory } = await withLeader();

    const result = await outcome(
      clock,
      directory.call(
        (_leader, { number }) => (number === 1 ? new Promise<number>(() => undefined) : Promise.resolve(number)),
        { retryIndeterminate: true, deadline: clock.now() + 10_000 },
      ),
    );

    expect(result).toBe(2);
  });

  it('does not suspect a leader failure when a call timed out before it was sent', async () => {
    const { clock, directory, events } = await withLeader();
    const unsent = Object.assign(new Error('no connection was free in time'), { code: 'UND_ERR_CONNECT_TIMEOUT' });

    const call = directory.call(
      (_leader, { deadline }) => new Promise((_, reject) => clock.setTimer(deadline - 1, () => reject(unsent))),
      { deadline: clock.now() + 3000 },
    );

    await expect(outcome(clock, call)).rejects.toMatchObject({ definite: true, cause: unsent });
    expect(events).not.toContainEqual(expect.objectContaining({ kind: 'doubted' }));
  });

  it('reports at the deadline that the call had no effect, if no attempt can have taken effect', async () => {
    const { clock, directory } = await withLeader();
    const rejection = new NotLeaderError('r3', undefined, 1);

    const call = outcome(
      clock,
      directory.call(() => Promise.reject(rejection), { deadline: clock.now() + 300 }),
    );

    await expect(call).rejects.toThrow(NoLeaderError);
    await expect(call).rejects.toMatchObject({ definite: true, cause: rejection });
  });

  it('reports at the deadline that the outcome is unknown, when an earlier attempt may have had an effect', async () => {
    const { clock, directory } = await withLeader();
    const open = new IndeterminateError(5, 1, 'leadershipLost');

    const call = directory.call(
      (_leader, { number }) => Promise.reject(number === 1 ? open : new NotLeaderError('r3', undefined, 1)),
      { deadline: clock.now() + 300, retryIndeterminate: true },
    );

    await expect(outcome(clock, call)).rejects.toBe(open);
  });

  it('rejects calls beyond the concurrency limit callsMax', async () => {
    const { directory } = await withLeader({ callsMax: 1 });
    const first = directory.call(() => new Promise(() => undefined));
    first.catch(() => undefined);

    await expect(directory.call(async () => 1)).rejects.toThrow(BackpressureError);
  });

  it('ends early when the caller aborts', async () => {
    const { clock, directory } = await withLeader();
    const controller = new AbortController();
    const gaveUp = new Error('the shopper left');

    const call = directory.call(() => new Promise(() => undefined), { signal: controller.signal });
    controller.abort(gaveUp);

    await expect(outcome(clock, call)).rejects.toBe(gaveUp);
  });
});
