import 'reflect-metadata';
import { createHash } from 'node:crypto';
import { Body, Controller, Get, Injectable, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type CommittedEntry,
  ForwardToLeader,
  type GroupOptions,
  type GroupSettings,
  InjectReplicatedLog,
  LeaderHealthIndicator,
  LeaderInterval,
  LeaderModule,
  raft,
  ReplicatedLog,
  ReplicatedStateMachine,
  sharedSecret,
  type SnapshotParts,
} from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { postgres } from '@quorumkit/leader/postgres';
import { groupSecret, logRequest } from './request-log.js';
import { closing, jobName, type Ledger, type Step } from './ledger.js';

@ReplicatedStateMachine()
class Steps {
  ledger: Ledger = { applied: 0, digest: '', last: {}, faults: [] };

  apply({ command: { by, number } }: CommittedEntry<Step>): number {
    const { applied, digest, last, faults } = this.ledger;
    const before = last[by] ?? 0;
    this.ledger = {
      applied: applied + 1,
      digest: createHash('sha256').update(`${digest} ${by} ${number}`).digest('hex'),
      last: { ...last, [by]: number },
      faults: number === before + 1 ? faults : [...faults, `${by}: step ${number} follows step ${before}`],
    };
    return number;
  }

  snapshot(parts?: SnapshotParts): unknown {
    return parts === undefined ? this.ledger : { part: parts.keep(Buffer.from(JSON.stringify(this.ledger))) };
  }

  restore(snapshot: Ledger | { readonly part: string }, parts?: SnapshotParts): void {
    this.ledger =
      'part' in snapshot ? (JSON.parse(Buffer.from(parts?.read(snapshot.part) ?? []).toString()) as Ledger) : snapshot;
  }
}

@Controller('steps')
class StepsController {
  constructor(
    @InjectReplicatedLog() private readonly log: ReplicatedLog<Step, number>,
    private readonly steps: Steps,
    private readonly health: LeaderHealthIndicator,
  ) {}

  @Get('ready')
  isReady(): boolean {
    return this.health.isReady();
  }

  @Get()
  read(): Ledger {
    return this.steps.ledger;
  }

  @Post()
  @ForwardToLeader()
  async take(@Body() step: Step): Promise<void> {
    await this.log.propose(step, { key: keyOf(step) });
  }
}

@Injectable()
class Job {
  constructor(
    @InjectReplicatedLog() private readonly log: ReplicatedLog<Step, number>,
    private readonly steps: Steps,
  ) {}

  @LeaderInterval(50)
  async work(): Promise<void> {
    const { last } = this.steps.ledger;
    if (last[closing] !== undefined) return;
    const step = { by: jobName, number: (last[jobName] ?? 0) + 1 };
    await this.log.propose(step, { key: keyOf(step) });
  }
}

function keyOf({ by, number }: Step): string {
  return `${by}-${number}`;
}

/** Runs one member of a group of three, which uses embedded Raft or stores its log on a server. */
async function main(env: NodeJS.ProcessEnv): Promise<void> {
  const { MEMBERS = '', NODE_ID = '', LEADER_URL = '', DATA_DIR = '', ENGINE = '' } = env;
  const members = MEMBERS.split(',').map((url, place) => ({ id: `member-${place + 1}`, url, priority: place + 1 }));
  const onServer = ENGINE !== '';
  const options: GroupSettings = {
    name: 'main',
    nodeId: NODE_ID,
    members: onServer ? members.filter(({ id }) => id === NODE_ID) : members,
    dataDir: DATA_DIR,
    ...authOf(env),
    // Snapshots are frequent and logs are short, so a restarted member has to catch up from a snapshot.
    engine: onServer ? engineAt(ENGINE) : raft({ trailingEntries: 50 }),
    limits: { snapshotEveryEntries: 200 },
  };

  @Module({
    imports: [LeaderModule.forRoot({ metrics: false, groups: [options] })],
    controllers: [StepsController],
    providers: [Steps, Job],
  })
  class MemberModule {}

  // Without `forceCloseConnections`, clients that keep their connections busy would prevent the process from exiting.
  const app = await NestFactory.create(MemberModule, { forceCloseConnections: true });
  app.use(logRequest);
  app.enableShutdownHooks();
  await app.listen(Number(new URL(LEADER_URL).port), '127.0.0.1');
}

function authOf({ AUTH }: NodeJS.ProcessEnv): Pick<GroupSettings, 'auth'> {
  if (AUTH === 'optional') return { auth: process.env['LEADER_SECRET'] ? undefined : 'none' };
  return { auth: sharedSecret(groupSecret) };
}

function engineAt(server: string): GroupOptions['engine'] {
  return server.startsWith('etcd') ? etcd(server) : postgres(server);
}

await main(process.env);
