import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import type { INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LeaderGroups, LeaderJob, LeaderJobs, LeaderModule } from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { postgres } from '@quorumkit/leader/postgres';
import { hasEtcd, hasPostgres, Relay, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { until } from './until.js';

class Reminders {
  @LeaderJob('remind')
  remind(): void {}
}

const at = new Date(Date.now() + 86_400_000);
const numbers = (length: number) => Array.from({ length }, (_, number) => number);

for (const [name, isInstalled, startServer, engineAt] of [
  ['PostgreSQL', hasPostgres, startPostgres, postgres],
  ['etcd', hasEtcd, startEtcd, etcd],
] as const)
  (isInstalled ? describe : describe.skip)(`instances that store job requests on ${name} at the same time`, () => {
    let server: TestServer;
    let relay: Relay;
    let farUrl: string;
    const apps: INestApplicationContext[] = [];
    beforeAll(async () => {
      server = await startServer();
      ({ relay, url: farUrl } = await Relay.before(server.url, { roundTripMs: () => 70 }));
    });
    afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));
    afterAll(async () => {
      relay?.close();
      await server?.dispose();
    });

    async function start(group: string, url: string, { lead }: { lead: boolean }) {
      const leader = LeaderModule.forRoot({
        name: group,
        engine: engineAt(url, { callMs: 30_000 }),
        members: [{ id: `instance-${apps.length}`, url: 'http://127.0.0.1:1' }],
        limits: { deadlineMs: 20_000 },
        auth: 'none',
        metrics: false,
        lead,
      });
      const module = { module: class App {}, imports: [leader], providers: [Reminders] };
      const app = await NestFactory.create(module, { logger: false });
      apps.push(app);
      await app.listen(0, '127.0.0.1');
      return app;
    }

    it('all succeed, although one schedules without a pause and another is 70 ms further away', async () => {
      const near = (await start('steady', server.url, { lead: true })).get(LeaderJobs);
      const far = (await start('steady', farUrl, { lead: false })).get(LeaderJobs);
      let isDone = false;
      const steady = (async () => {
        for (let count = 0; !isDone; count++) await near.schedule('remind', { id: `near-${count % 10}`, at });
      })();

      try {
        for (const number of numbers(3)) await far.schedule('remind', { id: `far-${number}`, at });
      } finally {
        isDone = true;
        await steady;
      }

      await until('the leader has the schedules', async () => (await near.list({ search: 'far-' })).length === 3);
    });

    it('count every request that waits for a leader', async () => {
      const apis = [];
      for (const url of [server.url, server.url, farUrl]) apis.push(await start('waiting', url, { lead: false }));

      await Promise.all(
        apis.flatMap((api, instance) =>
          numbers(200).map((number) => api.get(LeaderJobs).schedule('remind', { id: `${instance}-${number}`, at })),
        ),
      );

      const { jobs } = apis[0]!.get(LeaderGroups).find()!;
      expect(await until('the server responds in time', () => jobs.waitingRequests())).toBe(600);
    });
  });
