import { afterAll, describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import { hasPooler, hasPostgres, startPooler, startPostgres } from '@toystore/harness';
import { JobFleet, type JobProcess, type ProcessSetup } from '../programs/job-fleet.js';

const busyClients = 4;
const waitsMs = [400, 1000, 2000];

(hasPostgres && hasPooler('pgbouncer') ? describe : describe.skip)('jobs behind a busy PgBouncer', () => {
  const cleanups: (() => Promise<unknown>)[] = [];
  afterAll(async () => {
    for (const cleanup of cleanups.reverse()) await cleanup();
  });

  /** Occupies a pool of one connection. Returns a function that ends the load. */
  async function keepBusy(url: string, waitMs: number): Promise<() => Promise<unknown>> {
    const clients = Array.from({ length: busyClients }, () => new Client(url).on('error', () => undefined));
    await Promise.all(clients.map((client) => client.connect()));
    let isBusy = true;
    const loops = Promise.all(
      clients.map(async (client) => {
        while (isBusy) await client.query('SELECT pg_sleep($1)', [waitMs / busyClients / 1000]);
        await client.end();
      }),
    );
    const stop = (): Promise<unknown> => ((isBusy = false), loops);
    cleanups.push(stop);
    return stop;
  }

  it.concurrent.each<[string, ProcessSetup]>([
    ['only jobs', {}],
    ['an @OnElected method', { has: ['work', 'hook'] }],
  ])(
    `are scheduled and run once at waits of ${waitsMs.join(', ')} ms, with %s`,
    async (_, setup) => {
      const server = await startPostgres();
      cleanups.push(() => server.dispose());
      const pooler = await startPooler('pgbouncer', server, ['pool_mode=transaction', 'default_pool_size=1']);
      const fleet = await JobFleet.on(pooler);
      cleanups.push(() => fleet.dispose());
      const all = await Promise.all(['a', 'b'].map((id) => fleet.start(id, setup)));
      await fleet.leaderAmong(all);
      const expected: string[] = [];
      async function runFrom(caller: JobProcess, id: string): Promise<void> {
        await caller.call('jobs', 'schedule', 'digest', { id, at: new Date(), data: '' });
        expected.push(`digest ${id} `);
        await fleet.until(`${id} has run`, () => fleet.events.includes(`digest ${id} `));
      }

      for (const waitMs of waitsMs) {
        const stop = await keepBusy(pooler.url, waitMs);
        await Promise.all(all.map((caller) => runFrom(caller, `${caller.id}-${waitMs}`)));
        await stop();
      }

      expect(fleet.events.filter((event) => event.startsWith('digest ')).sort()).toEqual(expected.sort());
    },
    300_000,
  );
});
