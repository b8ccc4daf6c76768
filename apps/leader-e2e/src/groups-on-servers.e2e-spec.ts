import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type CommittedEntry,
  Election,
  electionToken,
  FitToLead,
  LeaderHealthIndicator,
  LeaderInterval,
  LeaderModule,
  NotLeaderError,
  OnDeposed,
  OnElected,
  ProposalRejectedError,
  ReplicatedLog,
  replicatedLogToken,
  ReplicatedStateMachine,
} from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { type SharedLogEngine } from '@quorumkit/leader/internal/testing';
import { postgres } from '@quorumkit/leader/postgres';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { until } from './until.js';

@ReplicatedStateMachine('jobs')
class Counter {
  total = 0;

  apply({ command }: CommittedEntry<number>): number {
    return (this.total += command);
  }

  snapshot(): number {
    return this.total;
  }

  restore(total: number): void {
    this.total = total;
  }
}

@Injectable()
class Jobs {
  runs = 0;
  readonly hookCalls: string[] = [];
  isFit = true;

  @LeaderInterval('jobs', 20)
  sweep(): void {
    this.runs++;
  }

  @FitToLead('jobs')
  canWork(): boolean {
    return this.isFit;
  }

  @OnElected('jobs')
  elected(): void {
    this.hookCalls.push('elected');
  }

  @OnDeposed('jobs')
  deposed(): void {
    this.hookCalls.push('deposed');
  }
}

interface Instance {
  readonly app: INestApplicationContext;
  readonly election: Election;
  readonly log: ReplicatedLog<number, number>;
  readonly counter: Counter;
  readonly jobs: Jobs;
  readonly health: LeaderHealthIndicator;
  /** The instance's log messages about the database server that stores the replicated log. */
  readonly logs: string[];
}

// Use a closed local port, so that requests to the leader's URL never leave this machine.
process.env['LEADER_URL'] = 'http://127.0.0.1:1';

/** Starts an instance with a typical minimal configuration: no member list, no data directory and no name. */
async function startInstance(engine: SharedLogEngine): Promise<Instance> {
  const logs: string[] = [];
  const record = (line: string): void => void (line.includes(engine.server) && logs.push(line));
  const logger = { log: record, warn: record, error: record };

  @Module({
    imports: [LeaderModule.forRoot({ groups: [{ name: 'jobs', engine, auth: 'none' }], metrics: false, logger })],
    providers: [Counter, Jobs],
  })
  class AppModule {}
  const app = await NestFactory.createApplicationContext(AppModule, { logger: false });
  return {
    app,
    election: app.get<Election>(electionToken('jobs')),
    log: app.get<ReplicatedLog<number, number>>(replicatedLogToken('jobs')),
    counter: app.get(Counter),
    jobs: app.get(Jobs),
    health: app.get(LeaderHealthIndicator),
    logs,
  };
}

/** The tests count terms and outages, so a stall of the test machine must not end a lease or fail a call. */
const longTimes = { leaseMs: 8000, callMs: 20_000 };
const kinds: readonly [string, boolean, () => Promise<TestServer>, (url: string) => SharedLogEngine][] = [
  ['PostgreSQL', hasPostgres, startPostgres, (url) => postgres(url, longTimes)],
  ['etcd', hasEtcd, startEtcd, (url) => etcd(url, longTimes)],
];

