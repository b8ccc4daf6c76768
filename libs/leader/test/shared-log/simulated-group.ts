import type { Entry, ReplicaId, Term } from '@quorumkit/raft';
import { leaseLimitOf } from '../../src/engines/engine-options.js';
import type { LogCall, LogInput, MemberEffects } from '../../src/engines/shared-log/member-effects.js';
import { SharedLogMember } from '../../src/engines/shared-log/shared-log-member.js';
import { type ServerFlaws, SimulatedLog } from './simulated-log.js';
import type { Presence } from '../../src/log-store/shared-log.js';
import type { GroupInput } from '../../src/group/runtime/group-driver.js';
import { seededRandom } from '../log-store/seeded-random.js';

export interface GroupFlaws extends ServerFlaws {
  /** Injected bug: a retried append gets a new id instead of reusing that of the first attempt. */
  readonly newIds?: boolean;
  /** Injected bug: some followers try to take over leadership long before the leader's lease has expired. */
  readonly impatient?: boolean;
  /** Injected bug: a leader keeps its lease although its database session has ended. */
  readonly outlivesPresence?: boolean;
}

/** A server that is slow for `slowForMs`, before the other faults begin. Leases adapt only in such a run. */
export interface Slowness {
  /** Each slow call takes between half of this time and all of it. */
  readonly waitMs: number;
  /** A busy pooler delays all calls, and a slow disk only commits. A pool that is busy in bursts delays every other call. */
  readonly of: 'calls' | 'commits' | 'bursts';
  /** What follows: no fault at all, or the other faults while the slowness comes and goes. */
  readonly next: 'calm' | 'faults';
}

export interface SimulatedRun {
  readonly seed: number;
  readonly slowness?: Slowness;
  readonly flaws?: GroupFlaws;
}

/** The results of a run. The counters show whether enough happened for the absence of violations to be meaningful. */
export interface RunReport {
  readonly violations: readonly string[];
  readonly acknowledged: number;
  readonly refused: number;
  readonly terms: number;
  readonly restores: number;
}

interface Process {
  readonly name: string;
  readonly bootId: string;
  member: SharedLogMember;
  /** The speed of this process's clock, relative to simulated time. */
  readonly rate: number;
  applied: readonly AppliedCommand[];
  presence: Presence | undefined;
  /** No pause is injected before this time, so that the process can notice that its database session has ended. */
  runsUntil: number;
  pausedUntil: number;
  dead: boolean;
  wakeAt: number;
  proposals: Map<number, { readonly index: number; readonly term: number } | undefined>;
}

interface AppliedCommand {
  readonly index: number;
  readonly term: number;
  readonly text: string;
}

interface Event {
  readonly at: number;
  readonly order: number;
  readonly run: () => void;
}

const leaseMs = 1000;
const callLimitMs = 400;
const slowFrom = 2000;
const slowForMs = 60_000;
/** How long the group may take to adapt to a slow server. */
const adaptsInMs = 30_000;
const names = ['a', 'b', 'c'] as const;

/**
 * Simulates three members, their clients and a server in virtual time, with lost and delayed calls, pauses, crashes and
 * outages.
 */
export class SimulatedGroup {
  private readonly random: () => number;
  private readonly log: SimulatedLog;
  private readonly processes = new Map<string, Process>();
  private events: Event[] = [];
  private now = 0;
  private order = 0;
  private boots = 0;
  private nextProposal = 0;
  private outage = { from: Infinity, until: 0 };
  private readonly acknowledged = new Map<string, AppliedCommand>();
  private readonly rejected = new Set<string>();
  /** For each read, the highest index that had been acknowledged when the read was requested. */
  private readonly readsRequested = new Map<number, number>();
  private acknowledgedIndex = 0;
  private readonly texts = new Map<number, string>();
  private readonly history = new Map<number, string>();
  private readonly leaders = new Map<number, string>();
  private readonly violations = new Set<string>();
  private restores = 0;
  private isSlow = false;
  private shopsUntil = Infinity;
  /** The time from which no more faults are injected, so that all members can catch up. */
  private faultsEndAt = 0;

  constructor(private readonly run: SimulatedRun) {
    this.random = seededRandom(run.seed);
    this.log = new SimulatedLog(run.flaws);
  }

  play(): RunReport {
    const { slowness } = this.run;
    if (slowness === undefined) this.faultsEndAt = 15_000;
    for (const name of names) this.start(name);
    this.after(200, () => this.shop());
    if (slowness === undefined) this.playFaults(6000);
    else this.playSlowness(slowness);
    if (this.violations.size === 0) this.checkEnd();
    return {
      violations: [...this.violations],
      acknowledged: this.acknowledged.size,
      refused: this.rejected.size,
      terms: this.leaders.size,
      restores: this.restores,
    };
  }

