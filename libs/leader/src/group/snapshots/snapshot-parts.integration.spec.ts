import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, jest } from '@jest/globals';
import { type INestApplication, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { until } from '@toystore/harness';
import type { Election } from '../election/election.js';
import type { GroupOptions } from '../options/group-options.js';
import type { MemberOptions } from '../../primitives/member.js';
import { raft } from '../options/raft-engine.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { LeaderModule } from '../../nest/leader.module.js';
import type { ReplicatedLog } from '../replicated-log/replicated-log.js';
import { electionToken, replicatedLogToken } from '../../nest/tokens.js';
import { partNameOf } from '../../log-store/part-name.js';
import { Diary, notesPerPage } from '../../../test/state-machines/diary.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { loopbackMembers } from '../../../test/loopback.js';

const waitMsMax = 60_000;

// The timeout is generous because a machine may stall for seconds. Each wait has its own deadline.
jest.setTimeout(150_000);

const snapshotEveryEntries = 100;

class Member {
  /** The names of the snapshot parts that other members have fetched from this member. */
  readonly sent: string[] = [];
  private app: INestApplication | undefined;

  constructor(
    private readonly self: MemberOptions,
    private readonly members: readonly MemberOptions[],
    readonly dataDir: string,
    private readonly options: Partial<GroupOptions> = {},
  ) {}

  get diary(): Diary {
    return this.running.get(Diary);
  }

  get election(): Election {
    return this.running.get<Election>(electionToken('diary'));
  }

  get firstLogIndex(): number {
    return this.running.get(LeaderGroups).find()?.status().firstLogIndex ?? 0;
  }

  /** On the leader, true if all followers have acknowledged the whole log, so no snapshot is being (re)sent. */
  get isReplicated(): boolean {
    const { lastLogIndex } = this.election.state();
    const followers = this.running.get(LeaderGroups).find()?.replica?.running.progress() ?? [];
    return followers.every(({ matchIndex }) => matchIndex === lastLogIndex);
  }

  async start(): Promise<void> {
    const group: GroupOptions = {
      name: 'diary',
      nodeId: this.self.id,
      members: this.members,
      dataDir: this.dataDir,
      auth: 'none',
      firstStart: 'assumeNew',
      // With long timeouts, only the member that the test picks leads, even if the machine stalls for seconds.
      electionTimeoutMs: [60_000, 90_000],
      engine: raft({ trailingEntries: 0, priorityTakeoverStableMs: 0, storageStallMs: 0 }),
      limits: { snapshotEveryEntries, slowFsyncMs: 0, deadlineMs: 60_000 },
      ...this.options,
    };
    const silent = { log: () => undefined, warn: () => undefined, error: () => undefined };

    @Module({
      imports: [LeaderModule.forRoot({ groups: [group], metrics: false, logger: silent })],
      providers: [Diary],
    })
    class DiaryModule {}

    const adapter = new FastifyAdapter({ forceCloseConnections: true });
    adapter.getInstance().addHook('onRequest', async ({ url }: { url: string }) => {
      const name = new URL(url, this.self.url).searchParams.get('name');
      if (name !== null) this.sent.push(name);
    });
    this.app = await NestFactory.create(DiaryModule, adapter, { logger: false, rawBody: true, abortOnError: false });
    afterTest(() => this.stop());
    await this.app.listen(Number(new URL(this.self.url).port), '127.0.0.1');
  }

  async stop(): Promise<void> {
    await this.app?.close();
    this.app = undefined;
  }

  async write(count: number): Promise<void> {
    const log = this.running.get<ReplicatedLog<string, number>>(replicatedLogToken('diary'));
    const first = this.diary.text.length;
    for (let done = 0; done < count; done += 50)
      await Promise.all(Array.from({ length: 50 }, (_unused, at) => log.propose(`${first}/${done + at}\n`)));
  }

  async partFiles(): Promise<string[]> {
    return (await readdir(this.dataDir)).filter((name) => name.endsWith('.part'));
  }

  private get running(): INestApplication {
    if (this.app === undefined) throw new Error(`${this.self.id} is not running`);
    return this.app;
  }
}

async function membersOf(count: number, options?: Partial<GroupOptions>): Promise<Member[]> {
  const folder = await temporaryFolder('snapshot-parts-');
  const members = await loopbackMembers(count);
  return members.map((self) => new Member(self, members, join(folder, self.id), options));
}

async function lead(member: Member): Promise<void> {
  member.election.nominate();
  await until('it to lead', () => member.election.state().serving === true, waitMsMax);
}

/**
 * Writes until `member` has discarded the log entry at `index`. Each batch waits until that member has saved its
 * snapshot. Otherwise, the writes would create parts faster than the disk stores them, and each snapshot would take
 * longer than the one before.
 */
async function writeUntilCompacted(leader: Member, member: Member, index: number): Promise<void> {
  while (member.firstLogIndex <= index) {
    await leader.write(50);
    await until('the batch to be applied', () => member.diary.text === leader.diary.text, waitMsMax);
    await until('the snapshot to be saved', () => member.firstLogIndex > member.diary.notesInLastSnapshot, waitMsMax);
  }
}

describe('the separately stored parts of a snapshot', () => {
  it('are not sent again to a member that already has them on disk, even after that member restarts', async () => {
    const [leader, second, third] = (await membersOf(3)) as [Member, Member, Member];
    await Promise.all([leader, second, third].map((member) => member.start()));
    await lead(leader);
    await writeUntilCompacted(leader, third, snapshotEveryEntries);
    await until('n3 to follow', () => leader.isReplicated && third.diary.text === leader.diary.text, waitMsMax);
    // The snapshot parts that n3 already has, one for each full page of the test state machine. They are not listed
    // from n3's directory, which may also contain parts from an abandoned snapshot transfer.
    const had = third.diary.pages.slice(0, Math.floor(third.firstLogIndex / notesPerPage) - 1).map(partNameOf);
    await third.stop();
    leader.sent.length = 0;
    const needed = leader.diary.text.split('\n').length;
    await writeUntilCompacted(leader, leader, needed + snapshotEveryEntries);

    await third.start();
    await until('n3 to catch up', () => leader.isReplicated && third.diary.text === leader.diary.text, waitMsMax);

    expect(leader.sent.length).toBeGreaterThan(0);
    expect(leader.sent.filter((name) => had.includes(name))).toEqual([]);

    const sent = leader.sent.length;
    await third.stop();
    await third.start();
    await until('n3 to read what it has', () => third.diary.text === leader.diary.text, waitMsMax);
    expect(leader.sent.length).toBe(sent);
  });

  it('are verified at startup: a corrupted part is reported, and the directory is left unchanged', async () => {
    const [only] = (await membersOf(1)) as [Member];
    await only.start();
    await lead(only);
    await only.write(200);
    await until('a snapshot', () => only.firstLogIndex > 1, waitMsMax);
    await only.stop();
    const paths = (await only.partFiles()).map((name) => join(only.dataDir, name));
    const whole = await Promise.all(paths.map((path) => readFile(path)));
    await Promise.all(paths.map((path, at) => writeFile(path, Buffer.from(whole[at] as Buffer).fill(0, 3, 4))));

    await expect(only.start()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED', path: expect.stringMatching(/part$/) });

    await Promise.all(paths.map((path, at) => writeFile(path, whole[at] as Buffer)));
    await only.start();
    await lead(only);
    expect(only.diary.text.split('\n').length).toBe(201);
  });
});
