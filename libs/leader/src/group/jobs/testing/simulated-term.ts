import type { Schedule } from '../calendar/schedule.js';
import type { JobsEntry } from '../core/job-record.js';
import { JobScheduler, type RunnableJob } from '../job-scheduler.js';
import type { JobChecks } from './job-checks.js';
import { type JobPlan, type PlannedJob, type Random, origin } from './job-plan.js';
import type { SimulatedMember, Timeline } from './simulated-member.js';

export interface Surroundings {
  readonly plan: JobPlan;
  readonly random: Random;
  readonly time: Timeline;
  readonly checks: JobChecks;
  /** Returns the length of the log. */
  commit(term: number, entry: JobsEntry): number;
  readonly say: ((line: string) => void) | undefined;
  /** Returns what to call when the entry is committed. */
  sent(member: string, entry: JobsEntry): (() => void) | undefined;
}

/**
 * One leader with the real scheduler, on a log that promises what all three engines do and no more: entries commit in
 * order, late or never; the next leader may commit some of the rest; a deposed leader learns of it later.
 */
export class SimulatedTerm {
  /** Undefined on an earlier release, and once the leader knows that the term is over. */
  scheduler: JobScheduler | undefined;
  leads = true;
  cutUntil = 0;
  fullUntil = 0;
  private servingSince: number | undefined;
  private isLeaving = false;
  private readonly uncommitted: {
    readonly entry: JobsEntry;
    readonly over: () => void;
    readonly arrived: (() => void) | undefined;
  }[] = [];
  private readonly span: { readonly from: number; until: number };

  constructor(
    readonly term: number,
    readonly member: SimulatedMember,
    private readonly world: Surroundings,
  ) {
    const { version, ledger } = member;
    const { plan, random, time, checks } = world;
    this.span = { from: origin + time.now, until: Infinity };
    if (version === 'earlier') {
      checks.unrecorded.push(this.span);
      return;
    }
    const jobs = new Map<string, RunnableJob>();
    for (const job of plan.jobs) {
      const schedule = job.schedules[version];
      if (schedule !== null) jobs.set(job.name, this.runnable(job, schedule));
    }
    this.scheduler = new JobScheduler({
      ...{ term, instance: member.id, clock: member, ledger, jobs },
      append: (entry, over) => this.append(entry, over),
      holdsLease: () => this.leads,
      recorded: () => undefined,
    });
    this.scheduler.wake();
    member.setTimer(time.now + random.pick([0, 0, 700]), () => {
      if (!this.isLeaving) this.servingSince = time.now;
      this.scheduler?.wake();
    });
  }

  /** Calls `ready` when the runs have ended and are recorded. */
  handOver(ready: () => void): void {
    this.stopServing();
    const { member } = this;
    if (!this.leads) return;
    if (member.busy.size > 0) member.setTimer(member.now() + 50, () => this.handOver(ready));
    else this.scheduler?.flush(ready);
  }

  depose(): void {
    const { random, time } = this.world;
    this.leads = false;
    this.span.until = origin + time.now;
    const inherited = this.uncommitted.slice(0, random.integer(0, this.uncommitted.length));
    for (const { entry, arrived } of inherited) {
      arrived?.();
      this.world.commit(this.term, entry);
    }
    this.member.awayUntil = Math.max(this.member.awayUntil, time.now) + 200;
    this.member.setTimer(this.member.awayUntil - 1, () => {
      this.stopServing();
      this.scheduler?.end();
      this.scheduler = undefined;
    });
  }

  private stopServing(): void {
    this.isLeaving = true;
    this.servingSince = undefined;
  }

  private append(entry: JobsEntry, over: () => void): void {
    const { time, random, plan } = this.world;
    if (time.now < this.fullUntil) return this.member.defer(over);
    const isGivenUp = random.chance(0.05);
    if (isGivenUp) this.member.defer(over);
    this.uncommitted.push({
      entry,
      over: isGivenUp ? () => undefined : over,
      arrived: this.world.sent(this.member.id, entry),
    });
    time.at(time.now + random.integer(1, plan.commitMsMax), () => this.commitNext());
  }

  private commitNext(): void {
    const { time } = this.world;
    if (!this.leads) return;
    if (time.now < this.cutUntil) return time.at(this.cutUntil, () => this.commitNext());
    for (const { entry, over, arrived } of this.uncommitted.splice(0, 1)) {
      arrived?.();
      const length = this.world.commit(this.term, entry);
      this.member.defer(() => {
        this.member.apply(length);
        over();
      });
    }
  }

  private runnable({ name, policy, runMsMax, failureShare }: PlannedJob, schedule: Schedule): RunnableJob {
    const { member } = this;
    const { random, time, checks, say } = this.world;
    const servedMs = () => (this.servingSince === undefined ? undefined : time.now - this.servingSince);
    return {
      schedule,
      policy,
      isStopped: false,
      get servedMs() {
        return servedMs();
      },
      get isBusy() {
        return member.busy.has(name);
      },
      call: (run, settled) => {
        const call = { run, at: origin + time.now, hasReturned: false };
        say?.(`${member.id} calls ${name} for ${run.key ?? run.dueAt - origin}, attempt ${run.attempt}`);
        checks.called(name, call, { leads: this.leads && !this.isLeaving, isBusy: member.busy.has(name) });
        member.busy.add(name);
        member.setTimer(time.now + random.integer(0, runMsMax), () => {
          member.busy.delete(name);
          call.hasReturned = !random.chance(failureShare);
          settled({ outcome: call.hasReturned ? 'done' : this.isLeaving ? 'interrupted' : 'failed' });
        });
        // The worst of methods: it does not listen to its signal.
        return () => undefined;
      },
    };
  }
}
