import { createInstanceInMemory, type InstanceGroup, type InstanceInMemory } from '@quorumkit/cache/testing';
import type { VirtualProcess } from '../world/virtual-process.js';
import type { World } from '../world/world.js';
import { changeMs, type InstancesPlan } from './plan.js';

interface Leadership {
  readonly term: number;
  readonly member: Member;
  readonly life: number;
}

export interface Member {
  readonly process: VirtualProcess;
  readonly role: InstancesPlan['instances'][number];
  running: InstanceInMemory | undefined;
  follows: Leadership | undefined;
  cutUntil: number;
}

/**
 * Real caches on a network that delays, reorders and loses. Elections are a model that allows all that an engine may do:
 * anybody leads at any time, the others hear of it late, and only a proof of leadership tells the truth.
 */
export class Fleet {
  readonly members: readonly Member[];
  /** Undefined: everything goes on by itself after a random delay. */
  held: (() => void)[] | undefined;
  private readonly lives: InstanceInMemory[] = [];
  private leadership: Leadership | undefined;

  constructor(
    readonly world: World,
    roles: InstancesPlan['instances'],
  ) {
    this.members = roles.map((role, at) => {
      return { process: world.addProcess(`instance ${at}`), role, running: undefined, follows: undefined, cutUntil: 0 };
    });
    for (const member of this.members) this.restart(member);
  }

  /** Kills it, if it runs. */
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
      member.running = createInstanceInMemory(this.groupOf(member), process.scheduler(), options);
      this.lives.push(member.running);
    });
    if (wasLeader) this.elect(this.world.prng.pick(this.members), []);
  }

  elect(member: Member, heardAfterMs: readonly number[]): void {
    const leadership = { term: (this.leadership?.term ?? 0) + 1, member, life: member.process.life };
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

  /** One way over the network: resolves in this life of the member, or never. */
  hop({ process }: Member): Promise<void> {
    const { life } = process;
    const { prng } = this.world;
    return new Promise((arrive) => {
      const go = () => {
        const delayMs = this.held === undefined ? prng.between(0.02, prng.chance(0.05) ? 300 : 0.5) : 0;
        if (process.life === life) process.after(delayMs, arrive);
      };
      if (this.held === undefined) go();
      else this.held.push(go);
    });
  }

  /** Also the killed ones: the async context of each would slow all later schedules. */
  stop(): void {
    for (const { instance } of this.lives) instance.stop();
  }

  releaseAll(): void {
    const { held = [] } = this;
    this.held = undefined;
    for (const go of held) go();
  }

  private record(from: Member, to: Member, call: string, answer?: string): (() => void) | undefined {
    return this.world.recorder?.send(from.process.name, to.process.name, {
      topic: call === 'heartbeat' ? 'heartbeat' : 'cache',
      isAnswer: answer !== undefined,
      text: answer === undefined ? call : `${call}: ${answer}`,
    });
  }

  private groupOf(member: Member): InstanceGroup {
    const { life } = member.process;
    const lost = () => new Promise<never>(() => undefined);
    return {
      leader: () => {
        const { follows } = member;
        return follows && { term: follows.term, isSelf: follows.member === member && follows.life === life };
      },
      proveLeadership: async () => {
        await this.hop(member);
        const { leadership } = this;
        await this.hop(member);
        if (leadership?.member !== member) throw new Error('another instance leads');
        return leadership.term;
      },
      call: async (term, call) => {
        const leader = (member.follows as Leadership).member;
        const isLost = () =>
          member.process.life !== life || this.world.now < Math.max(member.cutUntil, leader.cutUntil);
        const called = this.record(member, leader, call.kind);
        await this.hop(leader);
        if (isLost() || leader.running === undefined) return lost();
        called?.();
        const answer = await leader.running.instance.answer(term, call);
        const answered = this.record(leader, member, call.kind, answer.kind);
        if (isLost()) return lost();
        await this.hop(member);
        answered?.();
        this.world.note(() => `${member.process.name}: ${call.kind} in term ${term} is answered ${answer.kind}`);
        return answer;
      },
      hangUp: () => undefined,
    };
  }
}
