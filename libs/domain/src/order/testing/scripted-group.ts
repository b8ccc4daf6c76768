import {
  type CommittedEntry,
  Election,
  type ElectionState,
  type Fence,
  IndeterminateError,
  NotLeaderError,
  type Outcome,
  type ProposeOptions,
  type ReadConsistency,
  ReplicatedLog,
} from '@quorumkit/leader';
import { Logger } from '@nestjs/common';
import { EMPTY } from 'rxjs';
import { LogVersion } from '../../upgrade/log-version.js';
import { catalogCallOptionsDefault } from '../batching/catalog-call-options.js';
import { fingerprintOf } from '../ledger/hashed-facts.js';
import type { OrderCommand, OrderCommandResult } from '../ledger/order-command.js';
import { OrderStateMachine } from '../ledger/order-state-machine.js';
import { createOrderService, type OrderReplicaParts } from '../order-service.js';
import { type AdmissionOptions, admissionOptionsDefault } from '../admission/admission-options.js';
import {
  CatalogClient,
  keyedOrderOf,
  logVersionMax,
  type OrderRequest,
  type PlaceOrderResult,
} from '@toystore/contracts';
import type { FakeCatalog } from './fake-catalog.js';

// These tests inject faults all the time, so logging them would only add noise.
Logger.overrideLogger(false);

/**
 * The points at which a test can inject a fault into a proposal: before a majority has the entry, or after that but
 * before the leader learns of it.
 */
export type LogPoint = `${OrderCommand['kind']}.${'proposed' | 'committed'}`;

/**
 * An order group with scripted consensus: there is one committed log, and the test chooses the leader. It implements
 * the contracts of `Election` and `ReplicatedLog`, and calls the `at` hook at every point at which a real group can
 * fail.
 */
export class ScriptedGroup {
  readonly entries: CommittedEntry<OrderCommand>[] = [];
  /** The replicas that have not crashed. */
  readonly replicas: ScriptedReplica[] = [];
  private readonly everyReplica: ScriptedReplica[] = [];
  leader: ScriptedReplica | undefined;
  term = 0;
  /** The highest command version that any proposal has required with its `needs` option. */
  commandsNeeded = 0;
  /** The timestamp that new log entries get, in ms. */
  time = 1_000;
  /** A fault injection hook, called before and after each proposal is committed, with the proposing replica. */
  at: (point: LogPoint, replica: ScriptedReplica) => void | Promise<void> = () => undefined;
  /** Called when the leader has resigned, which is when a real group holds an election. */
  onResigned: () => void | Promise<void> = () => undefined;

  constructor(
    readonly catalog: FakeCatalog,
    readonly admission: AdmissionOptions = admissionOptionsDefault,
  ) {}

  addReplica(id: string): ScriptedReplica {
    const replica = new ScriptedReplica(id, this);
    this.replicas.push(replica);
    this.everyReplica.push(replica);
    return replica;
  }

  /** Commits an `intent` entry: an order whose stock is not debited yet, as in a log of release 0.1.0. */
  leaveIntent(order: OrderRequest): void {
    const command = { kind: 'intent', ...keyedOrderOf({ ...order, fingerprint: fingerprintOf(order) }) } as const;
    this.entries.push({ index: this.entries.length + 1, term: this.term, time: this.time, command });
  }

  /**
   * Returns the newest command version that each member other than `self` can apply, or undefined if it has crashed.
   */
  commandsOfOthersThan(
    self: ScriptedReplica,
  ): readonly { readonly id: string; readonly commands: number | undefined }[] {
    const others = this.everyReplica.filter(({ id }) => id !== self.id);
    return others.map(({ id, isAlive, knownVersion }) => ({ id, commands: isAlive ? knownVersion : undefined }));
  }

  /**
   * Makes a replica the leader of a new term. The previous leader, unless it has crashed, is notified that it is
   * deposed.
   */
  async elect(replica: ScriptedReplica): Promise<void> {
    const deposed = this.leader;
    this.term += 1;
    this.leader = replica;
    replica.catchUp();
    await deposed?.followElection();
    await replica.followElection();
  }

