import { unreachable } from '@quorumkit/raft';
import type { JobsEntry } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';
import { BrokenPromise, JobChecks } from './job-checks.js';
import { type Fault, type JobPlan, type Random, faultsEndMs, origin } from './job-plan.js';
import { type CommittedLog, SimulatedMember, Timeline } from './simulated-member.js';
import { SimulatedTerm, type Surroundings } from './simulated-term.js';

const leaseMs = 500;
const handOverMsMax = 2000;
const calmFromMs = faultsEndMs + 3000;
const calmUntilMs = calmFromMs + 11_000;
const endMs = calmUntilMs + 6000;

/** Is told what happens, and changes nothing. */
interface Witness {
  begin(now: () => number): void;
  readonly say: (line: string) => void;
  sent(member: string, text: string): (() => void) | undefined;
}

export function runJobPlan(plan: JobPlan, random: Random, witness?: Witness) {
  const time = new Timeline();
  witness?.begin(() => time.now);
  try {
    const world = new JobWorld(plan, random, time, witness);
    return { breach: undefined, counts: world.run() };
  } catch (error) {
    if (!(error instanceof BrokenPromise)) throw error;
    return { breach: { promise: error.promise, detail: error.message, atMs: time.now }, counts: {} };
  }
}

/** Three members, the faults of a plan, and then calm. */
class JobWorld implements Surroundings {
  readonly checks: JobChecks;
  readonly say: Surroundings['say'];
  private readonly log: CommittedLog = [];
  private readonly members: readonly SimulatedMember[];
  private readonly pauses = new Map<string, { from: number; until: number }>();
  private leader: SimulatedTerm | undefined;
  private terms = 0;

  constructor(
    readonly plan: JobPlan,
    readonly random: Random,
    readonly time: Timeline,
    private readonly witness: Witness | undefined,
  ) {
    this.say = witness?.say;
    this.checks = new JobChecks(plan);
    this.members = ['A', 'B', 'C'].map((id) => new SimulatedMember(id, time, this.log));
  }

  run(): Record<string, number | Record<string, number>> {
    const { plan, time, checks } = this;
    this.elect();
    for (const fault of plan.faults) {
      time.runUntil(fault.atMs);
      this.strike(fault);
    }
    time.runUntil(faultsEndMs);
    for (const member of this.members) {
      member.skewMs = 0;
      if (member.version !== 0) this.strike({ atMs: time.now, kind: 'deploy', version: 0 }, member);
    }
    time.runUntil(calmFromMs);
    for (const { name } of plan.jobs) this.ask({ kind: 'resume', job: name });
    time.runUntil(calmUntilMs);
    for (const { name } of plan.jobs) this.ask({ kind: 'pause', job: name });
    time.runUntil(endMs);
    const rows = checks.atRest({ from: origin + calmFromMs, until: origin + calmUntilMs });
    for (const member of this.members) {
      member.apply();
      checks.agrees(member.id, member.ledger, member);
    }
    return { faults: plan.faults.length, entries: this.log.length, rows };
  }

  commit(term: number, entry?: JobsEntry): number {
    for (const { name, rows } of entry?.changes ?? [])
      for (const { key, dueAt, reason, outcome } of rows)
        this.say?.(`committed: ${name} for ${key ?? dueAt - origin} is ${outcome}${reason ? `: ${reason}` : ''}`);
    this.checks.committed(term, entry);
    return this.log.push(entry === undefined ? { term } : { term, entry });
  }

  sent(member: string, { sequence, changes }: JobsEntry): (() => void) | undefined {
    return this.witness?.sent(member, `entry ${sequence} about job ${changes.map(({ name }) => name).join(', ')}`);
  }

  private strike(fault: Fault, member = this.leader?.member ?? this.random.pick(this.members)): void {
    this.say?.(`${JSON.stringify(fault)} at ${member.id}`);
    switch (fault.kind) {
      case 'kill':
        return this.kill(member, fault.forMs);
      case 'killAll':
        return this.members.forEach((each) => this.kill(each, fault.forMs));
      case 'freeze':
      case 'cut':
      case 'fullDisk':
        return this.hinder(member, fault.kind, fault.forMs);
      case 'handOver':
        return this.handOver();
      case 'snapshot':
        return this.takeSnapshots();
      case 'clockStep':
        member.skewMs = fault.byMs;
        return;
      case 'deploy':
        member.version = fault.version;
        return this.kill(member, 0);
      case 'run':
      case 'pause':
      case 'resume':
        if (this.random.chance(0.3)) this.ask(fault);
        return this.ask(fault);
      default:
        return unreachable(fault);
    }
  }

  private kill(member: SimulatedMember, forMs: number): void {
    if (this.leader?.member === member) this.depose(this.leader);
    member.restart();
    member.awayUntil = this.time.now + forMs;
  }

  private hinder(member: SimulatedMember, how: 'freeze' | 'cut' | 'fullDisk', forMs: number): void {
    const { leader, time } = this;
    const until = time.now + forMs;
    member.awayUntil = Math.max(member.awayUntil, until);
    if (how === 'freeze') member.frozenUntil = until;
    else if (leader !== undefined) leader[how === 'cut' ? 'cutUntil' : 'fullUntil'] = until;
    if (forMs > leaseMs) time.at(time.now + leaseMs, () => this.depose(leader));
  }

  private handOver(): void {
    const { leader, time } = this;
    time.at(time.now + handOverMsMax, () => this.depose(leader));
    leader?.handOver(() => {
      if (leader.leads) this.checks.handedOver(leader.term);
      this.depose(leader);
    });
  }

  /** Only C saves snapshots on an earlier release: when all do, the record begins anew, and nothing is left to check. */
  private takeSnapshots(): void {
    for (const member of this.members) {
      if (member !== this.leader?.member && member.awayUntil <= this.time.now) member.apply();
      if (member.version !== 'earlier' || member.id === 'C') member.takeSnapshot();
    }
  }

  private depose(leader: SimulatedTerm | undefined): void {
    if (leader?.leads !== true) return;
    leader.depose();
    this.leader = undefined;
    this.time.at(this.time.now + this.random.integer(5, 900), () => this.elect());
  }

  private elect(): void {
    const { time, random, checks } = this;
    const present = this.members.filter(({ awayUntil }) => awayUntil <= time.now);
    for (const member of present) member.apply();
    const candidates = present.filter(
      ({ hasHistory, ledger }) => hasHistory || ledger.jobs.size === checks.ledger.jobs.size,
    );
    if (candidates.length === 0) return time.at(time.now + 200, () => this.elect());
    const member = random.pick(candidates);
    // Some elections have no winner.
    this.terms += random.integer(1, 2);
    member.apply(this.commit(this.terms));
    checks.mayForgetKeys ||= !member.hasHistory;
    this.say?.(`${member.id} (version ${member.version}) leads in term ${this.terms}`);
    this.leader = new SimulatedTerm(this.terms, member, this);
  }

  private ask(request: JobRequest): void {
    const { pauses, time, checks } = this;
    const pause = pauses.get(request.job) ?? { from: Infinity, until: Infinity };
    pauses.set(request.job, pause);
    if (request.kind === 'resume') {
      pause.until = origin + time.now;
      pauses.delete(request.job);
    }
    this.leader?.scheduler?.request(request, ({ kind }) => {
      if (kind !== 'recorded') return;
      if (request.kind === 'run') checks.acknowledged(request.job, request.key);
      if (request.kind !== 'pause') return;
      pause.from = Math.min(pause.from, origin + time.now);
      checks.paused(request.job, pause);
    });
  }
}
