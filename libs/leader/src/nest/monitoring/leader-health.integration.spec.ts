import { afterEach, describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { Election } from '../../group/election/election.js';
import type { LogIndex, ReplicaId, Term } from '@quorumkit/raft';
import { LeaderModule } from '../leader.module.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import type { ReplicatedLog } from '../../group/replicated-log/replicated-log.js';
import { InMemoryNetwork } from '../../testing/in-memory-network.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { electionToken, replicatedLogToken } from '../tokens.js';
import { LeaderHealthIndicator } from './leader-health.js';
import { CommandCounter } from '../../../test/state-machines/counters.js';

let app: INestApplicationContext | undefined;

afterEach(async () => {
  await app?.close();
});

/** Starts member `a`. The other members never start. */
async function startAlone(
  clock: ManualClock,
  ids: readonly string[],
  store = new MemoryLogStore({ name: 'a' }),
  network = new InMemoryNetwork(clock),
): Promise<LeaderHealthIndicator> {
  const members = ids.map((id) => ({ id, url: `http://${id}.invalid`, priority: 1 }));

  @Module({
    imports: [
      LeaderModule.forRoot({
        metrics: false,
        onFatal: () => undefined,
        logger: { log: () => undefined, warn: () => undefined, error: () => undefined },
        groups: [
          {
            name: 'counter',
            nodeId: 'a',
            members,
            dataDir: 'memory',
            auth: 'none',
            clock,
            logStore: store,
            transport: network.transport('a'),
          },
        ],
      }),
    ],
    providers: [CommandCounter],
  })
  class LonelyModule {}

  app = await NestFactory.createApplicationContext(LonelyModule, { logger: false });
  return app.get(LeaderHealthIndicator);
}

describe('LeaderHealthIndicator', () => {
  it('is alive but not ready while there is no leader, because a restart would not help', async () => {
    const clock = new ManualClock();
    const health = await startAlone(clock, ['a', 'b', 'c']);
    const election = (app as INestApplicationContext).get<Election>(electionToken('counter'));
    const roles = new Set<string>();
    const alive: boolean[] = [];

    for (let second = 0; second < 60; second++) {
      await clock.advance(1000);
      roles.add(election.state().role);
      alive.push(health.isAlive());
    }

    expect(roles).not.toContain('leader');
    expect(election.state().leader).toBeUndefined();
    expect(new Set(alive)).toEqual(new Set([true]));
    expect(health.isReady()).toBe(false);
    expect(health.check()).toMatchObject([{ alive: true, ready: false, hasQuorum: false, leader: null }]);
  });

  it.each([
    ['ready if its log store is intact', false],
    ['not ready if it has lost its log store and cannot vote yet', true],
  ])('reports a follower as %s', async (_, recovering) => {
    const clock = new ManualClock();
    const store = new MemoryLogStore({ name: 'a' });
    await store.open();
    if (recovering) await store.identify();
    await store.close();
    const network = new InMemoryNetwork(clock);
    const health = await startAlone(clock, ['a', 'b', 'c'], store, network);
    const leader = network.transport('b' as ReplicaId);
    leader.open({ message: () => undefined, peerGone: () => undefined, dropped: () => undefined });

    const message = { kind: 'heartbeatRequest', requestId: 1, term: 1 as Term, commitIndex: 0 as LogIndex } as const;
    leader.send({ from: 'b' as ReplicaId, to: 'a' as ReplicaId, message: { ...message, storeId: undefined } });
    await clock.advance(1);

    expect(health.check()).toMatchObject([{ leader: 'b', ready: !recovering, recovering }]);
  });

  it('is no longer alive once the replica has stopped permanently', async () => {
    const clock = new ManualClock();
    let isBroken = false;
    const sync = (): Promise<void> => (isBroken ? Promise.reject(new Error('the disk is broken')) : Promise.resolve());
    const health = await startAlone(clock, ['a'], new MemoryLogStore({ name: 'a', sync }));
    await clock.advance(5000);
    const before = health.check();

    isBroken = true;
    const log = (app as INestApplicationContext).get<ReplicatedLog<string, void>>(replicatedLogToken('counter'));
    await Promise.all([expect(log.propose('x')).rejects.toMatchObject({ definite: false }), clock.advance(5000)]);

    expect(before).toMatchObject([{ alive: true, ready: true, role: 'leader' }]);
    expect(health.isAlive()).toBe(false);
  });
});
