import type {
  CommittedEntry,
  Election,
  Fence,
  Outcome,
  ProposeOptions,
  ReadConsistency,
  ReplicaStatus,
} from '@quorumkit/leader';
import { NotLeaderError, ReplicatedLog } from '@quorumkit/leader';
import {
  type OrderNumber,
  type OrderResult,
  type OrderToPlace,
  type PlaceOrderResult,
  versionNeededBy,
} from '@toystore/contracts';
import {
  createOrderService,
  type OrderCommand,
  type OrderCommandResult,
  type OrderService,
  OrderLedger,
  type OrderLog,
  OrderStateMachine,
} from '@toystore/domain/order';
import type { Observable } from 'rxjs';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { CatalogCalls } from './catalog-calls.js';
import { Disk, type DiskListener } from './disk.js';
import { type Hosted, hostGroup, memberOptions } from './group-host.js';
import { LeadershipWatch } from './leadership-watch.js';
import { logVersionOf } from './member-versions.js';
import type { Service } from './service.js';
import { spareName } from './process-names.js';
import type { Store } from './store.js';
import { timing } from './timing.js';
import { TwoRounds } from './two-rounds.js';

/** The order state machine, with an observer for applied entries. */
class WatchedLedger extends OrderStateMachine {
  override readonly ledger: OrderLedger;
  onApplied: (entry: CommittedEntry<OrderCommand>, result: OrderCommandResult) => void = () => undefined;

  constructor(
    retentionMs: number,
    override readonly commands: number,
  ) {
    super();
    this.ledger = new OrderLedger(retentionMs);
  }

  override apply(entry: CommittedEntry<OrderCommand>): OrderCommandResult {
    const result = super.apply(entry);
    this.onApplied(entry, result);
    return result;
  }
}

/** The replicated log, instrumented with the protocol points at which faults can be injected. */
class PointedLog extends ReplicatedLog<OrderCommand, OrderCommandResult> {
  constructor(
    private readonly real: ReplicatedLog<OrderCommand, OrderCommandResult>,
    private readonly reach: (point: 'not proposed' | 'proposed', command: OrderCommand) => void,
  ) {
    super();
  }

  propose(command: OrderCommand, options?: ProposeOptions): Promise<Outcome<OrderCommandResult>> {
    this.reach('not proposed', command);
    const outcome = this.real.propose(command, options);
    this.reach('proposed', command);
    return outcome;
  }

  read<T>(fn: () => T, options: { readonly consistency: ReadConsistency; readonly deadline?: number }): Promise<T> {
    return this.real.read(fn, options);
  }

  waitFor(index: number, options?: { readonly deadline?: number }): Promise<void> {
    return this.real.waitFor(index, options);
  }

  committed$(options?: { readonly from?: number }): Observable<CommittedEntry<OrderCommand>> {
    return this.real.committed$(options);
  }

  get appliedIndex(): number {
    return this.real.appliedIndex;
  }

  get commitIndex(): number {
    return this.real.commitIndex;
  }
}

const pointNames = { intent: 'intent', outcomes: 'outcome', sales: 'record' } as const;

/** The in-memory state of one incarnation of a replica: the real protocol classes around a hosted group. */
interface Run {
  readonly hosted: Hosted;
  readonly machine: OrderStateMachine;
  readonly service: OrderService;
  readonly beginTwoRounds: (term: number) => TwoRounds;
  /** Places orders instead of `service` while this replica leads on the previous release and the log has no sales. */
  twoRounds?: TwoRounds | undefined;
}

/** One order replica as a virtual process. Its disk survives kills, the rest does not. */
export class OrderReplica implements Service {
  readonly process: VirtualProcess;
  readonly disk: Disk;
  private readonly leadership: LeadershipWatch;
  private run: Run | undefined;

  constructor(
    private readonly store: Store,
    readonly name: string,
  ) {
    this.process = store.world.addProcess(name);
    this.disk = new Disk(this.process);
    this.leadership = new LeadershipWatch(store, this);
  }

