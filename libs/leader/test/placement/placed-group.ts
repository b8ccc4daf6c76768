import { expect, jest } from '@jest/globals';
import { defaultLeaseMs, leaseLimitOf } from '../../src/engines/engine-options.js';
import { LeaderContact } from '../../src/engines/shared-log/leader-contact.js';
import { SharedLogReplica } from '../../src/engines/shared-log/shared-log-replica.js';
import { GroupElection } from '../../src/group/election/group-election.js';
import { GroupCalls } from '../../src/group/observing/group-calls.js';
import { parseGroupOptions } from '../../src/group/options/parse-group-options.js';
import type { MeasurementChannel } from '../../src/group/placement/measured-peer.js';
import { GroupLog } from '../../src/group/replicated-log/group-log.js';
import { GroupReplica } from '../../src/group/runtime/group-replica.js';
import { RaftMember } from '../../src/group/runtime/raft-member.js';
import type { ReplicaPorts } from '../../src/group/runtime/replica-ports.js';
import type { GroupJobs } from '../../src/jobs/group-jobs.js';
import type { MemberReport } from '../../src/jobs/reports/report-channel.js';
import { MemoryLogStore } from '../../src/log-store/memory-log-store.js';
import type { SharedLogEngine } from '../../src/log-store/shared-log.js';
import type { MemberOptions } from '../../src/primitives/member.js';
import { exchangeTimeoutMs, type MeasurementsReply } from '../../src/wire/calls/measurements.js';
import { afterTest } from '../after-test.js';
import { seededRandom } from '../log-store/seeded-random.js';
import { Machines } from './machines.js';
import { type PlacedJob, placeJobs } from './placed-jobs.js';

export interface GroupShape {
  /** `listed` and `unlisted` use a shared log, with and without a member list. */
  readonly kind: 'Raft' | 'listed' | 'unlisted';
  readonly size: number;
  readonly seed: number;
  /** The members that take no measurements, as with a custom transport. */
  readonly unmeasured?: readonly string[];
  /** The members with `lead: false`. */
  readonly neverLead?: readonly string[];
  readonly unfit?: readonly string[];
  readonly jobs?: readonly PlacedJob[];
  /** By default, the priorities fall from 990 for `m1`. */
  readonly priorities?: Readonly<Record<string, number>>;
}

interface Member {
  readonly replica: GroupReplica;
  readonly election: GroupElection;
  readonly jobs: GroupJobs;
  readonly applied: readonly unknown[];
}

const checkEveryMs = 100;
const proposeEveryMs = 2000;

/** Runs real replicas, named `m1`, `m2` and so on, under a light load in virtual time. */
export class PlacedGroup extends Machines {
  readonly random: () => number;
  readonly members = new Map<string, Member>();
  /** The members that began to serve, and those that decided to hand over, since `m1` first led. */
  readonly elected: string[] = [];
  readonly handedOver: string[] = [];
  /** The reasons for which leaders have stepped down, and the warnings of those that have stayed. */
  readonly stepDowns: string[] = [];
  readonly warnings: string[] = [];
  readonly acknowledged: number[] = [];
  /** The members whose processes use a whole core. */
  readonly busy = new Set<string>();
  /** The members behind a proxy that denies all calls to them. */
  readonly denied = new Set<string>();
  /** The members whose ports refuse connections. */
  readonly withoutListener = new Set<string>();
  private readonly connections: { readonly ends: readonly string[]; isForgotten: boolean }[] = [];
  private readonly violations: string[] = [];

  private constructor(private readonly shape: GroupShape) {
    super();
    this.random = seededRandom(shape.seed);
  }

  /** Returns a healthy group that `m1` leads. The seed decides how the members' timers are offset. */
  static async start(shape: GroupShape): Promise<PlacedGroup> {
    const group = new PlacedGroup(shape);
    // These two would open real connections. They only speed up a start and the detection of a crash.
    jest.spyOn(LeaderContact.prototype, 'follow').mockReturnValue();
    jest.spyOn(GroupCalls.prototype, 'prompt').mockRejectedValue(new Error('not simulated'));
    const { random } = Math;
    Math.random = group.random;
    afterTest(() => {
      Math.random = random;
      jest.restoreAllMocks();
    });
    for (let number = 1; number <= shape.size; number++) {
      group.add(number);
      await group.run(200 + 1500 * group.random());
    }
    await group.run(4000 + 3000 * group.random());
    await group.clock.until(() => group.leader === 'm1', 'the first leader');
    group.elected.length = 0;
    group.stepDowns.length = 0;
    return group;
  }

  get leader(): string | undefined {
    return [...this.members].find(([, { replica }]) => replica.leadership.isServing)?.[0];
  }

