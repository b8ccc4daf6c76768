import {
  type AttemptReport,
  type JobRequest,
  type JobsEntry,
  recordName,
  targetOf,
} from '@quorumkit/leader/internal/testing';
import { VirtualClock } from '@quorumkit/raft/internal/testing';
import { unreachable } from '@quorumkit/raft/internal';
import type { Outcome } from '../../campaign/campaign.js';
import type { Prng } from '../../world/prng.js';
import { runBurst } from './burst-world.js';
import { GuaranteeViolation } from './guarantee-violation.js';
import { JobChecks } from './job-checks.js';
import { type Fault, type JobPlan, faultsEndMs, origin } from './job-plan.js';
import { RequestWorld } from './request-world.js';
import { type CommittedLog, SimulatedMember } from './simulated-member.js';
import { SimulatedProcess, type SimulatedEnvironment } from './simulated-process.js';
import { SimulatedTerm } from './simulated-term.js';

const leaseMs = 500;
const burstEverySeeds = 10;
const handOverMsMax = 2000;

/** Observes the simulation without affecting it. */
export interface Witness {
  begin(now: () => number): void;
  readonly trace: (line: string) => void;
  sent(member: string, text: string): (() => void) | undefined;
}

export function runJobPlan(plan: JobPlan, random: Prng, witness?: Witness): Pick<Outcome, 'breach' | 'counts'> {
  const time = new VirtualClock();
  witness?.begin(() => time.now);
  try {
    const world = new JobWorld(plan, random, time, witness);
    const counts = world.run();
    if (plan.reports === 'stored') new RequestWorld(random, witness?.trace).run();
    if (plan.seed % burstEverySeeds === 0) runBurst(random);
    return { breach: undefined, counts };
  } catch (error) {
    // Count a RangeError as a crash: `Intl` throws one for an unknown time zone, which would end a real process.
    if (error instanceof RangeError)
      return { breach: { promise: 'No Crash', detail: error.message, atMs: time.now }, counts: {} };
    if (!(error instanceof GuaranteeViolation)) throw error;
    return { breach: { promise: error.promise, detail: error.message, atMs: time.now }, counts: {} };
  }
}

/** Simulates three members through the faults of a plan, followed by a period without faults. */
class JobWorld implements SimulatedEnvironment {
  readonly checks: JobChecks;
  readonly trace: SimulatedEnvironment['trace'];
  readonly mailbox: AttemptReport[] = [];
  leader: SimulatedTerm | undefined;
  private readonly log: CommittedLog = [];
  private readonly processes = new Map<SimulatedMember, SimulatedProcess>();
  private readonly pauses = new Map<string, { from: number; until: number }>();
  private terms = 0;

  constructor(
    readonly plan: JobPlan,
    readonly random: Prng,
    readonly time: VirtualClock,
    private readonly witness: Witness | undefined,
  ) {
    this.trace = witness?.trace;
    this.checks = new JobChecks(plan);
    for (const member of ['A', 'B', 'C'].map((id) => new SimulatedMember(id, time, this.log))) {
      member.version = plan.firstVersion;
      this.processes.set(member, new SimulatedProcess(member, this));
    }
  }

  run(): Record<string, number | Record<string, number>> {
    const { plan, time, checks } = this;
    const calmFromMs = faultsEndMs + (plan.isSlow ? 80_000 : 8000);
    const calmUntilMs = calmFromMs + (plan.isSlow ? 60_000 : 11_000);
    checks.progress.calmFrom = origin + calmFromMs;
    this.elect();
    for (const fault of plan.faults) {
      time.runUntil(fault.atMs);
      this.inject(fault);
    }
    time.runUntil(faultsEndMs);
    for (const member of this.processes.keys()) {
      member.skewMs = 0;
      if (member.version !== 0) this.inject({ atMs: time.now, kind: 'deploy', version: 0 }, member);
    }
    time.runUntil(calmFromMs - 1000);
    this.setAll('resume');
    time.runUntil(calmUntilMs);
    checks.progress.calmEnded();
    this.setAll('pause');
    time.runUntil(time.now + (plan.isSlow ? 50_000 : 9000));
    const rows = checks.atRest({ from: origin + calmFromMs, until: origin + calmUntilMs });
    for (const member of this.processes.keys()) {
      member.apply();
      checks.agrees(member.id, member.ledger, member);
    }
    return { faults: plan.faults.length, entries: this.log.length, rows };
  }

