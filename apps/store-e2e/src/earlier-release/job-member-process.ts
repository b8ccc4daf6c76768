import 'reflect-metadata';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Controller, Headers, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { CoherentCache, CoherentCacheModule } from '@quorumkit/cache';
import { acrossInstances } from '@quorumkit/cache/leader';
import {
  type Election,
  ForwardToLeader,
  type JobRun,
  type GroupOptions,
  InjectElection,
  LeaderCron,
  LeaderGroups,
  LeaderJob,
  LeaderJobs,
  LeaderModule,
  raft,
  sharedSecret,
} from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { postgres } from '@quorumkit/leader/postgres';
import { groupSecret, logRequest } from './request-log.js';

const { MEMBERS = '', NODE_ID = '', LEADER_URL = '', DATA_DIR = '', ENGINE = '', LISTED } = process.env;
const never = '0 0 29 2 *';
/** This file stands for the database that all members share. */
const priceFile = join(DATA_DIR, '../price');

type Action = 'list' | 'history' | 'run' | 'pause' | 'resume';

@Controller()
class JobsController {
  private ticks = 0;

  constructor(
    @InjectElection() private readonly election: Election,
    private readonly jobs: LeaderJobs,
  ) {}

  @LeaderCron('* * * * * *', { name: 'tick', historyMax: 1000 })
  tick(): void {
    this.ticks++;
  }

  @LeaderCron(never, { name: 'idle' })
  idle(): void {}

  @LeaderCron(never, { name: 'broken', retries: 1, retryDelayMs: 0 })
  broken(): void {
    throw new Error('no paper');
  }

  @LeaderJob('digest', { historyMax: 1000 })
  digest(): void {}

  @LeaderJob('reminder')
  reminder(): void {}

  /** On `member-1`, this job runs until it is aborted. On the other members, it finishes immediately. */
  @LeaderCron(never, { name: 'report', retries: 100, retryDelayMs: 0 })
  async report({ signal }: JobRun): Promise<void> {
    if (NODE_ID === 'member-1') await once(signal, 'abort');
    signal.throwIfAborted();
  }

  @Post('status')
  status(): object {
    return { serves: this.election.state().serving, ticks: this.ticks };
  }

  @Post('hand-over/:to')
  async handOver(@Param('to') to: string): Promise<void> {
    await this.election.transferLeadership(to);
  }

  /** Only the schedule `user-7` becomes due during a test. */
  @Post('schedule/:id')
  schedule(@Param('id') id: string): Promise<void> {
    return this.jobs.schedule('digest', { id, cron: id === 'user-7' ? '* * * * * *' : never, data: { userId: 7 } });
  }

  @Post('remind/:at')
  remind(@Param('at') at: string): Promise<void> {
    return this.jobs.schedule('reminder', { id: 'once', at: new Date(Number(at)) });
  }

  /** Returns the statements of a transaction without running them, so that the test decides when it commits. */
  @Post('statement/:id')
  async statement(@Param('id') id: string): Promise<object> {
    const statements: object[] = [];
    const transaction = { query: async (text: string, values: string[]) => statements.push({ text, values }) };
    await this.jobs.schedule('digest', { id, cron: never, transaction });
    return statements;
  }

  @Post('unschedule/:id')
  async unschedule(@Param('id') id: string): Promise<void> {
    await this.jobs.unschedule('digest', id);
  }

  @Post('jobs/:job/:action')
  act(@Param('job') job: string, @Param('action') action: Action): Promise<unknown> {
    if (action === 'list') return this.jobs.list();
    return action === 'run' ? this.jobs.run(job, { key: 'ticket-4711' }) : this.jobs[action](job);
  }
}

@Controller('price')
class PriceController {
  constructor(private readonly cache: CoherentCache) {}

  @Post()
  async read(): Promise<object> {
    let isHit = true;
    const price = await this.cache.wrap('toys/tux', () => {
      isHit = false;
      return readFile(priceFile, 'utf8');
    });
    return { price, isHit };
  }

  @Post(':price')
  write(@Param('price') price: string): Promise<void> {
    return this.cache.mutate('toys/tux', () => writeFile(priceFile, price));
  }
}

@Controller('members')
class MembersController {
  constructor(private readonly groups: LeaderGroups) {}

  @Post('forwarded')
  @ForwardToLeader()
  forwarded(@Headers('host') host: string): string {
    return `${NODE_ID} at ${host}`;
  }

  @Post('responding')
  async responding(): Promise<readonly string[]> {
    const others = (await this.groups.find()?.commandsOfOthers()) ?? [];
    return others.filter(({ commands }) => commands !== undefined).map(({ id }) => id);
  }
}

const members = MEMBERS.split(',').map((url, place) => ({ id: `member-${place + 1}`, url, priority: 1 }));
const options: GroupOptions = {
  name: 'main',
  nodeId: NODE_ID,
  members: members.filter(({ id }) => ENGINE === '' || LISTED === 'true' || id === NODE_ID),
  dataDir: DATA_DIR,
  auth: sharedSecret(groupSecret),
  engine: ENGINE === '' ? raft() : (ENGINE.startsWith('etcd') ? etcd : postgres)(ENGINE),
  // With frequent snapshots, a member that restarts on a different release must read the previous one's snapshot.
  limits: { snapshotEveryEntries: 4 },
};

@Module({
  imports: [
    LeaderModule.forRoot({ metrics: false, groups: [options] }),
    CoherentCacheModule.forRoot({ metrics: false, instances: acrossInstances() }),
  ],
  controllers: [JobsController, PriceController, MembersController],
})
class MemberModule {}

const app = await NestFactory.create(MemberModule, { forceCloseConnections: true });
app.use(logRequest);
app.enableShutdownHooks();
await app.listen(Number(new URL(LEADER_URL).port), '127.0.0.1');
