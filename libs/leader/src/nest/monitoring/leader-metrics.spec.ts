import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { describe, expect, it } from '@jest/globals';
import { Registry } from 'prom-client';
import { HostedGroup } from '../hosting/hosted-group.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { InMemoryNetwork } from '../../testing/in-memory-network.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { LeaderMetrics } from './leader-metrics.js';
import { temporaryFolder } from '../../../test/after-test.js';

async function startGroup(name: string, registry: Registry) {
  const clock = new ManualClock(1000);
  const metrics = new LeaderMetrics(registry);
  const group = new HostedGroup({
    name,
    nodeId: 'a',
    members: [{ id: 'a', url: 'http://a.invalid', priority: 1 }],
    dataDir: 'memory',
    auth: 'none',
    clock,
    logStore: new MemoryLogStore(),
    transport: new InMemoryNetwork(clock).transport('a'),
  });
  metrics.watch(group);
  const stateMachine = { apply: () => 1, snapshot: () => 0, restore: () => undefined };
  await group.start({
    stateMachine,
    hooks: { elected: async () => undefined, deposed: async () => undefined },
    observer: metrics.observer(group),
    onFatal: (error) => {
      throw error;
    },
  });
  group.replica?.allowServing();
  await clock.until(() => group.election.state().serving === true, 'leadership');
  return { clock, group };
}

describe('LeaderMetrics', () => {
  it('reports the role, the term and the outcomes of proposals', async () => {
    const registry = new Registry();
    const { clock, group } = await startGroup('orders', registry);

    const proposals = [group.log.propose(1, { key: 'k' }), group.log.propose(2)];
    await clock.until(() => group.log.appliedIndex >= 3, 'both to be applied');
    await Promise.all(proposals);
    await group.log.propose(1, { key: 'k' });
    const text = await registry.metrics();

    expect(text).toContain('leader_role{group="orders",node="a"} 1');
    expect(text).toContain('leader_serving{group="orders",node="a"} 1');
    expect(text).toContain('leader_term{group="orders",node="a"} 1');
    expect(text).toContain('leader_applied_index{group="orders",node="a"} 3');
    expect(text).toContain('leader_backlog_bytes{group="orders",node="a"} 0');
    expect(text).toContain('leader_proposals_total{group="orders",node="a",outcome="committed"} 2');
    expect(text).toContain('leader_elections_total{group="orders",node="a"} 1');
    await group.stop();
  });

  it('lets several applications of one process share a registry', async () => {
    const registry = new Registry();
    const first = await startGroup('orders', registry);
    const second = await startGroup('stock', registry);

    const text = await registry.metrics();

    expect(text).toContain('leader_role{group="orders",node="a"} 1');
    expect(text).toContain('leader_role{group="stock",node="a"} 1');
    await first.group.stop();
    await second.group.stop();
  });

  describe("the metrics of the log's storage", () => {
    const members = [{ id: 'a', url: 'http://a.invalid', priority: 1 }];
    const valueOf = async (name: string, group: HostedGroup): Promise<string | undefined> => {
      const registry = new Registry();
      new LeaderMetrics(registry).watch(group);
      return new RegExp(`^${name}\\{.*\\} (.*)$`, 'm').exec(await registry.metrics())?.[1];
    };

    it("report the free space on the log's disk", async () => {
      const dataDir = await temporaryFolder('leader-metrics-');
      const group = new HostedGroup({ name: 'orders', nodeId: 'a', members, dataDir, auth: 'none' });

      const free = Number(await valueOf('leader_disk_free_bytes', group));

      // The comparison is approximate, because other processes write to the same disk in the meantime.
      const { blocks, bavail, bsize } = await statfs(dataDir);
      expect(Math.abs(free - bavail * bsize)).toBeLessThan((blocks * bsize) / 10);
      expect(await valueOf('leader_log_server_silent_seconds', group)).toBeUndefined();
    });

    it('do not hide the other metrics while the disk cannot be queried', async () => {
      const group = new HostedGroup({ name: 'orders', nodeId: 'a', members, dataDir: '/nowhere/at/all', auth: 'none' });

      expect(await valueOf('leader_disk_free_bytes', group)).toBeUndefined();
      expect(await valueOf('leader_role', group)).toBe('0');
    });

    it('report Infinity as the time since the last response if the database that stores the log has never responded', async () => {
      const open = () => {
        throw new Error('not called before the start');
      };
      const engine = { kind: 'sharedLog', server: 'a server', leaseMs: 1000, open } as const;
      const group = new HostedGroup({ name: 'orders', nodeId: 'a', members, engine, dataDir: tmpdir(), auth: 'none' });

      expect(await valueOf('leader_log_server_silent_seconds', group)).toBe('+Inf');
      expect(await valueOf('leader_disk_free_bytes', group)).toBeUndefined();
    });
  });
});
