import { beforeEach, describe, expect, it } from '@jest/globals';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Registry } from 'prom-client';
import { until } from '@toystore/harness';
import type { Election } from '../../group/election/election.js';
import { LeaderHealthIndicator } from '../monitoring/leader-health.js';
import { LeaderModule } from '../leader.module.js';
import { FaultyFileOps } from '../../log-store/testing/faulty-file-ops.js';
import type { ReplicatedLog } from '../../group/replicated-log/replicated-log.js';
import { electionToken, replicatedLogToken } from '../tokens.js';
import { LeaderGroups } from './leader-groups.js';
import { CommandCounter } from '../../../test/state-machines/counters.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';

let folder: string;

beforeEach(async () => {
  folder = await temporaryFolder('full-disk-');
});

describe('an application whose disk fills up', () => {
  it('reports the full disk in its status, health, metrics and log, stays alive, and recovers', async () => {
    let disk: FaultyFileOps | undefined;
    const registry = new Registry();
    const logged: string[] = [];

    @Module({
      imports: [
        LeaderModule.forRoot({
          serveFrom: 'bootstrap',
          metrics: registry,
          logger: {
            log: (line: string) => logged.push(line),
            warn: () => undefined,
            error: (line: string) => logged.push(line),
          },
          groups: [
            {
              name: 'counter',
              nodeId: 'a',
              members: [{ id: 'a', url: 'http://127.0.0.1:1', priority: 1 }],
              dataDir: folder,
              auth: 'none',
              decorate: { files: (real) => (disk = new FaultyFileOps(real)) },
            },
          ],
        }),
      ],
      providers: [CommandCounter],
    })
    class FullModule {}

    const app = await NestFactory.createApplicationContext(FullModule, { logger: false });
    afterTest(() => app.close());
    const log = app.get<ReplicatedLog<number, number>>(replicatedLogToken('counter'));
    const election = app.get<Election>(electionToken('counter'));
    const report = async (): Promise<unknown> => {
      const [health] = app.get(LeaderHealthIndicator).check();
      const metric = (await registry.getSingleMetricAsString('leader_disk_full')).split('\n').at(-1)?.split(' ').at(-1);
      return {
        status: app.get(LeaderGroups).find()?.status().storage,
        health: health?.storage,
        ready: health?.ready,
        obstacle: health?.obstacle?.kind,
        alive: health?.alive,
        metric,
      };
    };
    await until('leadership', () => election.state().serving === true);
    await log.propose(1);
    const before = await report();

    const files = disk as unknown as FaultyFileOps;
    files.plan = ({ operation }) =>
      operation === 'write' || operation === 'create' ? { kind: 'fail', code: 'ENOSPC' } : undefined;
    log.propose(2).catch(() => undefined);
    await until('the disk to be full', () =>
      logged.some((line) => line.includes(`the disk is full`) && line.includes(folder)),
    );
    const during = await report();
    files.plan = () => undefined;
    await until('leadership again', () => election.state().serving === true);

    expect(before).toEqual({
      status: 'writable',
      health: 'writable',
      ready: true,
      obstacle: undefined,
      alive: true,
      metric: '0',
    });
    expect(during).toEqual({
      status: 'full',
      health: 'full',
      ready: false,
      obstacle: 'diskFull',
      alive: true,
      metric: '1',
    });
    expect(await report()).toEqual(before);
    expect((await log.propose(3)).result).toBeGreaterThanOrEqual(2);
  }, 60_000);
});
