import {
  type AttemptOwner,
  type AttemptReport,
  type JobRequest,
  JobRuntime,
  type JobsEntry,
  type OwnerState,
  type RunnableJob,
  type Schedule,
  targetOf,
  scheduleLimitOf,
} from '@quorumkit/leader/internal/testing';
import type { VirtualClock } from '@quorumkit/raft/internal/testing';
import type { Prng } from '../../world/prng.js';
import type { Call, JobChecks } from './job-checks.js';
import { type JobPlan, type PlannedJob, faultsEndMs, origin } from './job-plan.js';
import type { Boot } from './ownership-checks.js';
import { hungId, oneOff, payloadOf } from './schedule-plan.js';
import type { SimulatedMember } from './simulated-member.js';
import type { SimulatedTerm } from './simulated-term.js';

export interface SimulatedEnvironment {
  readonly plan: JobPlan;
  readonly random: Prng;
  readonly time: VirtualClock;
  readonly checks: JobChecks;
  readonly leader: SimulatedTerm | undefined;
  /** The reports on job attempts that members have stored in the simulated PostgreSQL or etcd for the leader. */
  readonly mailbox: AttemptReport[];
  /** Commits an entry, and returns the new length of the log. */
  commit(term: number, entry: JobsEntry): number;
  request(request: JobRequest): void;
  stall(process: SimulatedProcess, forMs: number): void;
  readonly trace: ((line: string) => void) | undefined;
  /** Reports that `member` has proposed a log entry, and returns the function to call when it is committed. */
  sent(member: string, entry: JobsEntry): (() => void) | undefined;
}

/** Simulates one process of a group member, and runs the production job scheduler (`JobRuntime`) in it. */
export class SimulatedProcess {
  readonly runtime: JobRuntime;
  readonly boot: Boot;
  isStopping = false;
  /** The term in which this process believes that it is the leader. */
  private term: SimulatedTerm | undefined;
  private servingSince: number | undefined;
  private readonly busy = new Set<Call>();
  private mailRead = 0;

  constructor(
    readonly member: SimulatedMember,
    private readonly world: SimulatedEnvironment,
  ) {
    const { version, ledger } = member;
    const jobs = new Map<string, RunnableJob>();
    const unrecorded = new Set<string>();
    for (const job of version === 'earlier' ? [] : world.plan.jobs) {
      const schedule = job.schedules[version === 1 ? 1 : 0];
      if (schedule === 'unrecorded') unrecorded.add(job.name);
      else if (schedule !== null) jobs.set(job.name, this.runnable(job, schedule));
    }
    this.boot = world.checks.ownership.booted(member.id);
    this.runtime = new JobRuntime({
      instance: member.id,
      clock: member,
      ledger,
      jobs,
      unrecorded,
      limit: scheduleLimitOf(100),
      owner: { bootId: this.boot.id, url: member.id },
      append: (entry, settled) => this.term?.append(entry, settled),
      holdsLease: () => this.term?.leads === true && world.time.now >= member.frozenUntil,
      send: (report, sent) => this.send(report, sent),
      probeOwner: (owner, _, callback) => this.probeOwner(owner, callback),
      recorded: () => undefined,
      requests: undefined,
      rejected: () => undefined,
      warn: () => undefined,
      lost: () => undefined,
      outcomeIgnored: () => undefined,
    });
    this.follow();
  }

  /** Whether shutdown can finish: the process does not lead, runs no job and has no job result left to report. */
  get isDrained(): boolean {
    const { own, reporter } = this.runtime;
    const isStored = this.world.plan.reports === 'stored' && reporter.hasDeliveredAll;
    return this.term === undefined && this.busy.size === 0 && (!own.hasOpen || isStored);
  }

  lead(term: SimulatedTerm): void {
    const { member } = this;
    const { time, random } = this.world;
    this.term = term;
    if (member.version === 'earlier') return;
    this.runtime.lead(term.term);
    this.readMail();
    // The delay simulates the time that `@OnElected` hooks or the rest of startup take before a new leader runs jobs.
    member.setTimer(time.now + random.pick([0, 0, 0, 700, 2500]), () => {
      if (this.term !== term || this.isStopping) return;
      this.servingSince = time.now;
      this.runtime.scheduler?.reviewAll();
    });
  }

  stopServing(): void {
    this.servingSince = undefined;
  }

  deposed(term: SimulatedTerm): void {
    if (this.term !== term) return;
    this.stopServing();
    this.term = undefined;
    this.runtime.follow(term.term);
  }