  /** Simulates a crash of the replica. Any work that it still has in flight has no further effect. */
  crash(replica: ScriptedReplica): void {
    if (!replica.isAlive) return;
    replica.isAlive = false;
    replica.service.leadership.abort();
    this.replicas.splice(this.replicas.indexOf(replica), 1);
    if (this.leader === replica) this.leader = undefined;
  }

  /** Crashes all replicas and releases their waiting requests, so that nothing keeps running after a test. */
  end(): void {
    for (const replica of this.everyReplica) {
      this.crash(replica);
      replica.service.waiters.shortenDeadlines(0);
    }
  }

  /** Makes every running replica apply all committed entries. */
  catchUp(): void {
    for (const replica of this.replicas) replica.catchUp();
  }

  async propose(
    replica: ScriptedReplica,
    command: OrderCommand,
    { needs = 0 }: ProposeOptions = {},
  ): Promise<Outcome<OrderCommandResult>> {
    const term = this.term;
    if (this.leader !== replica) throw new NotLeaderError(replica.id, undefined, this.term);
    await this.at(`${command.kind}.proposed`, replica);
    if (!replica.isAlive) return never();
    // A leader that is deposed before a majority has the entry cannot know whether it will be committed. In this fake,
    // the entry is lost.
    if (this.leader !== replica) throw new IndeterminateError(this.entries.length + 1, term, 'leadershipLost');
    const index = this.entries.length + 1;
    this.entries.push({ index, term, time: this.time, command });
    this.commandsNeeded = Math.max(this.commandsNeeded, needs);
    await this.at(`${command.kind}.committed`, replica);
    if (!replica.isAlive) return never();
    replica.catchUp();
    return { index, term, result: replica.resultAt(index), replayed: false };
  }
}

/** One replica, which runs the real order service on `ScriptedGroup`, a fake of Raft that the test controls. */
export class ScriptedReplica {
  readonly machine = new OrderStateMachine();
  readonly service: OrderReplicaParts;
  readonly logVersion: LogVersion;
  isAlive = true;
  /** The newest command version that this replica claims to support. */
  knownVersion = logVersionMax;
  private readonly results = new Map<number, OrderCommandResult>();
  private applied = 0;
  /** The term in which this replica is serving as leader. */
  private held: number | undefined;
  private hooks = Promise.resolve();

  constructor(
    readonly id: string,
    readonly group: ScriptedGroup,
  ) {
    const log = new ScriptedLog(this);
    this.logVersion = new LogVersion({
      log,
      commandsOfOthers: async () => group.commandsOfOthersThan(this),
      get commandsNeeded() {
        return group.commandsNeeded;
      },
    });
    this.service = createOrderService({
      machine: this.machine,
      log,
      election: new ScriptedElection(this),
      catalog: new CatalogClient(group.catalog.transport),
      catalogCalls: {
        ...catalogCallOptionsDefault,
        timeoutMs: 60_000,
        probeTimeoutMs: 60_000,
        retry: { firstMs: 1, maxMs: 2 },
      },
      admission: group.admission,
      logVersion: this.logVersion,
    });
  }

  get isLeader(): boolean {
    return this.isAlive && this.group.leader === this;
  }

  get appliedIndex(): number {
    return this.applied;
  }

  /** Sends an order to this replica once, with a deadline that no test reaches. */
  place(order: OrderRequest): Promise<PlaceOrderResult> {
    return this.service.placeOrder.place({ ...order, deadline: performance.now() + 600_000 });
  }

  /**
   * Calls the leadership hooks so that they match the current leader. As their contract requires, the hooks run for one
   * term after another and never concurrently, however leadership changes in the meantime.
   */
  followElection(): Promise<void> {
    return this.afterHooks(async () => {
      if (this.held !== undefined && this.held !== this.termLed) await this.leave();
      const term = this.termLed;
      if (term === undefined || this.held === term) return;
      this.held = term;
      this.service.leadership.beginTerm({ group: 'orders', term });
    });
  }