  /** Advances the time, and checks that there is at most one leader, which has every acknowledged command. */
  async run(ms: number): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += checkEveryMs) {
      await this.clock.advance(checkEveryMs);
      const leaders = [...this.members.values()].filter(({ election }) => election.isLeader());
      if (leaders.length > 1) this.violations.push(`two members lead at ${this.clock.now()} ms`);
      if (passedMs % proposeEveryMs !== 0) continue;
      if (leaders.some(({ applied }) => this.acknowledged.some((command) => !applied.includes(command))))
        this.violations.push(`the leader lacks a command at ${this.clock.now()} ms`);
      void Promise.allSettled([this.propose(this.clock.now())]);
    }
    expect(this.violations).toEqual([]);
  }

  /** The next exchange of measurements on each of the member's connections gets no response. */
  forgetConnections(id: string): void {
    for (const connection of this.connections) connection.isForgotten ||= connection.ends.includes(id);
  }

  async switchOff(id: string): Promise<void> {
    await this.members.get(id)?.replica.stop();
    this.members.delete(id);
  }

  add(number: number): void {
    const { kind, size, seed, neverLead, unfit } = this.shape;
    const self = this.optionsOf(number);
    const { id } = self;
    const listed =
      kind === 'unlisted' ? undefined : Array.from({ length: size }, (_, offset) => this.optionsOf(offset + 1));
    const engine = kind === 'Raft' ? undefined : this.serverOf(id);
    const options = { name: 'main', nodeId: id, members: listed ?? [self], dataDir: 'unused' };
    const applied: unknown[] = [];
    const current = (): GroupReplica | undefined => this.members.get(id)?.replica;
    const election = new GroupElection(current, 'main', id);
    const { jobs, scheduled, extension } = placeJobs(this.shape.jobs ?? [], {
      id,
      election,
      clock: this.clockOf(id),
      replica: current,
      send: (report) => this.report(id, report),
    });
    const replica = new GroupReplica(
      parseGroupOptions(
        { ...options, auth: 'none', firstStart: 'assumeNew', ...(engine && { engine }) },
        100 * seed + number,
      ),
      this.portsOf(id, listed, engine),
      {
        stateMachine: { apply: ({ command }) => applied.push(command), snapshot: () => null, restore: () => undefined },
        hooks: {
          elected: async (fence, signal) => {
            this.elected.push(id);
            scheduled.begin(fence, signal);
          },
          deposed: async () => undefined,
        },
        fitness: unfit?.includes(id) ? [{ name: 'never', run: () => false }] : [],
        reluctance: neverLead?.includes(id) ? 'configured' : undefined,
        observer: {
          poorlyPlaced: () => this.handedOver.push(id),
          staysPoorlyPlaced: (why) => this.warnings.push(why),
          steppedDown: (reason) => this.stepDowns.push(reason),
        },
        onFatal: ({ message }) => this.violations.push(message),
      },
      extension,
    );
    this.members.set(id, { replica, applied, election, jobs });
    void replica.start().then(() => {
      replica.allowServing();
      jobs.review();
    });
  }

  private optionsOf(number: number): MemberOptions {
    const id = `m${number}`;
    return { id, url: `http://${id}.invalid`, priority: this.shape.priorities?.[id] ?? 1000 - 10 * number };
  }

  /** With a shared log, reports pass through the server. */
  private async report(from: string, report: MemberReport): Promise<void> {
    const to = this.members.get(from)?.replica.status?.leader ?? '';
    const ms = this.shape.kind === 'Raft' ? this.callMs(from, to) : this.serverMs(from, 'commit');
    this.after(to, ms, () => this.members.get(to)?.jobs.received(report));
  }

  private async propose(command: number): Promise<void> {
    const replica = this.members.get(this.leader ?? '')?.replica;
    await new GroupLog(() => replica, 'main').propose(command);
    this.acknowledged.push(command);
  }

  private serverOf(id: string): SharedLogEngine {
    const times = { leaseMs: defaultLeaseMs, leaseMsMax: leaseLimitOf({}) };
    return { kind: 'sharedLog', server: 'memory', ...times, open: () => this.logOf(id) };
  }

  private portsOf(id: string, listed?: readonly MemberOptions[], server?: SharedLogEngine): ReplicaPorts {
    const clock = this.clockOf(id);
    const placement: ReplicaPorts['placement'] = this.shape.unmeasured?.includes(id)
      ? undefined
      : {
          voters: () => listed,
          connect: (peer) => this.connect(id, peer.id),
          cpuMs: () => (this.busy.has(id) ? clock.now() : 0),
        };
    if (server)
      return { clock, placement, engine: new SharedLogReplica({ engine: server, clock, bootId: id }, 'main') };
    const engine = new RaftMember({ clock, store: new MemoryLogStore({ name: id }), transport: this.transportOf(id) });
    const queryFitness: ReplicaPorts['queryFitness'] = async ({ id: to }, needs) => {
      const replica = await this.call({ from: id, to, timeoutMs: 2000 }, () => this.members.get(to)?.replica);
      if (needs.jobs && this.members.get(to)?.jobs.hasJobsOfLeader === false) return false;
      return replica !== undefined && (await replica.unfitReason()) === undefined;
    };
    return { ...engine.ports, engine, placement, queryFitness };
  }

  private connect(from: string, to: string): MeasurementChannel {
    const connection = { ends: [from, to], isForgotten: false };
    this.connections.push(connection);
    return {
      close: () => undefined,
      exchange: async (own) => {
        const reply = await this.call<MeasurementsReply>({ from, to, timeoutMs: exchangeTimeoutMs }, () => {
          const receiver = this.members.get(to);
          if (receiver === undefined || connection.isForgotten) return undefined;
          if (this.withoutListener.has(to)) return { kind: 'failed' };
          if (this.denied.has(to)) return { kind: 'rejected' };
          const measurements = receiver.replica.placement?.exchange(own);
          return measurements ? { kind: 'measurements', measurements } : { kind: 'rejected' };
        });
        if (reply === undefined) connection.isForgotten = false;
        return reply ?? { kind: 'silent' };
      },
    };
  }
}
