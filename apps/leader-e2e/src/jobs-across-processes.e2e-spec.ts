import { afterEach, describe, expect, it, jest } from '@jest/globals';
import type { ElectionState, JobRow, JobStatus } from '@quorumkit/leader';
import { jobsLeaseMs } from '@quorumkit/leader/internal/testing';
import { freePort } from '@quorumkit/leader/testing';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { JobFleet, type JobProcess, type ProcessSetup } from './programs/job-fleet.js';

jest.setTimeout(180_000);

const engines: readonly [string, boolean, (() => Promise<TestServer>) | undefined][] = [
  ['embedded Raft', true, undefined],
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
];

let fleet: JobFleet;
afterEach(() => fleet.dispose());

const calls = (job: string) => fleet.events.filter((event) => event.startsWith(`${job} #`));
const without = (all: readonly JobProcess[], one: JobProcess) => all.filter((each) => each !== one);

async function outcome(target: JobProcess, job: string, key: string): Promise<string> {
  let row: JobRow | undefined;
  await fleet.until(`${job} has an outcome for ${key}`, async () => {
    row = (await target.call<JobRow[]>('jobs', 'history', job)).find((each) => each.key === key);
    return row !== undefined && row.outcome !== 'running' && row.outcome !== 'waiting';
  });
  return `${row?.outcome} #${row?.attempt} on ${row?.instance}`;
}

/** Starts the job named `long`, and resolves to the process that runs it. */
async function beginLongRun(all: readonly JobProcess[], key: string): Promise<JobProcess> {
  for (const each of all) each.events.length = 0;
  await (await fleet.leaderAmong(all)).call('jobs', 'run', 'long', { key });
  await fleet.until('the run has begun', () => all.some(({ events }) => events.includes('long #1')));
  return all.find(({ events }) => events.includes('long #1')) as JobProcess;
}