  /** Steps down voluntarily: runs the deposed hook while this replica is still the leader. */
  stepDown(): Promise<void> {
    return this.afterHooks(() => this.leave());
  }

  private get termLed(): number | undefined {
    return this.isLeader ? this.group.term : undefined;
  }

  private afterHooks(work: () => Promise<void>): Promise<void> {
    this.hooks = this.hooks.then(() => (this.isAlive ? work() : undefined));
    return this.hooks;
  }

  private async leave(): Promise<void> {
    await this.service.leadership.endTerm();
    this.held = undefined;
  }

  catchUp(): void {
    for (let entry = this.group.entries[this.applied]; entry !== undefined; entry = this.group.entries[this.applied]) {
      this.applied = entry.index;
      this.results.set(entry.index, this.machine.apply(entry));
    }
  }

  /** Installs a snapshot of another replica's state instead of applying entries. */
  installSnapshotOf(other: ScriptedReplica): void {
    this.applied = other.applied;
    this.machine.restore(JSON.parse(JSON.stringify(other.machine.snapshot())));
  }

  resultAt(index: number): OrderCommandResult {
    const result = this.results.get(index);
    if (result === undefined) throw new Error(`${this.id} has not applied entry ${index}.`);
    return result;
  }
}

class ScriptedLog extends ReplicatedLog<OrderCommand, OrderCommandResult> {
  readonly committed$ = () => EMPTY;

  constructor(private readonly replica: ScriptedReplica) {
    super();
  }

  propose(command: OrderCommand, options?: ProposeOptions): Promise<Outcome<OrderCommandResult>> {
    return this.replica.group.propose(this.replica, command, options);
  }

  async read<T>(fn: () => T, { consistency }: { consistency: ReadConsistency }): Promise<T> {
    if (consistency === 'linearizable') {
      if (!this.replica.isLeader) throw new NotLeaderError(this.replica.id, undefined, this.replica.group.term);
      this.replica.catchUp();
    }
    return fn();
  }

  async waitFor(): Promise<void> {
    this.replica.catchUp();
  }

  get appliedIndex(): number {
    return this.replica.appliedIndex;
  }

  get commitIndex(): number {
    return this.replica.group.entries.length;
  }
}

class ScriptedElection extends Election {
  readonly state$ = EMPTY;
  readonly role$ = EMPTY;
  readonly leader$ = EMPTY;

  constructor(private readonly replica: ScriptedReplica) {
    super();
  }

  state(): ElectionState {
    const { id, isLeader, group, appliedIndex } = this.replica;
    const role = isLeader ? 'leader' : 'follower';
    const { term, leader, entries } = group;
    return {
      group: 'orders',
      id,
      role,
      term,
      leader: leader?.id,
      leaderUrl: undefined,
      serving: isLeader,
      lastLogIndex: entries.length,
      lastLogTerm: term,
      commitIndex: entries.length,
      appliedIndex,
      transferringTo: undefined,
    };
  }

  isLeader(): boolean {
    return this.replica.isLeader;
  }

  async verifyLeader(): Promise<Fence> {
    if (!this.replica.isLeader) throw new NotLeaderError(this.replica.id, undefined, this.replica.group.term);
    return { group: 'orders', term: this.replica.group.term };
  }

  nominate(): void {
    void this.replica.group.elect(this.replica);
  }

  async transferLeadership(to?: string): Promise<void> {
    const successor = this.replica.group.replicas.find(({ id }) => id === to);
    if (successor !== undefined) await this.replica.group.elect(successor);
  }

  async resign(): Promise<void> {
    if (!this.replica.isLeader) return;
    await this.replica.stepDown();
    if (!this.replica.isLeader) return;
    this.replica.group.leader = undefined;
    await this.replica.group.onResigned();
  }
}

/** Returns a promise that never settles, like a call in a process that has crashed. */
function never<T>(): Promise<T> {
  return new Promise<T>(() => undefined);
}
