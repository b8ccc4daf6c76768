import { expect, it } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { Registry } from 'prom-client';
import { until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { freeUrl } from '../../../test/loopback.js';
import { FitToLead, type HostedGroup, LeaderGroups, LeaderModule } from '../../index.js';

class Health {
  isFit = true;

  @FitToLead()
  check(): boolean {
    return this.isFit;
  }
}

it.each<[string, (group: HostedGroup, health: Health) => unknown]>([
  ['shutdown', (group) => group.handOver(() => undefined)],
  ['transfer', ({ election }) => election.transferLeadership()],
  ['resigned', ({ election }) => election.resign()],
  ['unfit', (_, health) => (health.isFit = false)],
])('leader_step_downs_total counts the reason %s', async (reason, leave) => {
  const metrics = new Registry();
  const leader = LeaderModule.forRoot({
    metrics,
    engine: { ...memoryEngine(), leaseMs: 10_000 },
    members: `a=${await freeUrl()}`,
  });
  const app = await NestFactory.createApplicationContext(
    { module: class Worker {}, imports: [leader], providers: [Health] },
    { logger: false },
  );
  afterTest(() => app.close());
  const group = app.get(LeaderGroups).find() as HostedGroup;
  await until('a leader', () => group.election.state().serving === true);
  const series = `leader_step_downs_total{group="main",node="a",reason="${reason}"}`;
  expect(await metrics.metrics()).toContain(`${series} 0`);

  await leave(group, app.get(Health));
  await until('the end of its term', () => group.election.state().role !== 'leader' || group.election.state().term > 1);

  expect((await metrics.metrics()).match(/^leader_step_downs_total.* [1-9]$/gm)).toEqual([`${series} 1`]);
});
