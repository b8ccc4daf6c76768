import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { type INestApplication, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { until } from '@toystore/harness';
import type { MemberOptions } from '../primitives/member.js';
import type { ReplicaStatus } from '../nest/hosting/replica-status.js';
import { LeaderModule } from '../nest/leader.module.js';
import type { ReplicatedLog } from '../group/replicated-log/replicated-log.js';
import { replicatedLogToken } from '../nest/tokens.js';
import { LeaderDirectory } from './leader-directory.js';
import { freePort } from '../testing/free-port.js';
import { Counter } from '../../test/state-machines/counters.js';
import { afterTest, temporaryFolder } from '../../test/after-test.js';

async function addressesOf(ids: readonly string[]): Promise<MemberOptions[]> {
  return Promise.all(
    ids.map(async (id, position) => {
      const port = await freePort();
      return { id, url: `http://127.0.0.1:${port}`, priority: position + 1 };
    }),
  );
}

/** Starts a member. With `joining`, the member starts as one that is to be added to the group. */
async function start(
  self: MemberOptions,
  members: readonly MemberOptions[],
  dataDir: string,
): Promise<INestApplication> {
  const joining = members.includes(self) ? {} : { joining: self };
  const group = {
    name: 'counter',
    nodeId: self.id,
    members,
    dataDir: join(dataDir, self.id),
    auth: 'none',
    electionTimeoutMs: [5000, 8000],
    ...joining,
  } as const;
  const silent = { log: () => undefined, warn: () => undefined, error: () => undefined };

  @Module({
    imports: [
      LeaderModule.forRoot({
        groups: [group],
        metrics: false,
        logger: silent,
        onFatal: (error) => expect(error).toBeUndefined(),
      }),
    ],
    providers: [Counter],
  })
  class MemberModule {}

  const app = await NestFactory.create<NestFastifyApplication>(
    MemberModule,
    new FastifyAdapter({ forceCloseConnections: true }),
    { logger: false, rawBody: true },
  );
  afterTest(() => app.close());
  await app.listen(Number(new URL(self.url).port), '127.0.0.1');
  return app;
}

const statusOf = async (url: string): Promise<ReplicaStatus> =>
  (await (await fetch(`${url}/leader/status`)).json()) as ReplicaStatus;

describe('LeaderDirectory over HTTP, when the members of its group change,', () => {
  it("still reaches the group after the only member in the directory's configuration has been replaced by three new members", async () => {
    const dataDir = await temporaryFolder('following-members-');
    const [first, ...newcomers] = (await addressesOf(['n1', 'n2', 'n3', 'n4'])) as [MemberOptions, ...MemberOptions[]];
    const apps = new Map([[first.id, await start(first, [first], dataDir)]]);
    const directory = new LeaderDirectory({
      group: 'counter',
      members: [first],
      auth: 'none',
      heartbeatIntervalMs: 100,
    });
    afterTest(() => directory.close());
    directory.start();
    // Like any client, send the membership change to the leader that the directory reports.
    const change = async (body: object): Promise<void> => {
      await until(JSON.stringify(body), async () => {
        const { url } = await directory.ensureLeader({ deadline: performance.now() + 30_000 });
        const response = await fetch(`${url}/leader/members`, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(body),
        });
        // If this is a retry after an unknown outcome, the change may already have been applied.
        return response.status === 200 || /is already a \w+|is not a member/.test(await response.text());
      });
    };
    const add = (amount: number, key: string): Promise<unknown> =>
      directory.call(
        async ({ id }) =>
          (
            await (apps.get(id) as INestApplication)
              .get<ReplicatedLog<number, number>>(replicatedLogToken('counter'))
              .propose(amount, { key })
          ).result,
        {
          retryIndeterminate: true,
          deadline: performance.now() + 30_000,
        },
      );
    expect(await add(1, 'a')).toBe(1);

    for (const newcomer of newcomers) {
      apps.set(newcomer.id, await start(newcomer, [first], dataDir));
      await change({ change: 'addLearner', ...newcomer });
      await change({ change: 'promote', id: newcomer.id });
    }
    await change({ change: 'remove', id: first.id });
    await until(
      'the directory to know the three others',
      () =>
        directory
          .members()
          .map(({ id }) => id)
          .join(' ') === 'n2 n3 n4',
    );
    await apps.get(first.id)?.close();
    expect(await add(10, 'b')).toBe(11);

    const leader = await directory.ensureLeader();
    await apps.get(leader.id)?.close();
    expect(await add(100, 'c')).toBe(111);
    const next = await directory.ensureLeader();
    expect(newcomers).toContainEqual(expect.objectContaining({ id: next.id, url: next.url }));
    expect(await statusOf(next.url)).toMatchObject({
      id: next.id,
      role: 'leader',
      configuration: { members: newcomers.map((newcomer) => ({ ...newcomer, kind: 'voter' })) },
    });
  }, 60_000);
});
