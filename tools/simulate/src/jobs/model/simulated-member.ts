import type { Clock, Timer } from '@quorumkit/leader/internal';
import { JobLedger, type JobsEntry, type JobsSnapshot } from '@quorumkit/leader/internal/testing';
import type { VirtualClock } from '@quorumkit/raft/internal/testing';
import { origin } from './job-plan.js';

export type CommittedLog = { readonly term: number; readonly entry?: JobsEntry }[];

/** A simulated group member, with its own clocks and a snapshot that survives its restarts. */
export class SimulatedMember implements Clock {
  ledger = new JobLedger();
  /** `earlier` represents a release that neither runs nor records jobs, and whose snapshots contain none. */
  version: 0 | 1 | 'earlier' = 0;
  skewMs = 0;
  frozenUntil = 0;
  /** The member cannot be elected before this time. */
  awayUntil = 0;
  /** The member is partitioned from the network until this time. */
  cutUntil = 0;
  hasHistory = true;
  private boot = 0;
  private applied = 0;
  private snapshot = { applied: 0, json: '{}' };

  constructor(
    readonly id: string,
    private readonly time: VirtualClock,
    private readonly log: CommittedLog,
  ) {}

  now(): number {
    return this.time.now;
  }

  epochMs(): number {
    return origin + this.time.now + this.skewMs;
  }

  setTimer(at: number, fire: () => void): Timer {
    let { boot } = this;
    const run = (): void => {
      if (boot !== this.boot) return;
      if (this.time.now < this.frozenUntil) this.time.schedule(this.frozenUntil, run);
      else fire();
    };
    this.time.schedule(at, run);
    return { cancel: () => (boot = -1) };
  }

  defer(run: () => void): void {
    this.setTimer(this.time.now, run);
  }

  apply(through = this.log.length): void {
    for (const { term, entry } of this.log.slice(this.applied, through))
      if (this.version !== 'earlier') this.ledger.apply(term, entry);
    this.applied = Math.max(this.applied, through);
  }

  takeSnapshot(): void {
    const isEarlier = this.version === 'earlier';
    this.snapshot = { applied: this.applied, json: JSON.stringify(isEarlier ? {} : { jobs: this.ledger.snapshot() }) };
    this.hasHistory &&= !isEarlier;
  }

  restart(): void {
    this.boot++;
    this.cutUntil = 0;
    this.frozenUntil = 0;
    this.ledger = new JobLedger();
    this.ledger.restore((JSON.parse(this.snapshot.json) as { jobs?: JobsSnapshot }).jobs);
    this.applied = this.snapshot.applied;
  }
}