for (const [engine, isInstalled, startServer] of engines) {
  (isInstalled ? describe : describe.skip)(`scheduled jobs, with the replicated log on ${engine},`, () => {
    async function start(...setups: ProcessSetup[]): Promise<JobProcess[]> {
      fleet = await JobFleet.on(await startServer?.());
      return Promise.all(setups.map((setup, offset) => fleet.start('abc'.charAt(offset), setup)));
    }

    it('are rerun on another process after a SIGKILL mid-run, but not after an event loop stall, SIGSTOP, SIGTERM or cancellation', async () => {
      const short = { leaseMs: 1000 };
      let all = await start(short, short, short);
      await (await fleet.leaderAmong(all)).call('jobs', 'run', 'heavy', { key: 'k' });
      expect(await outcome(all[0] as JobProcess, 'heavy', 'k')).toMatch(/^done #1/);
      expect(calls('heavy')).toEqual(['heavy #1']);
      expect(fleet.events).toContainEqual(expect.stringMatching(/blocked for \d+ ms while Work.heavy/));

      let owner = await beginLongRun(all, 'paused');
      owner.signal('SIGSTOP');
      let next = await fleet.leaderAmong(without(all, owner));
      owner.signal('SIGCONT');
      expect(await next.call('jobs', 'cancel', 'long')).toBe(true);
      expect(await outcome(next, 'long', 'paused')).toBe(`interrupted #1 on ${owner.id}`);

      owner = await beginLongRun(all, 'stopped');
      owner.signal('SIGTERM');
      next = await fleet.leaderAmong(without(all, owner));
      await owner.call('jobs', 'schedule', 'digest', { id: 'user-7', at: new Date(), data: 'hello' });
      await fleet.until('another job has run meanwhile', () => fleet.events.includes('digest user-7 hello'));
      await owner.call('open');
      await owner.exited;
      expect(await outcome(next, 'long', 'stopped')).toBe(`done #1 on ${owner.id}`);
      expect(calls('long')).toEqual(['long #1']);

      all = [...without(all, owner), await fleet.start(owner.id)];
      owner = await beginLongRun(all, 'killed');
      owner.signal('SIGKILL');
      await fleet.until('the run is retried', () => calls('long').includes('long #2'));
      next = all.find(({ events }) => events.includes('long #2')) as JobProcess;
      await next.call('open');
      expect(await outcome(next, 'long', 'killed')).toBe(`done #2 on ${next.id}`);
      expect(fleet.events).toContainEqual(expect.stringContaining(`job "long" on ${owner.id} was interrupted`));
    });

    it('move leadership to an instance that has the job handlers, and log an error if no single instance has the handlers of all jobs', async () => {
      const [api, , first] = (await start({ has: [] }, { has: [], lead: false }, { has: ['polling'] })) as [
        JobProcess,
        JobProcess,
        JobProcess,
      ];
      await fleet.until('the interval runs', () => first.events.includes('poll'));
      first.signal('SIGTERM');
      await first.exited;
      await fleet.leaderAmong([api]);

      const worker = await fleet.start('c');
      await fleet.leaderAmong([worker]);
      api.signal('SIGTERM');
      await api.exited;
      const poller = await fleet.start('a', { has: ['polling'] });

      const leader = await fleet.until('the leader logs an error', () =>
        [worker, poller].find(({ events }) =>
          /another instance declares them.*separate groups/.test(events.join('\n')),
        ),
      );
      // The other instance learns of the missing jobs from the log, which it can apply after the leader.
      const [other, missing] = leader === worker ? [poller, 'Polling.poll'] : [worker, 'long'];
      await fleet.until(`${other.id} reports ${missing} as unassigned`, async () =>
        (await other.call<string[]>('unassigned')).includes(missing),
      );
    });

    it('keep running while the shared secret of the group is rotated', async () => {
      const [old, fresh] = ['the-secret-of-production', 'the-next-secret-of-production'];
      const before = { env: { LEADER_SECRET: old, LEADER_SECOND_SECRET: fresh } };
      const after = { env: { LEADER_SECRET: fresh, LEADER_SECOND_SECRET: old } };
      const all = await start(before, after, after);
      await fleet.leaderAmong(all);

      for (const each of all) await each.call('jobs', 'schedule', 'digest', { id: each.id, at: new Date(), data: '' });

      await fleet.until('all have run', () => all.every(({ id }) => fleet.events.includes(`digest ${id} `)));
    });

    if (startServer === undefined) return;

    it('apply each schedule change once and in order, even if the requesting process cannot connect to the worker and both are restarted', async () => {
      const env = { LEADER_URL: `http://127.0.0.1:${await freePort()}` };
      const setups = { a: { has: [], lead: false, env }, b: { isWorker: true, env } };
      let [api, worker] = (await start(setups.a, setups.b)) as [JobProcess, JobProcess];
      await fleet.until('the handler is known', async () => (await api.call<JobStatus[]>('jobs', 'list')).length > 0);
      const [now, nextWeek] = [new Date(), new Date(Date.now() + 7 * 86_400_000)];
      // Each user's requests are sent without awaiting the previous one, so the result shows whether they are applied
      // in order.
      const requestsOf = (user: number): unknown[][] => {
        const schedule = (at: Date, data: string) => ['schedule', 'digest', { id: `u${user}`, at, data }];
        const last = [schedule(now, 'due'), schedule(nextWeek, 'last'), ['unschedule', 'digest', `u${user}`]];
        return [schedule(nextWeek, 'first'), last[user % 3] as unknown[]];
      };
      const send = (users: number[]) =>
        Promise.all(users.flatMap(requestsOf).map((request) => api.call('jobs', ...request)));
      const end = (process: JobProcess, signal: NodeJS.Signals) => (process.signal(signal), process.exited);
      const hundred = (round: number) => Array.from({ length: 100 }, (_, offset) => 100 * round + offset);

      for (const [round, signal] of (['SIGTERM', 'SIGKILL'] as const).entries()) {
        await Promise.all([send(hundred(5 * round)), send(hundred(5 * round + 1)), end(worker, signal)]);
        // The API process is stopped as soon as its requests are accepted, while no worker is running to apply them.
        await send(hundred(5 * round + 2));
        await end(api, signal);
        [api, worker] = await Promise.all([fleet.start('a', setups.a), fleet.start('b', setups.b)]);
        await Promise.all([send(hundred(5 * round + 3)), send(hundred(5 * round + 4))]);
      }

      const users = Array.from({ length: 1000 }, (_, user) => user);
      const idsOf = (rest: number) => users.flatMap((user) => (user % 3 === rest ? `u${user}` : [])).sort();
      const waiting = async () =>
        (await api.call<JobStatus[]>('jobs', 'list', { name: 'digest' })).filter(
          ({ id, nextDueAt }) => id !== null && nextDueAt !== null,
        );
      const ended = async () =>
        (await api.call<JobRow[]>('jobs', 'history', 'digest')).filter(({ endedAt }) => endedAt !== null);
      await fleet.until('the due runs have ended', async () => (await ended()).length >= idsOf(0).length);
      const ran = fleet.events.filter((event) => event.startsWith('digest '));
      expect((await ended()).map(({ id }) => id).sort()).toEqual(idsOf(0));
      expect((await waiting()).map(({ id, data }) => `${id} ${data}`).sort()).toEqual(
        idsOf(1).map((id) => `${id} last`),
      );
      expect(ran.filter((event) => !event.endsWith(' due'))).toEqual([]);
      expect(new Set(ran).size).toBe(ran.length);
    });

    it('run to completion after SIGTERM on workers without HTTP, even on the last worker to stop', async () => {
      let all = await start({ isWorker: true }, { isWorker: true });

      for (const key of ['first', 'last']) {
        const owner = await beginLongRun(all, key);
        owner.signal('SIGTERM');
        await fleet.until('it has stopped serving', async () => !(await owner.call<ElectionState>('state')).serving);
        await owner.call('open');
        await owner.exited;
        all = without(all, owner);
      }
      const next = await fleet.start('c', { isWorker: true });

      expect([await outcome(next, 'long', 'first'), await outcome(next, 'long', 'last')]).toEqual([
        expect.stringMatching(/^done #1/),
        expect.stringMatching(/^done #1/),
      ]);
    });

    if (engine === 'PostgreSQL')
      it("resume on another process without waiting for the leader's lease to expire when the leader, a worker with no HTTP server, is killed", async () => {
        const worker: ProcessSetup = { isWorker: true, has: ['polling'], env: { LEADER_URL: '' } };
        const all = await start(worker, worker);
        const leader = await fleet.leaderAmong(all);
        const [follower] = without(all, leader) as [JobProcess];
        await fleet.until('the interval runs', () => leader.events.includes('poll'));
        follower.events.length = 0;

        leader.signal('SIGKILL');
        const killedAt = performance.now();
        await fleet.until('the interval runs again', () => follower.events.includes('poll'));

        // The leader's last heartbeat was at most a third of a lease before the kill, so a takeover within two thirds
        // of a lease shows that the follower did not wait for the lease to expire.
        expect(performance.now() - killedAt).toBeLessThan((2 * jobsLeaseMs) / 3);
      });

    it('move to a ready instance when the leader is an instance that is still starting up', async () => {
      const [slow] = (await start({ startsSlowly: true })) as [JobProcess];
      await fleet.until(
        'the only instance leads',
        async () => (await slow.call<ElectionState>('state')).role === 'leader',
      );
      const ready = [await fleet.start('b'), await fleet.start('c')];
      const leader = await fleet.leaderAmong(ready);

      leader.signal('SIGTERM');

      await fleet.leaderAmong(without(ready, leader));
    });

    it('are not taken over by a staging deployment that shares the database server but has a different secret', async () => {
      const all = await start({});
      const production = await fleet.leaderAmong(all);
      const staging = { LEADER_SECRET: 'the-secret-of-staging' };

      for (const env of [staging, { LEADER_SECRET: '' }]) {
        const other = await fleet.start('b', { env });
        await fleet.until('it logs why', () => other.events.join('').includes('This process has not joined'));
        expect(await other.call<ElectionState>('state')).toMatchObject({ term: 0 });
        other.signal('SIGTERM');
        await other.exited;
      }
      production.signal('SIGTERM');
      await production.exited;

      await fleet.leaderAmong([await fleet.start('b', { env: { ...staging, LEADER_REPLACE_SECRET: 'true' } })]);
    });
  });
}
