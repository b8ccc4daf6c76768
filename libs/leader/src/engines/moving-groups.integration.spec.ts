import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { hasEtcd, hasPostgres, polling, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { Election } from '../group/election/election.js';
import { GroupExistsError, StaleFenceError } from '../primitives/errors/leader-errors.js';
import { groupFenceStoreToken } from '../nest/fencing/fence-store-token.js';
import type { FenceStore } from '../nest/fencing/fence-store.js';
import type { GroupOptions } from '../group/options/group-options.js';
import { LeaderGroups } from '../nest/hosting/leader-groups.js';
import { LeaderModule } from '../nest/leader.module.js';
import { foundGroup } from './moving/found-group.js';
import { ReplicatedLog } from '../group/replicated-log/replicated-log.js';
import { ReplicatedStateMachine } from '../nest/decorators/replicated-state-machine.decorator.js';
import { electionToken, replicatedLogToken } from '../nest/tokens.js';
import { etcd } from './etcd/index.js';
import { postgres } from './postgres/index.js';
import { freeUrl } from '../../test/loopback.js';
import { Notes } from '../../test/state-machines/notes.js';

@ReplicatedStateMachine('toys')
class Toys extends Notes {}

const folder = mkdtempSync(join(tmpdir(), 'moving-'));
const callMs = 30_000;
const servers: TestServer[] = [];
afterAll(async () => {
  await Promise.all(servers.map((server) => server.dispose()));
  rmSync(folder, { recursive: true });
});

async function inApplication<T>(
  options: GroupOptions,
  use: (app: INestApplicationContext, log: ReplicatedLog<string, number>) => Promise<T>,
): Promise<T> {
  @Module({
    imports: [LeaderModule.forRoot({ groups: [options], metrics: false, serveFrom: 'bootstrap' })],
    providers: [Toys],
  })
  class AppModule {}
  const app = await NestFactory.createApplicationContext(AppModule, { logger: false });
  try {
    return await use(app, app.get<ReplicatedLog<string, number>>(replicatedLogToken('toys')));
  } finally {
    await app.close();
  }
}

/** Proposes a command, and retries until this process, the group's only member, has become the leader. */
async function propose(log: ReplicatedLog<string, number>, name: string, key: string) {
  return polling({ limitMs: 45_000, everyMs: 10, retriesErrors: true })('a leader', () => log.propose(name, { key }));
}

async function alone(engine?: GroupOptions['engine']): Promise<GroupOptions> {
  const members = [{ id: 'a', url: await freeUrl(), priority: 1 }];
  const dataDir = mkdtempSync(join(folder, 'member-'));
  return { name: 'toys', nodeId: 'a', members, dataDir, auth: 'none', ...(engine && { engine }) };
}

(hasPostgres && hasEtcd ? describe : describe.skip)(
  'groups on the PostgreSQL and etcd engines [needs a POSIX shell]',
  () => {
    let onPostgres: TestServer;
    let onEtcd: TestServer;
    beforeAll(async () => {
      [onPostgres, onEtcd] = await Promise.all([startPostgres(), startEtcd()]);
      servers.push(onPostgres, onEtcd);
    });

    it('a group migrates from embedded Raft to PostgreSQL, to etcd and back, and keeps its state', async () => {
      const places = [
        await alone(),
        await alone(postgres(onPostgres.url, { callMs })),
        await alone(etcd(onEtcd.url, { callMs })),
        await alone(),
      ];
      let exported: Uint8Array | undefined;
      const terms: number[] = [];
      const indexes: number[] = [];

      for (const [place, options] of places.entries()) {
        if (exported !== undefined) await foundGroup(options, exported);
        exported = await inApplication(options, async (app, log) => {
          const repeated = await propose(log, 'tux', 'first');
          const { index } = await propose(log, `toy-${place}`, `toy-${place}`);

          expect(repeated).toMatchObject({ result: 1, replayed: place > 0 });
          terms.push(app.get<Election>(electionToken('toys')).state().term);
          indexes.push(index);
          return app.get(LeaderGroups).find('toys')?.exportState();
        });
      }

      await inApplication(places.at(-1) as GroupOptions, async (app, log) => {
        await propose(log, 'last', 'last');
        expect(app.get(Toys).notes).toEqual(['tux', 'toy-0', 'toy-1', 'toy-2', 'toy-3', 'last']);
      });
      expect(terms).toEqual([...new Set(terms)].sort((a, b) => a - b));
      expect(indexes).toEqual([...new Set(indexes)].sort((a, b) => a - b));
      for (const options of places) {
        await expect(foundGroup(options, exported as Uint8Array)).rejects.toThrow(GroupExistsError);
      }
    });

    it.each([
      ['PostgreSQL', () => postgres(onPostgres.url, { callMs, leaseMs: 15_000 })],
      ['etcd', () => etcd(onEtcd.url, { callMs, leaseMs: 15_000 })],
    ])(
      'a service that stores its log on %s still rejects an outdated fencing token after a restart',
      async (_, engine) => {
        const options = { ...(await alone(engine())), name: 'toys', dataDir: '/dev/null/unused' };
        const fenceStoreOf = (app: INestApplicationContext): FenceStore => app.get<FenceStore>(groupFenceStoreToken);

        await inApplication(options, async (app) => {
          const fences = fenceStoreOf(app);
          await Promise.all([7, 7, 7].map((term) => fences.admit({ group: 'orders', term })));
        });

        await inApplication(options, async (app) => {
          const fences = fenceStoreOf(app);
          await expect(fences.admit({ group: 'orders', term: 6 })).rejects.toThrow(StaleFenceError);
          await fences.admit({ group: 'orders', term: 7 });
          await fences.admit({ group: 'others', term: 1 });
          expect(fences.highest('orders')).toBe(7);
        });
      },
    );
  },
);
