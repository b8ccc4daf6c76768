import type { JobsEntry } from '@quorumkit/leader/internal/testing';
import type { SimulatedProcess, SimulatedEnvironment } from './simulated-process.js';

/**
 * Models one term of a log with only the guarantees that Raft, PostgreSQL and etcd share. Entries are committed in
 * order, but possibly late or never. The next leader may commit some of the remaining entries. A deposed leader finds
 * out only after a delay.
 */
export class SimulatedTerm {
  leads = true;
  fullUntil = 0;
  private readonly uncommitted: {
    readonly entry: JobsEntry;
    readonly settled: () => void;
    readonly arrived: (() => void) | undefined;
  }[] = [];

  constructor(
    readonly term: number,
    readonly process: SimulatedProcess,
    private readonly world: SimulatedEnvironment,
  ) {}

  depose(): void {
    const { random, time } = this.world;
    const { member } = this.process;
    this.leads = false;
    const inherited = this.uncommitted.slice(0, random.integer(0, this.uncommitted.length));
    for (const { entry, arrived } of inherited) {
      arrived?.();
      this.world.commit(this.term, entry);
    }
    member.awayUntil = Math.max(member.awayUntil, time.now) + 200;
    member.setTimer(member.awayUntil - 1, () => this.process.deposed(this));
  }

  append(entry: JobsEntry, settled: () => void): void {
    const { time, random, plan, checks } = this.world;
    const { member } = this.process;
    checks.progress.decided(entry, member.epochMs());
    if (time.now < this.fullUntil) return member.defer(settled);
    const isGivenUp = random.chance(0.05);
    if (isGivenUp) member.defer(settled);
    this.uncommitted.push({
      entry,
      settled: isGivenUp ? () => undefined : settled,
      arrived: this.world.sent(member.id, entry),
    });
    time.after(random.integer(1, plan.commitMsMax), () => this.commitNext());
  }

  private commitNext(): void {
    const { time } = this.world;
    const { process } = this;
    if (!this.leads) return;
    if (time.now < process.member.cutUntil) return time.schedule(process.member.cutUntil, () => this.commitNext());
    for (const { entry, settled, arrived } of this.uncommitted.splice(0, 1)) {
      arrived?.();
      const length = this.world.commit(this.term, entry);
      process.member.defer(() => {
        process.apply(length);
        settled();
      });
    }
  }
}
