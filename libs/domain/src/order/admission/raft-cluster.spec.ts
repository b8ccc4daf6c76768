import { Logger } from '@nestjs/common';
import { describe, expect, it } from '@jest/globals';
import { InMemoryCluster, ManualClock } from '@quorumkit/leader/testing';
import { CatalogClient } from '@toystore/contracts';
import { until } from '@toystore/harness';
import { LogVersion } from '../../upgrade/log-version.js';
import { OrderStateMachine } from '../ledger/order-state-machine.js';
import { createOrderService, type OrderReplicaParts, type OrderLog } from '../order-service.js';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { soon } from '../testing/shopper.js';

/**
 * Goal: orders are placed exactly once with the real election and the real log, as they are with `ScriptedGroup`.
 *
 * Method: three replicas run in one process on a manual clock. Shoppers place orders while the leader is repeatedly
 * killed, loses what was not durable, and restarts.
 */
const orderCount = 40;
const killsMax = 4;

function clusterOf(catalog: FakeCatalog, clock: ManualClock) {
  const services = new Map<string, OrderReplicaParts>();
  const cluster: InMemoryCluster<OrderStateMachine> = new InMemoryCluster({
    group: 'orders',
    clock,
    stateMachine: () => new OrderStateMachine(),
    limits: { snapshotEveryEntries: 20 },
    hooks: (id) => {
      const { stateMachine: machine, election, log } = cluster.member(id);
      const service = createOrderService({
        machine,
        log: log as OrderLog,
        election,
        catalog: new CatalogClient(catalog.transport),
        logVersion: new LogVersion({ log, commandsNeeded: 0, commandsOfOthers: async () => [] }),
        catalogCalls: { batchMax: 64, timeoutMs: 60_000, probeTimeoutMs: 60_000, retry: { firstMs: 1, maxMs: 2 } },
      });
      services.set(id, service);
      return {
        elected: async (fence) => service.leadership.beginTerm(fence),
        deposed: () => service.leadership.endTerm(),
      };
    },
  });
  return { cluster, services };
}

describe('three order replicas with real Raft elections and logs', () => {
  it('place each order once while their leader is killed repeatedly', async () => {
    Logger.overrideLogger(false);
    const catalog = new FakeCatalog({ tux: 1_000, fox: 5 });
    const clock = new ManualClock();
    const { cluster, services } = clusterOf(catalog, clock);
    const numbers = new Map<string, number>();
    let rejections = 0;
    let isOver = false;

    const shop = async (key: string, name: string): Promise<void> => {
      while (!isOver) {
        const leader = cluster.leader;
        const service = leader && services.get(leader.id);
        const deadline = performance.now() + 500;
        const result = await service?.placeOrder.place({ key, name, quantity: 1, deadline });
        if (result?.kind === 'placed') return void numbers.set(key, result.orderNumber);
        if (result?.kind === 'insufficient_stock') return void (rejections += 1);
        await soon();
      }
    };
    const keepTime = async (): Promise<void> => {
      while (!isOver) {
        await clock.advance(5);
        await soon();
      }
    };
    const kill = async (): Promise<void> => {
      for (let kills = 0; kills < killsMax; kills++) {
        await until(
          'some orders are placed',
          () => numbers.size + rejections >= (kills + 1) * (orderCount / (killsMax + 2)),
        );
        await until('there is a leader', () => cluster.leader !== undefined);
        const victim = cluster.leader?.id ?? 'r1';
        await cluster.crash(victim);
        services.get(victim)?.waiters.shortenDeadlines(0);
        await until('there is another leader', () => cluster.leader !== undefined);
        await cluster.startMember(victim);
      }
    };
    const shopAll = async (): Promise<void> => {
      const next = Array.from({ length: orderCount }, (_, order) => order);
      const shopper = async (): Promise<void> => {
        for (let order = next.shift(); order !== undefined; order = next.shift()) {
          await Promise.all([1, 2].map(() => shop(`k${order}`, (order ?? 0) % 4 === 0 ? 'fox' : 'tux')));
        }
      };
      await Promise.all([shopper(), shopper(), shopper()]);
    };

    await cluster.start();
    const time = keepTime();
    try {
      await Promise.all([shopAll(), kill()]);
      await until('all replicas have everything', () => {
        const ledgers = cluster.members.map(({ stateMachine }) => stateMachine.ledger);
        return ledgers.every((ledger) => ledger.legacy.openCount === 0 && ledger.orderCount === numbers.size);
      });
    } finally {
      isOver = true;
      await time;
      for (const { waiters } of services.values()) waiters.shortenDeadlines(0);
      await cluster.stop();
    }

    const ledgers = cluster.members.map(({ stateMachine }) => stateMachine.ledger);
    expect(new Set(ledgers.map((ledger) => ledger.hash)).size).toBe(1);
    expect(ledgers[0]?.soldDigest).toBe(catalog.soldDigest);
    expect([...numbers.values()].sort((a, b) => a - b)).toEqual([...numbers.keys()].map((_, position) => position));
    expect([...catalog.executions.values()].every((times) => times === 1)).toBe(true);
    expect(catalog.stock.get('fox')).toBe(0);
    expect(cluster.fatalErrors).toEqual([]);
  }, 120_000);
});