  private playSlowness({ waitMs, next }: Slowness): void {
    this.runFor(slowFrom);
    this.isSlow = true;
    this.runFor(adaptsInMs);
    const terms = this.leaders.size;
    while (this.now < slowFrom + slowForMs && this.violations.size === 0) {
      const before = this.acknowledged.size;
      this.runFor(2 * waitMs + 1000);
      if (this.acknowledged.size === before) this.violate('no command is acknowledged while the server is slow');
      if (this.leaders.size > terms) this.violate('leadership changes although the lease has had time to adapt');
    }
    if (next === 'faults') {
      this.faultsEndAt = this.now + 60_000;
      this.toggleSlowness();
      return this.playFaults(30_000);
    }
    this.isSlow = false;
    this.shopsUntil = this.now;
    this.runFor(60_000);
    for (const { name, member } of this.processes.values())
      if (member.leaderLeaseMs > 2 * leaseMs)
        this.violate(`${name} still waits ${member.leaderLeaseMs} ms for a lease`);
  }

  private toggleSlowness(): void {
    this.isSlow = !this.isSlow && this.now < this.faultsEndAt;
    if (this.now < this.faultsEndAt) this.after(5000 * this.random(), () => this.toggleSlowness());
  }

  private playFaults(recoveryMs: number): void {
    this.shopsUntil = this.faultsEndAt + 2000;
    this.after(1500, () => this.injectFault());
    this.after(2000, () => this.loseStandby());
    this.after(2500, () => this.closeSessions());
    this.runFor(this.faultsEndAt + recoveryMs - this.now);
  }

  private runFor(ms: number): void {
    const end = this.now + ms;
    while (this.now < end && this.violations.size === 0) {
      const next = this.next();
      if (next === undefined) break;
      this.now = next.at;
      if (this.now >= this.faultsEndAt) this.outage = { from: Infinity, until: 0 };
      next.run();
      this.checkLeases();
    }
  }

  private start(name: string): void {
    const bootId = `${name}${++this.boots}`;
    let ids = 0;
    const self = { id: name, url: `http://${name}`, priority: names.indexOf(name as 'a'), bootId };
    const holdsPresence = this.random() < 0.4;
    const process: Process = {
      name,
      bootId,
      // Clocks normally drift by at most 1%. With the injected bug `impatient`, the clock of every second process runs
      // 2.5 times as fast, so that process considers leases expired too early.
      rate: this.run.flaws?.impatient === true && this.boots % 2 === 0 ? 2.5 : 0.99 + 0.02 * this.random(),
      member: new SharedLogMember({
        self,
        // Members may have different lease durations, as they do while a rolling deployment changes the setting.
        leaseMs: holdsPresence || this.random() < 0.2 ? 2 * leaseMs : leaseMs,
        leaseMsMax: this.run.slowness && leaseLimitOf({}),
        batchBytesMax: 200,
        queueBytesMax: 10_000,
        random: this.random,
        newSlotId: () => `${bootId}-${++ids}`,
      }),
      applied: [],
      presence: undefined,
      runsUntil: 0,
      pausedUntil: 0,
      dead: false,
      wakeAt: Infinity,
      proposals: new Map(),
    };
    this.processes.set(name, process);
    this.input(process, { kind: 'reluctant', isReluctant: this.random() < 0.3 });
    this.input(process, { kind: 'opened', snapshot: undefined });
    if (holdsPresence) this.openPresence(process);
  }

  private openPresence(process: Process): void {
    if (process.dead) return;
    process.presence = this.log.openPresence();
    this.input(process, { kind: 'presenceChanged', presence: process.presence });
  }

  // --- Fault injection and client requests ---

  private injectFault(): void {
    if (this.now > this.faultsEndAt - 1000) return;
    const name = names[Math.floor(this.random() * names.length)] as string;
    const process = this.processes.get(name) as Process;
    const kind = process.dead ? 1 : this.random();
    if (kind < 0.35) {
      if (this.now > process.runsUntil) process.pausedUntil = this.now + 200 + 3000 * this.random();
    } else if (kind < 0.6) {
      process.dead = true;
      this.log.endPresence(process.presence);
      this.noticeEnd(name);
      this.after(300 + 1500 * this.random(), () => this.start(name));
    } else if (kind < 0.8) this.outage = { from: this.now, until: this.now + 3000 * this.random() };
    else if (kind < 0.9) this.input(process, { kind: 'transferLeadership', target: undefined });
    else this.input(process, { kind: 'stepDown', reason: 'drawn' });
    this.after(100 + 1200 * this.random(), () => this.injectFault());
  }

