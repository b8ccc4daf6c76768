import { afterEach, expect, it } from '@jest/globals';
import type { ElectionState } from '@quorumkit/leader';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { JobFleet, type ProcessSetup } from '../programs/job-fleet.js';

let fleet: JobFleet | undefined;
afterEach(() => fleet?.dispose());

(hasPostgres ? it : it.skip)(
  'a leader that cannot be called stays until another member has its jobs, and then waits for no run',
  async () => {
    fleet = await JobFleet.on(await startPostgres());
    const api: ProcessSetup = { has: ['state'], leaseMs: 20_000, members: fleet.members };
    const worker = await fleet.start('a', { ...api, has: ['state', 'work'], env: { PORT: '0' } });
    await fleet.leaderAmong([worker]);
    const { term } = await worker.call<ElectionState>('state');
    await worker.call('jobs', 'run', 'long');
    const [second] = await Promise.all([fleet.start('b', api), fleet.start('c', api)]);
    await fleet.until('the worker stays', () => worker.events.some((line) => line.includes('all of its jobs')));
    expect(await worker.call('state')).toMatchObject({ term, serving: true });

    second.signal('SIGKILL');
    await second.exited;
    await fleet.leaderAmong([await fleet.start('b', { ...api, has: ['state', 'work'] })]);

    expect(worker.events).toEqual(
      expect.arrayContaining(['long #1', expect.stringContaining('hands over leadership')]),
    );
  },
  180_000,
);
