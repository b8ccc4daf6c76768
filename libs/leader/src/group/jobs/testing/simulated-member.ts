import type { Clock, Timer } from '../../../primitives/clock.js';
import { JobLedger, type JobsSnapshot } from '../core/job-ledger.js';
import type { JobsEntry } from '../core/job-record.js';
import { origin } from './job-plan.js';

export type CommittedLog = { readonly term: number; readonly entry?: JobsEntry }[];

/** An event queue in virtual time. It uses no promises, so that one simulation takes only a millisecond or two. */
export class Timeline {
  now = 0;
  /** The pending events in reverse order, so the next one is at the end. */
  private readonly events: { readonly at: number; readonly run: () => void }[] = [];

  at(dueAt: number, run: () => void): void {
    const at = Math.max(dueAt, this.now);
    this.events.splice(this.events.findLastIndex((event) => event.at > at) + 1, 0, { at, run });
  }

  runUntil(end: number): void {
    for (let event = this.events.at(-1); event !== undefined && event.at <= end; event = this.events.at(-1)) {
      this.events.pop();
      this.now = event.at;
      event.run();
    }
    this.now = end;
  }
}

/** One member with its clocks, and the snapshot that outlives its processes. */
export class SimulatedMember implements Clock {
  ledger = new JobLedger();
  /** `earlier` represents a release that neither runs nor records jobs, and whose snapshots contain none. */
  version: 0 | 1 | 'earlier' = 0;
  skewMs = 0;
  frozenUntil = 0;
  /** The member cannot be elected before this time. */
  awayUntil = 0;
  /** The member can neither send nor receive before this time. */
  cutUntil = 0;
  hasHistory = true;
  private boot = 0;
  private applied = 0;
  private snapshot = { applied: 0, json: '{}' };

  constructor(
    readonly id: string,
    private readonly time: Timeline,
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
      if (this.time.now < this.frozenUntil) this.time.at(this.frozenUntil, run);
      else fire();
    };
    this.time.at(at, run);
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
