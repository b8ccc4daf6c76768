import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type INestApplication, Module } from '@nestjs/common';
import { type AbstractHttpAdapter, NestFactory } from '@nestjs/core';
import { until } from '@toystore/harness';
import type { Election } from '../../src/group/election/election.js';
import type { MemberOptions } from '../../src/primitives/member.js';
import { raft } from '../../src/group/options/raft-engine.js';
import { LeaderGroups } from '../../src/nest/hosting/leader-groups.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import type { ReplicatedLog } from '../../src/group/replicated-log/replicated-log.js';
import { SystemClock, type Timer } from '../../src/primitives/clock.js';
import { electionToken, replicatedLogToken } from '../../src/nest/tokens.js';
import type { PeerTransport } from '../../src/wire/transport/peer-transport.js';
import { Counter } from '../state-machines/counters.js';
import { loopbackMembers } from '../loopback.js';

/**
 * The election timeout range exceeds the 30 s for which a test waits in `until`, so a member starts an election only
 * when the test requests one (a nomination).
 */
const electionTimeoutMs = [60_000, 90_000] as const;

/** A clock that can jump forward for a single member. A jump does not make its pending timers fire earlier. */
class AheadClock extends SystemClock {
  private aheadMs = 0;

  override now(): number {
    return super.now() + this.aheadMs;
  }

  override setTimer(at: number, fire: () => void): Timer {
    return super.setTimer(at - this.aheadMs, fire);
  }

  jump(ms: number): void {
    this.aheadMs += ms;
  }
}

export interface GroupSettings {
  /** A follower considers the leader alive if it has received a message from it within two heartbeat intervals. */
  readonly heartbeatIntervalMs: number;
  /** Creates the HTTP adapter of one member. */
  readonly adapter: () => AbstractHttpAdapter;
}

/** A member's response to a nomination, which is a request that it start an election. */
export interface NominationResponse {
  readonly id: string;
  readonly accepted: boolean;
  readonly why: string | null;
  readonly term: number;
  readonly role: string;
  readonly leader: { readonly id: string } | null;
}

export class NominatedMember {
  /** The kinds of peer messages that this member has sent. */
  readonly sent = new Set<string>();
  readonly clock = new AheadClock();
  /** The errors passed to `onFatal`. The list is empty in a healthy run. */
  readonly fatalErrors: Error[] = [];
  private app: INestApplication | undefined;

  constructor(
    readonly options: MemberOptions,
    private readonly members: readonly MemberOptions[],
    private readonly settings: GroupSettings & { readonly dataDir: string; readonly silenced: ReadonlySet<string> },
  ) {}

  get id(): string {
    return this.options.id;
  }

  get election(): Election {
    return this.running.get<Election>(electionToken('counter'));
  }

  get log(): ReplicatedLog<number, number> {
    return this.running.get<ReplicatedLog<number, number>>(replicatedLogToken('counter'));
  }

  /** The group's id, or undefined until this member has applied the entry that contains it. */
  get groupId(): string | undefined {
    return this.running.get(LeaderGroups).find()?.status().groupId ?? undefined;
  }

  async nominate(observedTerm: number, nominee: string): Promise<NominationResponse> {
    const response = await this.post({ observedTerm, nominee });
    return (await response.json()) as NominationResponse;
  }

  post(nomination: object): Promise<Response> {
    return fetch(`${this.options.url}/leader/nominations`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(nomination),
    });
  }

  async start(): Promise<void> {
    const { dataDir, heartbeatIntervalMs, adapter } = this.settings;
    const group = {
      name: 'counter',
      nodeId: this.id,
      members: this.members,
      dataDir: join(dataDir, this.id),
      auth: 'none',
      electionTimeoutMs,
      heartbeatIntervalMs,
      clock: this.clock,
      // Disable automatic transfers for a higher priority or a slow disk, which would change the leader mid-test.
      engine: raft({ priorityTakeoverStableMs: 0, storageStallMs: 0, retransmitAfterMs: 2 * heartbeatIntervalMs }),
      limits: { slowFsyncMs: 0 },
      decorate: { transport: (real: PeerTransport) => this.watched(real) },
    } as const;
    const onFatal = (error: Error): void => void this.fatalErrors.push(error);
    const silent = { log: () => undefined, warn: () => undefined, error: () => undefined };

    @Module({
      imports: [LeaderModule.forRoot({ groups: [group], metrics: false, logger: silent, onFatal })],
      providers: [Counter],
    })
    class MemberModule {}

    this.app = await NestFactory.create(MemberModule, adapter(), { logger: false, rawBody: true });
    await this.app.listen(Number(new URL(this.options.url).port), '127.0.0.1');
  }

  async stop(): Promise<void> {
    await this.app?.close();
  }

  private get running(): INestApplication {
    if (this.app === undefined) throw new Error(`${this.id} has not been started`);
    return this.app;
  }

  private isSilencedWith(peer: string): boolean {
    return this.settings.silenced.has(this.id) || this.settings.silenced.has(peer);
  }

  private watched(real: PeerTransport): PeerTransport {
    return {
      open: (receiver) =>
        real.open({
          message: (from, message) => {
            if (!this.isSilencedWith(from)) receiver.message(from, message);
          },
          peerGone: (peer) => receiver.peerGone(peer),
          dropped: (event) => receiver.dropped(event),
        }),
      send: (envelope) => {
        this.sent.add(envelope.message.kind);
        if (!this.isSilencedWith(envelope.to)) real.send(envelope);
      },
      ignore: (from, requestId) => real.ignore?.(from, requestId),
      close: () => real.close(),
    };
  }
}

/** A group of three members with the priorities 1, 2 and 3, which communicate over loopback HTTP. */
export class NominatedGroup {
  private constructor(
    readonly members: readonly NominatedMember[],
    private readonly dataDir: string,
    /**
     * The members whose peer messages are dropped in both directions. Their connections stay open, as if they were
     * paused.
     */
    readonly silenced: Set<string>,
  ) {}

  static async start(settings: GroupSettings): Promise<NominatedGroup> {
    const dataDir = await mkdtemp(join(tmpdir(), 'nominations-'));
    const options = await loopbackMembers(3);
    const silenced = new Set<string>();
    const members = options.map((member) => new NominatedMember(member, options, { ...settings, dataDir, silenced }));
    await Promise.all(members.map((member) => member.start()));
    const group = new NominatedGroup(members, dataDir, silenced);
    await until('all to take part', () => members.every(({ election }) => election.state().role !== 'stopped'));
    return group;
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.stop()));
    await rm(this.dataDir, { recursive: true });
  }

  member(id: string): NominatedMember {
    const member = this.members.find((candidate) => candidate.id === id);
    if (member === undefined) throw new RangeError(`there is no member ${id}`);
    return member;
  }

  /** Returns the serving leader if all members in `among` follow it, and otherwise undefined. */
  leader(among = this.members): NominatedMember | undefined {
    const leader = among.find(({ election }) => election.state().serving);
    const { term } = leader?.election.state() ?? {};
    const follow = ({ election }: NominatedMember): boolean =>
      election.state().leader === leader?.id && election.state().term === term;
    return leader !== undefined && among.every(follow) ? leader : undefined;
  }
}