  /**
   * Either restarts the log server, which members notice within 2500 ms, or closes the sessions of the members that are
   * not paused, which they notice within 250 ms.
   */
  private closeSessions(): void {
    if (this.now > this.faultsEndAt - 3000) return;
    const isRestart = this.random() < 0.5;
    if (isRestart) this.log.restart();
    for (const process of this.processes.values()) {
      if (process.presence === undefined || (!isRestart && process.pausedUntil > this.now)) continue;
      const noticeMs = (isRestart ? 2500 : 250) * this.random();
      this.log.endPresence(process.presence);
      process.presence = undefined;
      if (!isRestart) process.runsUntil = this.now + noticeMs;
      if (!isRestart && this.run.flaws?.outlivesPresence === true) continue;
      this.after(noticeMs, () => {
        this.input(process, { kind: 'presenceChanged', presence: undefined });
        this.after(500 * this.random(), () => this.openPresence(process));
      });
    }
    this.after(4000 * this.random(), () => this.closeSessions());
  }

  private loseStandby(): void {
    this.log.loseStandby();
    this.after(800 * this.random(), () => {
      this.log.regainStandby(this.random() < 0.5);
      if (this.now < this.faultsEndAt - 4000) this.after(3000 * this.random(), () => this.loseStandby());
    });
  }

  /** Notifies some members of a crash, as a closed connection would. Paused members must wait for lease expiry. */
  private noticeEnd(name: string): void {
    for (const other of this.processes.values()) {
      if (other.name === name || other.pausedUntil > this.now || this.random() < 0.5) continue;
      this.after(20 * this.random(), () => {
        if (other.pausedUntil <= this.now) this.input(other, { kind: 'peerGone', peer: name as ReplicaId });
      });
    }
  }

  private shop(): void {
    if (this.now > this.shopsUntil) return;
    for (const process of this.processes.values()) {
      if (process.dead || process.pausedUntil > this.now || process.member.status().role !== 'leader') continue;
      const proposals = Array.from({ length: 1 + Math.floor(this.random() * 4) }, () => {
        const id = ++this.nextProposal;
        const text = `command ${id}`;
        this.texts.set(id, text);
        process.proposals.set(id, undefined);
        return { id, data: Buffer.from(text) };
      });
      this.input(process, { kind: 'propose', proposals });
      const read = ++this.nextProposal;
      this.readsRequested.set(read, this.acknowledgedIndex);
      this.input(process, { kind: 'readIndex', id: read });
    }
    this.after(5 + (this.run.slowness === undefined ? 60 : 900) * this.random(), () => this.shop());
  }

  // --- Members and the server ---

  private localNow({ rate }: Process): number {
    return this.now * rate;
  }

  private input(process: Process, input: GroupInput | LogInput): void {
    if (process.dead) return;
    if (process.pausedUntil > this.now) {
      this.after(process.pausedUntil - this.now, () => this.input(process, input));
      return;
    }
    this.perform(process, process.member.step(input, this.localNow(process)));
    this.arm(process);
  }

  private arm(process: Process): void {
    const at = process.member.nextDeadline() / process.rate;
    if (at === Infinity || (at >= process.wakeAt && process.wakeAt > this.now)) return;
    process.wakeAt = at;
    this.after(Math.max(0.01, at - this.now), () => {
      if (process.wakeAt !== at) return;
      process.wakeAt = Infinity;
      this.input(process, { kind: 'tick' });
    });
  }

  private perform(process: Process, effects: MemberEffects): void {
    for (const { id, index, term } of effects.accepted) process.proposals.set(id, { index, term });
    for (const { id } of effects.rejected) {
      if (process.proposals.delete(id)) this.rejected.add(this.texts.get(id) as string);
    }
    if (effects.restore !== undefined) {
      this.restores++;
      process.applied = JSON.parse(Buffer.from(effects.restore.data).toString()) as AppliedCommand[];
    }
    for (const entry of effects.committed) this.apply(process, entry);
    for (const { id, index } of effects.reads) {
      const known = this.readsRequested.get(id) ?? 0;
      if (index !== undefined && index < known)
        this.violate(`${process.name} reads at index ${index}, and ${known} was acknowledged before`);
    }
    if (effects.status?.role === 'leader') this.led(process, effects.status.term);
    if (effects.broken !== undefined) this.violate(effects.broken);
    for (const call of effects.calls) this.call(process, call);
    if (process.applied.length % 40 === 39 && effects.committed.length > 0) this.takeSnapshot(process);
  }

  private takeSnapshot(process: Process): void {
    const data = Buffer.from(JSON.stringify(process.applied));
    const index = process.member.status().commitIndex;
    this.after(0, () => this.input(process, { kind: 'snapshotTaken', index, data }));
  }

  /** Returns how long a slow server delays a call before it takes effect, and how long it delays the response. */
  private delaysOf({ kind }: LogCall): readonly [number, number] {
    const { slowness } = this.run;
    if (slowness === undefined || !this.isSlow) return [0, 0];
    if (slowness.of === 'commits' ? kind !== 'append' : slowness.of === 'bursts' && this.random() < 0.5) return [0, 0];
    const waitMs = (slowness.waitMs * (1 + this.random())) / 2;
    return this.random() < 0.5 ? [waitMs, 0] : [0, waitMs];
  }