  get machine(): OrderStateMachine | undefined {
    return this.run?.machine;
  }

  get state(): ReturnType<Election['state']> | undefined {
    return this.run?.hosted.election.state();
  }

  get commitIndex(): number {
    return this.raft === undefined ? 0 : (this.run?.hosted.log.commitIndex ?? 0);
  }

  /** The state of the Raft core. Undefined until the group is open. */
  get raft(): NonNullable<Hosted['group']['replica']>['status'] {
    return this.run?.hosted.group.replica?.status;
  }

  begin(): void {
    const { store, process, name } = this;
    const machine = new WatchedLedger(store.options.keys.retentionMs, store.versionOf(process));
    const incarnation = process.incarnation;
    const isLeader = (): boolean =>
      this.run?.service.leadership.isServing === true || this.run?.twoRounds !== undefined;
    machine.onApplied = (entry, result) => {
      if (process.incarnation !== incarnation) return;
      const { ledger } = machine;
      if (entry.command.kind === 'sales') store.expectKnown(process, entry.command.sales);
      if (store.truth.orderApplied(name, entry, { result, hash: ledger.hash }))
        store.keyWatch.applied(entry, result, (key) => ledger.lookup(key, '').kind !== 'unknown');
      if (result.kind !== 'opened' || !isLeader()) return;
      store.points.reach('intent committed', name);
      this.run?.twoRounds?.settle();
    };
    hostGroup(
      {
        kind: store.options.host,
        group: 'orders',
        nodeId: name,
        members: store.firstMembers,
        joining: name === spareName ? { id: name, priority: store.options.group.sparePriority ?? 0 } : undefined,
        clock: process.clock(),
        store: this.disk.store(this.diskListener()),
        transport: store.peers.transport(process),
        seed: process.random.integer(1, 2 ** 31),
        tuning: store.options.group.tuning,
        stateMachine: machine,
        elected: (fence) => this.elected(fence),
        deposed: () => this.deposed(),
        fatal: (error) => {
          if (process.incarnation !== incarnation) return;
          if (error.name === 'LaterCommandError' && store.isEarlier(process)) return store.upgrade(name);
          store.ends(this, `cannot go on: ${error.stack ?? error.message}`);
        },
      },
      (hosted) => {
        const log = new PointedLog(hosted.log as OrderLog, (point, { kind }) => {
          if (kind !== 'version') store.points.reach(`${pointNames[kind]} ${point}`, name);
        });
        const ports = {
          machine,
          log,
          election: hosted.election,
          catalog: new CatalogCalls(store, process),
          catalogCalls: {
            batchMax: 64,
            timeoutMs: timing.debitTimeoutMs,
            probeTimeoutMs: 300,
            retry: { firstMs: 20, maxMs: 200 },
          },
          logVersion: logVersionOf(store, process, hosted),
        };
        const service = createOrderService(ports);
        this.run = { hosted, machine, service, beginTwoRounds: (term) => new TwoRounds(term, ports, service) };
        this.leadership.watch(hosted.election);
      },
    ).catch((error: unknown) => {
      if (process.incarnation === incarnation) store.ends(this, `does not start: ${String(error)}`);
    });
    machine.changes$.subscribe((change) => {
      if (process.incarnation !== incarnation) return;
      if (change.kind === 'restored' && this.state?.role !== 'stopped') store.count('snapshot installed');
      if (change.kind === 'settled') store.truth.orderSettled(name, change.intent, change.settlement);
      if (isLeader() && change.kind === 'settled')
        store.points.reach(change.intent > 0 ? 'outcome committed' : 'record committed', name);
    });
  }

  lose(): void {
    this.disk.crash();
    this.run = undefined;
  }

  /** Whether this leader has orders that are not yet in the log, or does not yet know what its predecessor sold. */
  get hasUnrecordedOrders(): boolean {
    return this.run === undefined || this.run.service.leadership.unrecordedCount > 0;
  }