  commit(term: number, entry?: JobsEntry): number {
    for (const { name, rows } of entry?.changes ?? [])
      for (const { key, dueAt, reason, outcome } of rows)
        this.trace?.(`committed: ${name} for ${key ?? dueAt - origin} is ${outcome}${reason ? `: ${reason}` : ''}`);
    this.checks.committed(term, entry, origin + this.time.now);
    return this.log.push(entry === undefined ? { term } : { term, entry });
  }

  sent(member: string, { sequence, changes }: JobsEntry): (() => void) | undefined {
    return this.witness?.sent(member, `entry ${sequence} about job ${changes.map(({ name }) => name).join(', ')}`);
  }

  stall(process: SimulatedProcess, forMs: number): void {
    this.disrupt(process, 'freeze', forMs);
  }

  private inject(
    fault: Fault,
    member = this.leader?.process.member ?? this.random.pick([...this.processes.keys()]),
  ): void {
    const process = this.processes.get(member) as SimulatedProcess;
    this.trace?.(`${JSON.stringify(fault)} at ${member.id}`);
    switch (fault.kind) {
      case 'kill':
        return this.restart(process, { afterMs: fault.forMs, wasKilled: true });
      case 'killAll':
        return this.processes.forEach((each) => this.restart(each, { afterMs: fault.forMs, wasKilled: true }));
      case 'stop':
        return this.stop(process, fault.forMs);
      case 'stopAll':
        return this.processes.forEach((each) => this.stop(each, fault.forMs));
      case 'freeze':
      case 'cut':
      case 'fullDisk':
        return this.disrupt(process, fault.kind, fault.forMs);
      case 'handOver':
        return this.handOver();
      case 'snapshot':
        return this.takeSnapshots();
      case 'clockStep':
        member.skewMs = fault.byMs;
        return;
      case 'deploy':
        member.version = fault.version;
        return this.restart(process, { afterMs: 0, wasKilled: true });
      case 'cancel':
        for (const [name, { state }] of this.checks.ledger.jobs)
          for (const { dueAt, key } of state.open.slice(0, 1))
            this.request({ kind: 'cancel', ...targetOf(name), dueAt, key });
        return;
      case 'request':
        if (this.random.chance(0.3)) this.request(fault.request);
        return this.request(fault.request);
      default:
        return unreachable(fault);
    }
  }

  private restart(process: SimulatedProcess, { afterMs, wasKilled }: { afterMs: number; wasKilled: boolean }): void {
    const { member, boot } = process;
    if (this.leader?.process === process) this.depose(this.leader);
    const isEndDetectable = !this.plan.isSlow || this.random.chance(0.5);
    Object.assign(boot, { endedAt: this.time.now, wasKilled, isEndDetectable });
    member.restart();
    member.awayUntil = this.time.now + afterMs;
    this.processes.set(member, new SimulatedProcess(member, this));
  }

  /** Simulates SIGTERM. The process transfers leadership, and exits once it has reported its job attempts' outcomes. */
  private stop(process: SimulatedProcess, forMs: number): void {
    if (this.leader?.process === process && !process.isStopping) this.handOver();
    process.isStopping = true;
    process.stopServing();
    const afterMs = Math.min(forMs, faultsEndMs - this.time.now);
    if (process.isDrained) this.restart(process, { afterMs, wasKilled: false });
    else process.member.setTimer(this.time.now + 50, () => this.stop(process, forMs));
  }

  private disrupt(process: SimulatedProcess, how: 'freeze' | 'cut' | 'fullDisk', forMs: number): void {
    const { time } = this;
    const { member, boot } = process;
    const leader = this.leader?.process === process ? this.leader : undefined;
    const until = time.now + forMs;
    if (how !== 'fullDisk') boot.unreachableMs += forMs;
    member.awayUntil = Math.max(member.awayUntil, until);
    if (how === 'freeze') member.frozenUntil = Math.max(member.frozenUntil, until);
    else if (how === 'cut') member.cutUntil = Math.max(member.cutUntil, until);
    else if (leader !== undefined) leader.fullUntil = until;
    if (forMs > leaseMs) time.after(leaseMs, () => this.depose(leader));
  }

