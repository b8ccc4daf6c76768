import type { CommittedEntry, Election, Fence, Outcome, ProposeOptions, ReadConsistency } from '@quorumkit/leader';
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
  type OrderReplicaParts,
  OrderLedger,
  type OrderLog,
  OrderStateMachine,
} from '@toystore/domain/order';
import type { Observable } from 'rxjs';
import { CatalogCalls } from './catalog-calls.js';
import type { PersistBatch } from './disk.js';
import { type Hosted, memberOptions } from './group-host.js';
import { GroupMember } from './group-member.js';
import { LeadershipWatch } from './leadership-watch.js';
import { logVersionOf } from './member-versions.js';
import { spareName } from './process-names.js';
import { TwoRounds } from './two-rounds.js';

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

/** Wraps the replicated log, so that a fault can be injected just before or just after each proposal. */
class InstrumentedLog extends ReplicatedLog<OrderCommand, OrderCommandResult> {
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

/** The in-memory state of an order replica from one start until it stops. It uses the real service's classes. */
interface Run {
  readonly hosted: Hosted;
  readonly machine: OrderStateMachine;
  readonly service: OrderReplicaParts;
  readonly beginTwoRounds: (term: number) => TwoRounds;
  /**
   * Places orders instead of `service` while this replica leads on an earlier release and the log has no `sales` entry.
   * It commits two log entries per order.
   */
  twoRounds?: TwoRounds | undefined;
}

export class OrderReplica extends GroupMember<Run> {
  private readonly leadership = new LeadershipWatch(this.store, this);

  get machine(): OrderStateMachine | undefined {
    return this.run?.machine;
  }

  get state(): ReturnType<Election['state']> | undefined {
    return this.run?.hosted.election.state();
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
    this.host(
      {
        group: 'orders',
        members: store.firstMembers,
        joining: name === spareName ? { id: name, priority: store.options.group.sparePriority ?? 0 } : undefined,
        written: (batch) => this.written(batch),
        transport: store.peers.transport(process),
        tuning: store.options.group.tuning,
        stateMachine: machine,
        elected: (fence) => this.elected(fence),
        deposed: () => this.deposed(),
      },
      (hosted) => {
        const log = new InstrumentedLog(hosted.log as OrderLog, (point, { kind }) => {
          if (kind !== 'version') store.points.reach(`${pointNames[kind]} ${point}`, name);
        });
        const ports = {
          machine,
          log,
          election: hosted.election,
          catalog: new CatalogCalls(store, process),
          catalogCalls: {
            batchMax: 64,
            timeoutMs: this.store.timing.debitTimeoutMs,
            probeTimeoutMs: 300,
            retry: { firstMs: 20, maxMs: 200 },
          },
          logVersion: logVersionOf(store, process, hosted),
        };
        const service = createOrderService(ports);
        this.run = { hosted, machine, service, beginTwoRounds: (term) => new TwoRounds(term, ports, service) };
        this.leadership.watch(hosted.election);
      },
    );
    machine.changes$.subscribe((change) => {
      if (process.incarnation !== incarnation) return;
      if (change.kind === 'restored' && this.state?.role !== 'stopped') store.count('snapshot installed');
      if (change.kind === 'settled') store.truth.orderSettled(name, change.digestId, change.settlement);
      if (isLeader() && change.kind === 'settled')
        store.points.reach(change.digestId > 0 ? 'outcome committed' : 'record committed', name);
    });
  }

  /** Whether this leader has orders that are not yet in the log, or does not yet know what its predecessor sold. */
  get hasUnrecordedOrders(): boolean {
    return this.run === undefined || this.run.service.leadership.unrecordedCount > 0;
  }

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

  async findOrderHere(number: number, deadlineMs: number): Promise<OrderResult> {
    const { run } = this;
    if (run === undefined) return { kind: 'not_leader', detail: 'starting', leader: undefined, term: 0 };
    const order = run.twoRounds && run.machine.ledger.findOrder(number);
    if (order !== undefined) return { kind: 'order', order };
    return run.service.findOrder.byNumber(number as OrderNumber, { deadline: this.process.monotonicNow + deadlineMs });
  }

  /** Transfers leadership as in a graceful shutdown, but leaves the replica running. */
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

  protected override fail(error: Error): void {
    if (error.name === 'LaterCommandError' && this.store.isEarlier(this.process)) this.store.upgrade(this.name);
    else super.fail(error);
  }

  private elected(fence: Fence): void {
    const { run, store, name } = this;
    if (run === undefined) return;
    if (run.machine.ledger.legacy.openCount > 0) store.points.reach('term begins with open intents', name);
    this.leadership.elected(fence);
    if (store.isEarlier(this.process) && run.machine.ledger.salesThrough === undefined)
      run.twoRounds = run.beginTwoRounds(fence.term);
    else run.service.leadership.beginTerm(fence);
  }

  private async deposed(): Promise<void> {
    const { run } = this;
    if (run === undefined) return;
    run.twoRounds?.end();
    run.twoRounds = undefined;
    await run.service.leadership.endTerm();
  }

  /** Signals the fault injection points that a disk write reaches: a snapshot, or order entries on a follower. */
  private written(batch: PersistBatch): void {
    const { store, name } = this;
    if (batch.snapshot !== undefined) store.points.reach('snapshot taken', name);
    if (this.state?.role === 'leader') return;
    for (const { data } of batch.entries) {
      const text = Buffer.from(data).toString('latin1');
      if (text.includes('"kind":"intent"')) store.points.reach('intent on one follower', name);
      if (text.includes('"kind":"outcomes"')) store.points.reach('outcome on one follower', name);
      if (text.includes('"kind":"sales"')) store.points.reach('record on one follower', name);
    }
  }
}
