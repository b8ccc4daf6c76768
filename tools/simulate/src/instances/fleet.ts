import { createInstanceInMemory, type InstanceGroup, type InstanceInMemory } from '@quorumkit/cache/internal/testing';
import type { VirtualProcess } from '../world/virtual-process.js';
import type { World } from '../world/world.js';
import { changeMs, type InstancesPlan, type Slowness } from './plan.js';

interface Leadership {
  readonly term: number;
  readonly member: Member;
  readonly incarnation: number;
}

export type Application = InstanceInMemory;

/** Starts an application with one release of the cache. */
export type Release = (...settings: Parameters<typeof createInstanceInMemory>) => Application;

export const currentRelease: Release = createInstanceInMemory;

export interface Member {
  readonly process: VirtualProcess;
  readonly role: InstancesPlan['instances'][number];
  running: Application | undefined;
  follows: Leadership | undefined;
  cutUntil: number;
  /** For each other member, the time until which the link to it is down. */
  readonly severedUntil: Map<Member, number>;
}

/**
 * Runs real caches on a network that delays, reorders and drops messages. The election model allows everything that an
 * engine may do: any member can become the leader at any time, the others learn of it late, and only a leadership
 * confirmation is reliable.
 */
export class Fleet {
  readonly members: readonly Member[];
  /** Messages, loads and commits that wait for the plan to release them. If undefined, each has a random delay. */
  held: (() => void)[] | undefined;
  slowness: Slowness | undefined;
  private readonly incarnations: InstanceInMemory[] = [];
  private leadership: Leadership | undefined;

  constructor(
    readonly world: World,
    plan: Pick<InstancesPlan, 'instances'>,
    private readonly releases: readonly Release[] = [],
  ) {
    this.members = plan.instances.map((role, at) => {
      const process = world.addProcess(`instance ${at}`);
      return { process, role, running: undefined, follows: undefined, cutUntil: 0, severedUntil: new Map() };
    });
    for (const member of this.members) this.restart(member);
  }

  /** Starts the member, after killing it if it is running. */
  restart(member: Member): void {
    const { process, role } = member;
    const wasLeader = this.leadership?.member === member;
    process.kill();
    process.start();
    member.running = undefined;
    member.follows = this.leadership;
    process.after(0, () => {
      const withoutLeader = role === 'proceeds' ? 'proceed' : 'refuse';
      const options = { changeMs, withoutLeader, serve: role === 'serves' || role === 'proceeds' } as const;
      const start = this.releases[this.members.indexOf(member)] ?? currentRelease;
      member.running = start(this.groupOf(member), process.scheduler(), options);
      this.incarnations.push(member.running);
    });
    if (wasLeader) this.elect(this.world.prng.pick(this.members), []);
  }

  elect(member: Member, heardAfterMs: readonly number[]): void {
    const leadership = { term: (this.leadership?.term ?? 0) + 1, member, incarnation: member.process.incarnation };
    this.leadership = leadership;
    this.world.trace(`${member.process.name} leads in term ${leadership.term}`);
    this.members.forEach((other, at) =>
      other.process.after(other === member ? 0 : (heardAfterMs[at] ?? 100), () => {
        if ((other.follows?.term ?? 0) >= leadership.term) return;
        other.follows = leadership;
        const role = other === member ? 'leader' : 'follower';
        this.world.recorder?.role(other.process.name, { role, term: leadership.term });
        other.running?.instance.leaderChanged();
      }),
    );
  }

  /** Simulates one network hop. Never resolves if the member restarts meanwhile. */
  hop({ process }: Member, extraMs = 0): Promise<void> {
    const { incarnation } = process;
    const { prng } = this.world;
    return new Promise((arrive) => {
      const go = () => {
        const delayMs = this.held === undefined ? prng.between(0.02, prng.chance(0.05) ? 300 : 0.5) : 0;
        if (process.incarnation === incarnation) process.after(delayMs + extraMs, arrive);
      };
      if (this.held === undefined) go();
      else this.held.push(go);
    });
  }

  /** Stops all instances, including killed ones, whose async contexts would otherwise slow down later schedules. */
  stop(): void {
    for (const { instance } of this.incarnations) instance.stop();
  }

  releaseAll(): void {
    const { held = [] } = this;
    this.held = undefined;
    for (const go of held) go();
  }

  private record(from: Member, to: Member, call: string, response?: string): (() => void) | undefined {
    return this.world.recorder?.send(from.process.name, to.process.name, {
      topic: call === 'heartbeat' ? 'heartbeat' : 'cache',
      isAnswer: response !== undefined,
      text: response === undefined ? call : `${call}: ${response}`,
    });
  }

  private groupOf(member: Member): InstanceGroup {
    const { incarnation } = member.process;
    return {
      leader: () => {
        const { follows } = member;
        return (
          follows && { term: follows.term, isSelf: follows.member === member && follows.incarnation === incarnation }
        );
      },
      proveLeadership: async () => {
        await this.hop(member, this.slowness && this.world.prng.between(0.5, 1) * this.slowness.commitMs);
        const { leadership } = this;
        await this.hop(member, this.slowness?.commitMs);
        if (leadership?.member !== member) throw new Error('another instance leads');
        return leadership.term;
      },
      call: (term, call) => this.callLeader(member, incarnation, term, call),
      hangUp: () => undefined,
    };
  }

  /** Simulates a request and its response. Never settles if either is lost. */
  private async callLeader(
    from: Member,
    incarnation: number,
    ...[term, call]: Parameters<InstanceGroup['call']>
  ): ReturnType<InstanceGroup['call']> {
    const to = (from.follows as Leadership).member;
    const lost = new Promise<never>(() => undefined);
    const isLost = () =>
      from.process.incarnation !== incarnation ||
      this.world.now < Math.max(from.cutUntil, to.cutUntil, from.severedUntil.get(to) ?? 0);
    const called = this.record(from, to, call.kind);
    const oneWayMs = (this.slowness?.roundTripMs ?? 0) / 2;
    await this.hop(to, oneWayMs);
    if (isLost() || to.running === undefined) return lost;
    called?.();
    const response = await to.running.instance.handleCall(term, call);
    const description = `${response.kind} in term ${term}`;
    const onResponse = this.record(to, from, call.kind, description);
    if (isLost()) return lost;
    await this.hop(from, oneWayMs);
    onResponse?.();
    this.world.note(() => `${from.process.name}: ${call.kind} to ${to.process.name} returns ${description}`);
    return response;
  }
}