  apply(through?: number): void {
    this.member.apply(through);
    this.runtime.own.ledgerChanged();
  }

  private get isConnected(): boolean {
    return this.world.time.now >= Math.max(this.member.cutUntil, this.member.frozenUntil);
  }

  private follow(): void {
    const { leader, time, random } = this.world;
    if (this.term !== undefined) this.readMail();
    else if (this.isConnected && this.runtime.own.hasOpen) {
      this.apply();
      if (leader !== undefined) this.runtime.follow(leader.term);
    }
    this.member.setTimer(time.now + random.integer(50, 400), () => this.follow());
  }

  private readMail(): void {
    const { mailbox } = this.world;
    if (!this.isConnected) return;
    for (const report of mailbox.slice(this.mailRead)) this.runtime.others.received(report);
    this.mailRead = mailbox.length;
  }

  private send(report: AttemptReport, sent: (isDelivered: boolean) => void): void {
    const { world } = this;
    const { time, random, plan, mailbox } = world;
    const isSent = this.isConnected && !random.chance(0.05);
    time.after(random.integer(1, 30), () => {
      const receiver = world.leader?.process;
      const isDelivered = isSent && (plan.reports === 'stored' || receiver?.isConnected === true);
      if (isDelivered && plan.reports === 'stored') mailbox.push(report);
      else if (isDelivered) receiver?.runtime.others.received(report);
      if (this.boot.endedAt === undefined) this.member.defer(() => sent(isDelivered && !random.chance(0.05)));
    });
  }

  private probeOwner({ bootId }: AttemptOwner, callback: (state: OwnerState) => void): void {
    const { time, random, checks } = this.world;
    const { endedAt, isEndDetectable } = checks.ownership.boot(bootId);
    this.member.setTimer(time.now + random.integer(1, 50), () => {
      this.readMail();
      if (!this.isConnected) callback('unknown');
      else callback(endedAt !== undefined && isEndDetectable ? 'dead' : 'maybeAlive');
    });
  }

  /**
   * Simulates a job handler that schedules its own next run. That request may reach the leader later than the result of
   * the current run.
   */
  private scheduleNextStep({ name, run, data }: Call, runMs: number): void {
    const { time, random } = this.world;
    const { serial = 0, steps = 0 } = payloadOf(data) ?? {};
    if (steps === 0 || run.attempt > 1 || run.key !== undefined || time.now > faultsEndMs) return;
    const request = oneOff(targetOf(name).id as string, {
      serial,
      at: run.dueAt + 1001,
      steps: steps - 1,
      isOwn: true,
    });
    const caller = { declaresHandler: true, isRunning: true } as const;
    time.after(random.integer(0, runMs + 400), () => this.world.request({ ...request, caller }));
  }

  private runnable(job: PlannedJob, schedule: Schedule): RunnableJob {
    const { policy, handler, runMsMax, failureShare } = job;
    const { random, time, checks, trace: print } = this.world;
    const servedMs = () => (this.servingSince === undefined ? undefined : time.now - this.servingSince);
    return {
      schedule,
      policy,
      handler,
      isStopped: false,
      get servedMs() {
        return servedMs();
      },
      call: ({ name, row: run, data }, settled) => {
        const call: Call = { name, run, data, at: origin + time.now, boot: this.boot, hasReturned: false };
        const runMs = random.integer(0, runMsMax);
        print?.(`${this.member.id} calls ${name} for ${run.key ?? run.dueAt - origin}, attempt ${run.attempt}`);
        checks.called(call, { leads: this.term?.leads === true && this.servingSince !== undefined });
        const hangs = targetOf(name).id === hungId && policy.timeoutMs !== undefined;
        this.busy.add(call);
        if (hangs)
          return ({ kind }) => {
            call.abortedBy = kind;
            // Once a hung job has timed out, a shutdown no longer waits for it.
            if (kind === 'timeout') this.busy.delete(call);
          };
        this.scheduleNextStep(call, runMs);
        if (job.blocks) this.world.stall(this, runMs);
        this.member.setTimer(time.now + runMs, () => {
          this.busy.delete(call);
          call.hasSettled = true;
          call.hasReturned = !random.chance(failureShare);
          settled({ outcome: call.hasReturned ? 'done' : 'failed' });
        });
        // Simulate the worst case: a job handler that ignores its abort signal.
        return ({ kind }) => void (call.abortedBy = kind);
      },
    };
  }
}