  /** Simulates a leadership transfer, which does not wait for running jobs. */
  private handOver(): void {
    const { leader, time } = this;
    leader?.process.stopServing();
    time.after(handOverMsMax, () => this.depose(leader));
    leader?.process.runtime.scheduler?.flush(() => time.schedule(time.now, () => this.depose(leader)));
  }

  /**
   * Snapshots that were stored before release 0.1.2 omit the job history. Of the members on such a release, only member
   * `C` takes snapshots, so that the others keep the history that the simulation checks.
   */
  private takeSnapshots(): void {
    for (const [member, process] of this.processes) {
      if (process !== this.leader?.process && member.awayUntil <= this.time.now) process.apply();
      if (member.version !== 'earlier' || member.id === 'C') member.takeSnapshot();
    }
  }

  private depose(leader: SimulatedTerm | undefined): void {
    if (leader?.leads !== true) return;
    leader.depose();
    this.leader = undefined;
    this.time.after(this.random.integer(5, 900), () => this.elect());
  }

  private elect(): void {
    const { time, random, checks } = this;
    const present = [...this.processes.values()].filter(
      ({ member, isStopping }) => member.awayUntil <= time.now && !isStopping,
    );
    for (const process of present) process.apply();
    const candidates = present.filter(
      ({ member }) => member.hasHistory || member.ledger.jobs.size === checks.ledger.jobs.size,
    );
    // If only members that are shutting down have the job history, elect one: they need a leader to report outcomes to.
    if (candidates.length === 0)
      for (const process of this.processes.values())
        if (process.isStopping && process.member.awayUntil <= time.now && process.member.hasHistory)
          return this.begin(process, () => this.handOver());
    if (candidates.length === 0) return time.after(200, () => this.elect());
    this.begin(random.pick(candidates));
  }

  private begin(process: SimulatedProcess, then?: () => void): void {
    const { member } = process;
    // Sometimes skip a term number, to simulate an election that had no winner.
    this.terms += this.random.integer(1, 2);
    process.apply(this.commit(this.terms));
    this.checks.mayForgetKeys ||= !member.hasHistory;
    this.trace?.(`${member.id} (version ${member.version}) leads in term ${this.terms}`);
    this.leader = new SimulatedTerm(this.terms, process, this);
    process.lead(this.leader);
    then?.();
  }

  /** Pauses or resumes all jobs, and repeats the requests until the job records show the change. */
  private setAll(kind: 'pause' | 'resume'): void {
    const { checks, time } = this;
    const { jobs } = checks.ledger;
    const isSet = (name: string): boolean => jobs.get(name)?.state.paused === (kind === 'pause');
    const paused = kind === 'resume' ? [...jobs.keys()].filter((name) => !isSet(name)) : [];
    const names = [...new Set([...this.plan.jobs.map(({ name }) => name), ...paused])];
    for (let tries = 0; tries === 0 || (tries < 50 && !names.every(isSet)); tries++) {
      for (const name of names) this.request({ kind, ...targetOf(name) });
      time.runUntil(time.now + 700);
    }
  }

  request(request: JobRequest): void {
    const { pauses, time, checks } = this;
    const name = recordName(request);
    const pause = pauses.getOrInsert(name, { from: Infinity, until: Infinity });
    if (request.kind === 'resume' || request.kind === 'unschedule') {
      pause.until = origin + time.now;
      pauses.delete(name);
    }
    if (request.kind === 'unschedule') checks.schedules.removalRequested(name);
    checks.progress.requested(request, origin + time.now);
    this.leader?.process.runtime.scheduler?.request(request, (response) => {
      checks.schedules.responded(request, response);
      if (response.kind !== 'recorded') return;
      if (request.kind === 'run') checks.acknowledged(name, request.key);
      if (request.kind !== 'pause') return;
      pause.from = Math.min(pause.from, origin + time.now);
      checks.paused(name, pause);
    });
  }
}
