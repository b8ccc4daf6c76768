import { afterEach, describe, expect, it, jest } from '@jest/globals';
import type { JobRow } from '@quorumkit/leader';
import { hasEtcd, hasPostgres, startEtcd, startPostgres } from '@toystore/harness';
import { JobFleet } from './programs/job-fleet.js';

jest.setTimeout(180_000);

const engines = [
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
] as const;

let fleet: JobFleet;
afterEach(() => fleet.dispose());

for (const [engine, isInstalled, startServer] of engines) {
  (isInstalled ? describe : describe.skip)(`job requests that are stored on ${engine}`, () => {
    it('resolve while the leader is frozen, and take effect before it calls a method [needs POSIX signals]', async () => {
      fleet = await JobFleet.on(await startServer());
      // The lease outlasts the freeze, so the same leader continues afterwards.
      const leaseMs = 60_000;
      const [api, worker] = await Promise.all([
        fleet.start('a', { has: [], lead: false, leaseMs }),
        fleet.start('b', { leaseMs }),
      ]);
      await fleet.leaderAmong([worker]);
      const call = (method: string, ...args: unknown[]) => api.call('jobs', method, 'digest', ...args);
      const nextWeek = new Date(Date.now() + 7 * 86_400_000);
      await fleet.until('the handler is known', async () => (await api.call<unknown[]>('jobs', 'list')).length > 0);
      const ids = ['postponed', 'unscheduled', 'paused', 'cancelled', 'kept'];
      // The runs are overdue and held, so the leader starts them as soon as it has read the resume.
      await call('pause');
      await Promise.all(ids.map((id) => call('schedule', { id, at: new Date(), data: 'today' })));
      worker.signal('SIGSTOP');

      const [, , unscheduled, unknown, , cancelled] = await Promise.all([
        call('resume'),
        call('schedule', { id: 'postponed', at: nextWeek }),
        call('unschedule', 'unscheduled'),
        call('unschedule', 'unknown'),
        call('pause', { id: 'paused', hold: false }),
        call('cancel', { id: 'cancelled' }),
      ]);
      worker.signal('SIGCONT');
      const outcomes = async () =>
        ((await call('history')) as JobRow[]).map(({ id, outcome, reason }) => `${id} ${reason ?? outcome}`).sort();
      // A run that has not started has no row yet.
      const ended = async () => (await outcomes()).filter((outcome) => !/waiting|running/.test(outcome));
      await fleet.until('all runs have ended', async () => (await ended()).length >= ids.length);

      expect({ unscheduled, unknown, cancelled }).toEqual({ unscheduled: true, unknown: false, cancelled: true });
      expect(await outcomes()).toEqual([
        'cancelled cancelled',
        'kept done',
        'paused paused',
        'postponed cancelled',
        'unscheduled cancelled',
      ]);
      await fleet.until('the call is reported', () => worker.events.includes('digest kept today'));
      expect(worker.events.filter((event) => event.startsWith('digest'))).toEqual(['digest kept today']);
    });

    it('take effect as of their time if the worker starts later [needs POSIX signals]', async () => {
      fleet = await JobFleet.on(await startServer());
      const [api, first] = await Promise.all([fleet.start('a', { has: [], lead: false }), fleet.start('b')]);
      const call = (method: string, ...args: unknown[]) => api.call('jobs', method, 'digest', ...args);
      await fleet.until('the handler is known', async () => (await api.call<unknown[]>('jobs', 'list')).length > 0);
      first.signal('SIGTERM');
      await first.exited;

      await call('schedule', { id: 'before', at: new Date(), data: 'today' });
      await call('pause', { hold: false });
      await call('schedule', { id: 'during', at: new Date(), data: 'today' });
      await call('resume');
      await call('schedule', { id: 'cron', cron: '* * * * * *', timeZone: 'UTC', data: 'often' });
      const dueBy = Date.now() + 1000;
      await fleet.until('the cron schedule has been due', () => Date.now() > dueBy);
      // A stall can outlast the default lease on etcd, and a run that loses its leader after its start is not repeated.
      const { events } = await fleet.start('b', engine === 'etcd' ? { leaseMs: 15_000 } : {});
      await fleet.until(
        'both have run',
        () => events.includes('digest before today') && events.includes('digest cron often'),
      );
      // A read that takes more than a second returns the instance's local copy, which may lag behind the worker.
      await fleet.until('the other instance has read both runs', async () => {
        const done = ((await call('history')) as JobRow[]).filter(({ outcome }) => outcome === 'done');
        return ['before', 'cron'].every((id) => done.some((row) => row.id === id));
      });

      expect(await call('history', { id: 'during' })).toMatchObject([{ reason: 'paused' }]);
      const oldest = ((await call('history', { id: 'cron' })) as JobRow[]).at(-1);
      expect(oldest?.dueAt.getTime()).toBeLessThanOrEqual(dueBy);
    });
  });
}
