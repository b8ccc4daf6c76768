import { afterAll, beforeAll, describe, jest } from '@jest/globals';
import type { INestApplication, Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Registry } from 'prom-client';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { engineAt } from '../../src/engines/testing/engine-at.js';
import type { Election } from '../../src/group/election/election.js';
import { LeaderJobs } from '../../src/jobs/nest/leader-jobs.js';
import { LeaderJobsModule } from '../../src/jobs/page/leader-jobs.module.js';
import type { SoleGroupOptions } from '../../src/nest/leader-module-options.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import { electionToken } from '../../src/nest/tokens.js';
import { freePort } from '../../src/testing/free-port.js';
import { afterTest, temporaryFolder } from '../after-test.js';

export interface Instance {
  readonly app: INestApplication;
  readonly url: string;
  readonly group: string;
  readonly jobs: LeaderJobs;
  readonly election: Election;
  readonly registry: SchedulerRegistry;
  readonly metrics: Registry;
  /** What the module has logged, as `level: text`. */
  readonly lines: readonly string[];
  stop(): Promise<void>;
}

type Setup = Pick<SoleGroupOptions, 'lead' | 'limits'> & { readonly providers: Provider[]; readonly leaseMs?: number };
type StartGroup = <const Setups extends readonly Setup[]>(
  setups: Setups,
) => Promise<{ [At in keyof Setups]: Instance }>;

// These tests need a stable leader. On a busy machine, a garbage collection or an fsync can outlast the default times.
const etcdTimes = { leaseMs: 15_000 };
const raftTimes = { electionTimeoutMs: [5000, 6000] } as const;

let groups = 0;

type EngineName = 'embedded Raft' | 'PostgreSQL' | 'etcd';

/** Declares tests once for each engine. `startGroup` starts a new group, with one application for each setup. */
export function onEachEngine(declare: (startGroup: StartGroup, engine: EngineName) => void): void {
  jest.setTimeout(60_000);
  for (const [name, isInstalled, startServer] of [
    ['embedded Raft', true, undefined],
    ['PostgreSQL', hasPostgres, startPostgres],
    ['etcd', hasEtcd, startEtcd],
  ] as const)
    (isInstalled ? describe : describe.skip)(`on ${name},`, () => {
      let server: TestServer | undefined;
      beforeAll(async () => void (server = await startServer?.()));
      afterAll(async () => server?.dispose());
      const start = (setups: readonly Setup[]): Promise<Instance[]> => startGroup(setups, server);
      declare(start as StartGroup, name);
    });
}

async function startGroup(setups: readonly Setup[], server: TestServer | undefined): Promise<Instance[]> {
  const name = `group-${++groups}`;
  const members: { id: string; url: string }[] = [];
  for (const id of 'abc'.slice(0, setups.length)) members.push({ id, url: `http://127.0.0.1:${await freePort()}` });
  return Promise.all(
    members.map(async (member, offset) => {
      const { providers, leaseMs, ...options } = setups[offset] as Setup;
      const place =
        server === undefined
          ? { members, dataDir: await temporaryFolder('job-instance-'), ...(members.length > 1 && raftTimes) }
          : {
              members: [member],
              engine: engineAt(server.url, server.url.startsWith('etcd') ? etcdTimes : { ...(leaseMs && { leaseMs }) }),
            };
      return startInstance(member.url, providers, { name, nodeId: member.id, auth: 'none', ...place, ...options });
    }),
  );
}

async function startInstance(
  url: string,
  providers: Provider[],
  options: SoleGroupOptions & { readonly name: string },
): Promise<Instance> {
  const lines: string[] = [];
  const note = (level: string) => (text: string) => void lines.push(`${level}: ${text}`);
  const logger = { log: note('log'), warn: note('warn'), error: note('error') };
  const metrics = new Registry();
  const imports = [
    ScheduleModule.forRoot(),
    LeaderModule.forRoot({ ...options, logger, metrics }),
    LeaderJobsModule.forRoot({ public: true }),
  ];
  const root = { module: class AppModule {}, imports, providers };
  const app = await NestFactory.create(root, { logger: false, abortOnError: false, forceCloseConnections: true });
  let closed: Promise<void> | undefined;
  const stop = (): Promise<void> => (closed ??= app.close());
  afterTest(stop);
  await app.listen(new URL(url).port, '127.0.0.1');
  const [jobs, registry] = [app.get(LeaderJobs), app.get(SchedulerRegistry)];
  const election = app.get<Election>(electionToken(options.name));
  return { app, url, group: options.name, jobs, election, registry, metrics, lines, stop };
}