  private call(process: Process, call: LogCall): void {
    const [extraMs, lateMs] = this.delaysOf(call);
    const isDown = this.now >= this.outage.from && this.now < this.outage.until;
    const roll = this.now < this.faultsEndAt ? this.random() : 0.5;
    const arrivesMs = extraMs + 1 + 10 * this.random() + (roll < 0.03 ? 800 * this.random() : 0);
    const isLost = isDown || roll > 0.97;
    const isResponseLost = roll > 0.9;
    const sent = this.isRepeat(call) ? this.withNewId(call) : call;
    const failure: LogInput =
      call.kind === 'append' ? { kind: 'appendCompleted', id: call.id, outcome: 'unknown' } : { kind: 'readFailed' };
    let isSettled = false;
    const settle = (response: LogInput): void => {
      if (isSettled) return;
      isSettled = true;
      this.input(process, response);
    };
    this.after(callLimitMs + extraMs + lateMs, () => settle(failure));
    if (isLost) return;
    this.after(arrivesMs, () => {
      const response = this.log.respond(sent);
      const own =
        response.kind === 'appendCompleted' && call.kind === 'append' ? { ...response, id: call.id } : response;
      if (!isResponseLost) this.after(lateMs + 1 + 10 * this.random(), () => settle(own));
    });
  }

  private readonly sentIds = new Set<string>();

  private isRepeat(call: LogCall): boolean {
    if (call.kind !== 'append') return false;
    const isRepeat = this.sentIds.has(call.id);
    this.sentIds.add(call.id);
    return isRepeat && this.run.flaws?.newIds === true;
  }

  private withNewId(call: LogCall): LogCall {
    return call.kind === 'append' ? { ...call, id: `${call.id}-${++this.order}` } : call;
  }

  // --- Checks ---

  private apply(process: Process, entry: Entry): void {
    const text = entry.kind === 'command' ? Buffer.from(entry.data).toString() : `(${entry.kind})`;
    const description = `${entry.term as Term} ${text}`;
    const before = this.history.get(entry.index);
    if (before !== undefined && before !== description)
      this.violate(`index ${entry.index} is "${before}" and, at ${process.name}, "${description}"`);
    this.history.set(entry.index, description);
    if (entry.kind !== 'command') return;
    if (process.applied.some((each) => each.text === text)) this.violate(`"${text}" was applied twice`);
    const command = { index: entry.index, term: entry.term, text };
    process.applied = [...process.applied, command];
    for (const [id, place] of process.proposals) {
      if (place?.index !== entry.index) continue;
      process.proposals.delete(id);
      // A different term means that another leader's entry replaced the proposal, so it must not be acknowledged.
      if (place.term !== entry.term) continue;
      this.acknowledged.set(this.texts.get(id) as string, command);
      this.acknowledgedIndex = Math.max(this.acknowledgedIndex, entry.index);
    }
  }

  private led(process: Process, term: number): void {
    const other = this.leaders.get(term);
    if (other !== undefined && other !== process.bootId)
      this.violate(`term ${term} is led by ${other} and ${process.bootId}`);
    this.leaders.set(term, process.bootId);
  }

  private checkLeases(): void {
    const sure = [...this.processes.values()].filter((process) => {
      const { role, leaseUntil } = process.member.status();
      return !process.dead && role === 'leader' && this.localNow(process) < leaseUntil;
    });
    if (sure.length > 1) this.violate(`${sure.map(({ name }) => name).join(' and ')} both know that they lead`);
  }

  private checkEnd(): void {
    const alive = [...this.processes.values()].filter(({ dead }) => !dead);
    for (const { name, applied } of alive) {
      const texts = new Set(applied.map(({ text }) => text));
      for (const text of this.acknowledged.keys())
        if (!texts.has(text)) this.violate(`"${text}" was acknowledged, and ${name} does not have it`);
      for (const text of texts) if (this.rejected.has(text)) this.violate(`"${text}" was rejected, but ${name} has it`);
    }
    if (!alive.some(({ member }) => member.status().role === 'leader')) this.violate('there is no leader at the end');
  }

  private violate(what: string): void {
    this.violations.add(`at ${Math.round(this.now)} ms: ${what}`);
  }

  // --- Time ---

  private after(ms: number, run: () => void): void {
    this.events.push({ at: this.now + ms, order: ++this.order, run });
  }

  private next(): Event | undefined {
    let next: Event | undefined;
    for (const event of this.events) {
      if (next === undefined || event.at < next.at || (event.at === next.at && event.order < next.order)) next = event;
    }
    this.events = this.events.filter((event) => event !== next);
    return next;
  }
}