  /** `POST /orders`. */
  async placeOrderHere({ deadlineMs, ...order }: OrderToPlace): Promise<PlaceOrderResult> {
    const { run } = this;
    if (run === undefined) return { kind: 'no_leader', detail: 'starting' };
    if (versionNeededBy(order) > this.store.versionOf(this.process))
      return { kind: 'unavailable', detail: 'no such field' };
    if (run.service.leadership.isServing || run.twoRounds)
      this.store.points.reach('order arrived at leader', this.name);
    const deadline = this.process.monotonicNow + deadlineMs;
    const result = await (run.twoRounds ?? run.service.placeOrder).place({ ...order, deadline });
    if (result.kind === 'placed') this.store.points.reach('order answered', this.name);
    return result;
  }

  /** `GET /orders/:number`. */
  async findOrderHere(number: number, deadlineMs: number): Promise<OrderResult> {
    const { run } = this;
    if (run === undefined) return { kind: 'not_leader', detail: 'starting', leader: undefined, term: 0 };
    const order = run.twoRounds && run.machine.ledger.findOrder(number);
    if (order !== undefined) return { kind: 'order', order };
    return run.service.findOrder.byNumber(number as OrderNumber, { deadline: this.process.monotonicNow + deadlineMs });
  }

  status(): ReplicaStatus | undefined {
    return this.run?.hosted.group.status();
  }

  /** `POST /leader/nominations`. Returns the reason for a rejection, or undefined. */
  nominated(nomination: { readonly observedTerm: number; readonly nominee: string }): string | undefined {
    const { run } = this;
    return run?.hosted.group.replica?.status === undefined ? 'starting' : run.hosted.group.nominated(nomination);
  }

  /** Transfers leadership as a shutdown does, but keeps running. */
  transferLeadership(to?: string): void {
    const { run } = this;
    if (run !== undefined) this.leadership.handOver(run.hosted.election, to);
  }

  /** Changes the group's membership. Rejects with the package's errors. */
  async changeMembers(kind: 'addLearner' | 'promote' | 'demote' | 'remove', id: string): Promise<void> {
    const { membership } = this.run?.hosted.group ?? {};
    if (membership === undefined) throw new NotLeaderError(this.name, undefined, 0);
    if (kind === 'remove') this.store.mayHaveLeft.add(id);
    if (kind !== 'addLearner') return membership[kind](id);
    const { firstMembers, options } = this.store;
    const priority = firstMembers.find((member) => member.id === id)?.priority ?? options.group.sparePriority ?? 0;
    return membership.addLearner(memberOptions({ id, priority }));
  }

  private elected(fence: Fence): void {
    const { run, store, name } = this;
    if (run === undefined) return;
    if (run.machine.ledger.openCount > 0) store.points.reach('term begins with open intents', name);
    this.leadership.elected(fence);
    if (store.isEarlier(this.process) && run.machine.ledger.salesThrough === undefined)
      run.twoRounds = run.beginTwoRounds(fence.term);
    else run.service.leadership.take(fence);
  }

  private async deposed(): Promise<void> {
    const { run } = this;
    if (run === undefined) return;
    run.twoRounds?.end();
    run.twoRounds = undefined;
    await run.service.leadership.leave();
  }

  /** Observes what becomes durable on this replica while it is a follower. */
  private diskListener(): DiskListener {
    const { store, name } = this;
    return {
      condition: (condition) => {
        if (condition === 'full') store.count('disk was full');
        this.run?.hosted.group.replica?.storeConditionChanged(condition);
      },
      written: (batch) => {
        if (batch.snapshot !== undefined) store.points.reach('snapshot taken', name);
        if (this.state?.role === 'leader') return;
        for (const { data } of batch.entries) {
          const text = Buffer.from(data).toString('latin1');
          if (text.includes('"kind":"intent"')) store.points.reach('intent on one follower', name);
          if (text.includes('"kind":"outcomes"')) store.points.reach('outcome on one follower', name);
          if (text.includes('"kind":"sales"')) store.points.reach('record on one follower', name);
        }
      },
    };
  }
}