for (const [name, isInstalled, start, engineOf] of kinds) {
  (isInstalled ? describe : describe.skip)(`a group of three application instances on ${name}`, () => {
    let server: TestServer;
    let instances: Instance[] = [];
    beforeAll(async () => {
      server = await start();
      instances = await Promise.all([1, 2, 3].map(() => startInstance(engineOf(server.url))));
    });
    afterEach(() => expect(instances.length).toBeGreaterThan(0));
    afterAll(async () => {
      await Promise.all(instances.map(({ app }) => app.close()));
      await server?.dispose();
    });

    const leader = (): Promise<Instance> =>
      until('one instance is serving', () => instances.find(({ election }) => election.state().serving));

    /**
     * Proposes a command as a client would: to the current leader, with the same idempotency key, until the outcome is
     * definite.
     */
    const add = (amount: number, key: string): Promise<number> =>
      until(`the outcome of ${key} is known`, async () => {
        const { log } = await leader();
        return log.propose(amount, { key }).then(
          ({ result }) => result,
          (error: unknown) => {
            // Retry after `deadlinePassed`, which is how a leader rejects a command that it was deposed before sending.
            if (error instanceof ProposalRejectedError && error.reason !== 'deadlinePassed') throw error;
            return undefined;
          },
        );
      });

    it('elects one leader, and only the leader runs the jobs', async () => {
      const { election, jobs } = await leader();
      await until('a job has run', () => jobs.runs > 2);

      const others = instances.filter((each) => each.election !== election);
      expect(election.isLeader()).toBe(true);
      expect(others.map((each) => [each.election.isLeader(), each.jobs.runs])).toEqual([
        [false, 0],
        [false, 0],
      ]);
      await expect((others[0] as Instance).log.propose(1)).rejects.toThrow(NotLeaderError);
    });

    it('shares a single replicated log, which every instance applies', async () => {
      expect(await add(5, 'first')).toBe(5);
      expect(await add(5, 'first')).toBe(5);
      expect(await add(2, 'second')).toBe(7);

      await until('every instance has applied it', () => instances.every(({ counter }) => counter.total === 7));
      const { log, counter } = await leader();
      expect(await log.read(() => counter.total, { consistency: 'linearizable' })).toBe(7);
    });

    it("is led by an instance that passes the application's leader eligibility check, and has no leader if none passes", async () => {
      const unfit = await leader();
      unfit.jobs.isFit = false;
      const successor = await until('another instance leads', async () => {
        const found = await leader();
        return found === unfit ? undefined : found;
      });
      expect(unfit.jobs.hookCalls).toEqual(['elected', 'deposed']);

      for (const { jobs } of instances) jobs.isFit = false;
      await until('no instance leads', () => !instances.some(({ election }) => election.isLeader()));
      expect(successor.jobs.hookCalls).toEqual(['elected', 'deposed']);

      unfit.jobs.isFit = true;
      await until('the one that is fit again leads', () => unfit.election.state().serving);
      for (const { jobs } of instances) {
        jobs.isFit = true;
        jobs.hookCalls.length = 0;
      }
      unfit.jobs.hookCalls.push('elected');
    });

    it('continues when the leader stops, and a new instance receives the whole state', async () => {
      const gone = await leader();
      await gone.app.close();
      instances = instances.filter((each) => each !== gone);

      expect(await add(3, 'third')).toBe(10);

      expect(gone.jobs.hookCalls).toEqual(['elected', 'deposed']);
      const late = await startInstance(engineOf(server.url));
      instances.push(late);
      await until('the new instance has applied it', () => late.counter.total === 10);
    });

    it('continues after the database server crashes, and applies every acknowledged command once', async () => {
      const before = await leader();
      for (const { logs } of instances) logs.length = 0;
      const adding = add(1, 'during-the-crash');
      await server.crash();
      await until('the leader has stopped leading', () => !before.election.isLeader());
      const reportsOutage = ({ health }: Instance): boolean => {
        const [{ ready, obstacle } = { ready: true, obstacle: null }] = health.check();
        const isNamed =
          obstacle?.why.startsWith(`${engineOf(server.url).server} is unavailable to this group (`) === true;
        return !ready && obstacle?.kind === 'logServer' && isNamed;
      };
      await until('every instance reports that the server is unavailable', () => instances.every(reportsOutage));
      await server.restart();

      expect(await adding).toBe(11);
      expect(await add(1, 'after-the-crash')).toBe(12);
      await until('every instance has applied it', () => instances.every(({ counter }) => counter.total === 12));
      for (const { health, logs } of instances) {
        await until('the instance is ready again', () => health.isReady());
        // Expect one log line for the database outage and one for the recovery, or a few more if the machine stalls.
        expect([logs[0], logs.at(-1)]).toEqual([
          expect.stringContaining('is unavailable to this group'),
          expect.stringContaining('is available to this group again'),
        ]);
        expect(logs.length).toBeLessThan(6);
      }
    });
  });
}
