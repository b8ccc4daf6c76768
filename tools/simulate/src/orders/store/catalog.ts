import { PublisherNotOpenError, PublisherOverloadedError } from '@quorumkit/cache';
import {
  type Endpoint,
  createPublisherInMemory,
  type HttpResponse,
  type HttpCall,
  type HttpCaller,
} from '@quorumkit/cache/internal/testing';
import { type CommittedEntry, LeaderError, type ProposeOptions, type ReplicatedLog } from '@quorumkit/leader';
import type {
  CatalogAuditResult,
  DebitBatch,
  DebitBatchResult,
  LogVersionResult,
  MaxPrices,
  SalesBatch,
  SalesBatchResult,
  StockResult as StockResponse,
  SessionResult,
  Unavailable,
} from '@toystore/contracts';
import {
  CatalogEpoch,
  CatalogLeadership,
  CatalogOpening,
  type CorrectionOutcome,
  CorrectToys,
  type Delivery,
  ImportToys,
  type InitialProduct,
  LoggedLeases,
  PriceGate,
  ReadStock,
  Restock,
  type StockCommand,
  type StockResult,
  StockStateMachine,
  StoredSettings,
  TakeDebits,
  TakeSales,
} from '@toystore/domain/catalog';
import type { LogVersion } from '@toystore/domain/upgrade';
import { sendCall } from '../network/calls.js';
import { swingingPrices } from '../schedule/generate-limits.js';
import { GroupMember } from './group-member.js';
import type { ProtocolPoint } from './protocol-points.js';
import { type Misdirected, misdirected } from './catalog-route.js';
import type { Hosted } from './group-host.js';
import { calmTuning } from './group-tuning.js';
import { logVersionOf } from './member-versions.js';

const restockLevel = 6;

class WatchedStock extends StockStateMachine {
  onApplied: (entry: CommittedEntry<StockCommand>, result: StockResult) => void = () => undefined;

  constructor(override readonly commands: number) {
    super();
  }

  override apply(entry: CommittedEntry<StockCommand>): StockResult {
    const result = super.apply(entry);
    this.onApplied(entry, result);
    return result;
  }
}

/** The providers that Nest would create in a real catalog process. The simulation adds no logic of its own. */
interface Run {
  readonly machine: StockStateMachine;
  readonly hosted: Hosted;
  readonly epoch: CatalogEpoch;
  readonly leadership: CatalogLeadership;
  readonly opening: CatalogOpening;
  readonly importToys: ImportToys;
  readonly correctToys: CorrectToys;
  readonly readStock: ReadStock;
  readonly restock: Restock;
  readonly takeDebits: TakeDebits;
  readonly takeSales: TakeSales;
  readonly logVersion: LogVersion;
  readonly subscribers: Endpoint;
}

/**
 * One catalog process: a member of the catalog group, by default the only one. It runs the real code for becoming the
 * leader, stock deductions, restocking and reads.
 *
 * Each incarnation has one of two lease settings, so that a restart may have to wait for a longer lease than its own.
 * Standbys have their own settings, as during a rolling configuration change.
 */
export class Catalog extends GroupMember<Run> {
  /** How many caches have acknowledged each invalidation, by its DELETE path, which names the product and version. */
  private readonly acknowledged = new Map<string, number>();

  get machine(): StockStateMachine | undefined {
    return this.run?.machine;
  }

  get isOpen(): boolean {
    return this.run?.epoch.isOpen === true;
  }

  /** The number of this catalog's current period as leader (its epoch), or 0 if it is not serving. */
  get epoch(): number {
    return this.run?.epoch.current ?? 0;
  }

  begin(): void {
    const { store, process, name } = this;
    const machine = new WatchedStock(store.versionOf(process));
    const incarnation = process.incarnation;
    machine.onApplied = (entry, result) => {
      if (process.incarnation !== incarnation) return;
      if (entry.command.kind === 'sales') store.expectKnown(process, entry.command.orders);
      for (const { key, intent } of store.truth.stockApplied(entry, result, machine.ledger.list()))
        store.keyWatch.taken(key, intent);
    };
    const { leaseMsChoices, heartbeatsPerLease, deliveryTimeoutMs } = this.store.timing;
    const leaseMs = store.options.standBys?.leaseMs[name] ?? process.random.pick(leaseMsChoices);
    const { publisher, endpoint } = createPublisherInMemory(
      { leaseMs, heartbeatMs: leaseMs / heartbeatsPerLease, deliveryTimeoutMs },
      { scheduler: process.scheduler(), callerOf: (id) => this.callerOf(id) },
    );
    this.host(
      {
        group: 'catalog',
        members: store.catalogMembers,
        transport: store.catalogPeers.transport(process),
        tuning:
          store.options.isOnlySlow === true
            ? store.options.group.tuning
            : { ...calmTuning, limits: { ...calmTuning.limits, snapshotEveryEntries: 10 } },
        stateMachine: machine,
        elected: (fence, signal) => this.run?.opening.open(fence, signal),
        deposed: () => this.run?.leadership.leave(),
      },
      (hosted) => {
        const log = hosted.log as ReplicatedLog<StockCommand, StockResult>;
        const debitLog = this.watched(log, { before: 'debit not logged', after: 'debit logged' });
        const salesLog = this.watched(log, {
          before: 'sale not logged',
          after: (command) => (command.kind === 'till' ? 'session logged' : 'sale logged'),
        });
        const restockLog = this.watched(log, { after: 'restock logged' });
        const prices = new PriceGate(log, hosted.election);
        const epoch = new CatalogEpoch();
        const leases = new LoggedLeases(machine, log);
        const settings = new StoredSettings(machine, log, { set: {}, recorded: {} });
        const logVersion = logVersionOf(store, process, hosted);
        this.run = {
          logVersion,
          hosted,
          machine,
          epoch,
          leadership: new CatalogLeadership(epoch, hosted.election, store.hasStandbys),
          opening: new CatalogOpening(
            machine,
            log,
            publisher,
            leases,
            epoch,
            { read: () => this.initialStock() },
            settings,
          ),
          importToys: new ImportToys(machine, prices, publisher),
          correctToys: new CorrectToys(machine, prices, publisher, logVersion),
          readStock: new ReadStock(machine, epoch),
          restock: new Restock(machine, restockLog, publisher, epoch),
          takeDebits: new TakeDebits(machine, debitLog, publisher),
          takeSales: new TakeSales(machine, salesLog, publisher, prices),
          subscribers: endpoint,
        };
      },
    );
    const restockAgain = (): void => {
      void this.restock();
      process.after(this.store.timing.restockIntervalMs, restockAgain);
    };
    process.after(this.store.timing.restockIntervalMs, restockAgain);
    if (store.options.repriceEveryMs !== undefined) this.repriceEvery(store.options.repriceEveryMs);
    if (store.options.swingPricesEveryMs !== undefined) this.swingPricesEvery(store.options.swingPricesEveryMs);
  }

  /** Handles `POST /debits`, which deducts stock for orders that are already in the order log. */
  async debit({ term, settledThrough, debits }: DebitBatch): Promise<DebitBatchResult | Misdirected> {
    const { run, store, name } = this;
    store.points.reach('debit arrived', name);
    if (run === undefined || !run.leadership.isServing) return this.notOpen;
    return this.orLater(async () => {
      const taken = await run.takeDebits.take({ term, settledThrough, debits });
      store.points.reach('debit answered', name);
      if (taken.kind === 'fenced') return { kind: 'stale_term', term: taken.term };
      const version = `${taken.version.epoch};${taken.version.sequence}`;
      return { kind: 'results', results: [...taken.answers], version };
    });
  }

  /** Handles `POST /tills`, with which an order leader fences its predecessors and learns of unrecorded sales. */
  async openSession(term: number): Promise<SessionResult | Misdirected> {
    const { run } = this;
    if (run === undefined || !run.leadership.isServing) return this.notOpen;
    return this.orLater(async () => {
      const opened = await run.takeSales.openSession(term);
      if (opened.kind === 'fenced') return { kind: 'stale_term', term: opened.term };
      const { till, first, open, version } = opened;
      return { kind: 'till', till: { till, first, open: [...open] }, version: `${version.epoch};${version.sequence}` };
    });
  }

  /** Handles `POST /log-version`, which raises the version of the entry format in the catalog's log. */
  async raiseLogVersion(version: number): Promise<LogVersionResult | Misdirected> {
    const { run, store, process } = this;
    if (store.isEarlier(process)) return { kind: 'refused', detail: 'the catalog is of an earlier release' };
    if (run === undefined || !run.leadership.isServing) return this.notOpen;
    const blocker = await run.logVersion.upgradeBlockerFor(version);
    if (blocker !== undefined) return { kind: 'refused', detail: blocker };
    return this.orLater(() => run.logVersion.raiseTo(version).then(() => ({ kind: 'raised' })));
  }

  /** Handles `POST /sales`, which deducts stock for a batch of orders before they are written to the order log. */
  async sell(batch: SalesBatch, maxPrices?: MaxPrices): Promise<SalesBatchResult | Misdirected> {
    const { run, store, name } = this;
    store.points.reach('sale arrived', name);
    if (run === undefined || !run.leadership.isServing) return this.notOpen;
    return this.orLater(async () => {
      const taken = await run.takeSales.take(batch, maxPrices);
      store.points.reach('sale answered', name);
      if (taken.kind === 'fenced') return { kind: 'stale_term', term: taken.term };
      if (taken.kind === 'closed') return { kind: 'till_closed' };
      const version = `${taken.version.epoch};${taken.version.sequence}`;
      return { kind: 'results', results: taken.results, version };
    });
  }

  /** Handles a delivery, which is a `POST /toys/corrections` with `add`. */
  async deliver(delivery: Delivery, key: string): Promise<CorrectionOutcome | Unavailable | Misdirected> {
    const { run, store, process } = this;
    if (store.isEarlier(process)) return { kind: 'unsupported', blocker: 'no such route' };
    if (run === undefined || !run.leadership.isServing) return this.notOpen;
    return this.orLater(() => run.correctToys.correct(delivery, key));
  }

  /** The response of a catalog that is not serving. If there are other catalogs, it directs the caller to them. */
  private get notOpen(): Unavailable | Misdirected {
    return this.store.hasStandbys ? misdirected : starting;
  }

  private async orLater<T>(work: () => Promise<T>): Promise<T | Unavailable | Misdirected> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof LeaderError || error instanceof PublisherNotOpenError) return this.notOpen;
      if (error instanceof PublisherOverloadedError) return starting;
      throw error;
    }
  }

  /** Confirms leadership with a quorum. With several catalogs, this precedes every stock read and lease renewal. */
  private async isConfirmed(): Promise<boolean> {
    try {
      await this.run?.leadership.confirm();
      return this.run !== undefined;
    } catch (error) {
      if (error instanceof LeaderError) return false;
      throw error;
    }
  }

  /** Handles `GET /products/:name`. */
  product(name: string): StockResponse | Promise<StockResponse | Misdirected> {
    if (!this.store.hasStandbys) return this.read(name);
    return this.isConfirmed().then((isLeader) => (isLeader ? this.read(name) : misdirected));
  }

  private read(name: string): StockResponse {
    const read = this.run?.readStock.product(name) ?? { kind: 'starting' };
    switch (read.kind) {
      case 'stock':
        return { kind: 'stock', stock: { ...read.product, epoch: read.epoch, sequence: read.sequence } };
      case 'absent':
        return read;
      case 'starting':
        return starting;
    }
  }

  audit(): CatalogAuditResult | Misdirected {
    return this.run?.leadership.isServing !== true
      ? this.notOpen
      : ({ kind: 'audit', audit: {} } as unknown as CatalogAuditResult);
  }

  /** Handles `POST /subscribers` and the heartbeats, with which the frontends' caches obtain and renew leases. */
  subscribers(call: HttpCall): HttpResponse | Promise<HttpResponse> {
    const nothing = { headers: {}, body: Buffer.from('{}') };
    const response = (): HttpResponse => this.run?.subscribers(call) ?? { status: 503, ...nothing };
    if (!this.store.hasStandbys) return response();
    return this.isConfirmed().then((isLeader) => (isLeader ? response() : { status: 421, ...nothing }));
  }

  /** Transfers leadership as a shutdown does, but keeps running. */
  transferLeadership(to?: string): void {
    this.run?.hosted.election
      .transferLeadership(to)
      .catch((error: unknown) => this.store.world.note(() => `${this.name} hands nothing over: ${String(error)}`));
  }

  /** Returns the initial stock of this simulation run. The real catalog reads it from a file. */
  private async initialStock(): Promise<readonly InitialProduct[]> {
    return Object.entries(this.store.options.stock).map(([name, quantity]) => ({ name, quantity, priceCents: 100 }));
  }

  /**
   * Periodically raises every price by one cent while this catalog is serving. It stops when the faults end, so that
   * the store can become idle.
   */
  private repriceEvery(intervalMs: number): void {
    this.process.after(intervalMs, () => {
      const { run, store } = this;
      if (store.hasHealed) return;
      this.repriceEvery(intervalMs);
      if (run?.leadership.isServing !== true) return;
      const products = run.machine.ledger
        .list()
        .map(({ name, priceCents }) => ({ name, quantity: 0, priceCents: priceCents + 1 }));
      void this.orLater(() => run.importToys.import(products));
    });
  }

  /** Periodically sets the price of a toy by an import or a correction, whose proposal often times out. */
  private swingPricesEvery(intervalMs: number): void {
    const { process, store, name: catalog } = this;
    const { random } = process;
    process.after(intervalMs, () => {
      const { run } = this;
      if (store.hasHealed) return;
      this.swingPricesEvery(intervalMs);
      if (run?.leadership.isServing !== true) return;
      const toy = { name: random.pick(Object.keys(store.options.stock)), priceCents: random.pick(swingingPrices) };
      const deadline = process.monotonicNow + random.pick([1, 1_000]);
      void this.orLater<unknown>(() =>
        random.chance(0.5)
          ? run.importToys.import([{ ...toy, quantity: 0 }], deadline)
          : run.correctToys.correct({ action: 'set', ...toy }, `${catalog}-${store.world.now}`, deadline),
      );
    });
  }

  private async restock(): Promise<void> {
    const { incarnation } = this.process;
    const round = await this.run?.restock.round(restockLevel);
    if (round?.kind === 'restocked' && this.process.incarnation === incarnation)
      this.store.truth.restockAcknowledged(round.names);
    if (round?.kind !== 'failed') return;
    const { error } = round;
    if (!(error instanceof LeaderError || error instanceof PublisherOverloadedError))
      this.store.world.violate('No Crash', `the catalog cannot restock: ${String(error)}`);
  }

  /** Wraps the log to report when a command is about to be proposed and when it is committed. */
  private watched(
    log: ReplicatedLog<StockCommand, StockResult>,
    {
      before,
      after,
    }: { readonly before?: ProtocolPoint; readonly after: ProtocolPoint | ((command: StockCommand) => ProtocolPoint) },
  ): ReplicatedLog<StockCommand, StockResult> {
    const { name, store } = this;
    const { points } = store;
    return {
      propose: async (command: StockCommand, options?: ProposeOptions) => {
        if (before !== undefined) points.reach(before, name);
        const outcome = await log.propose(command, options);
        points.reach(typeof after === 'string' ? after : after(command), name);
        return outcome;
      },
    } as unknown as ReplicatedLog<StockCommand, StockResult>;
  }

  private callerOf(subscriberId: string): HttpCaller {
    const { store, process } = this;
    return {
      call: async (call) => {
        const frontend = store.frontends.find(({ name }) => name === subscriberId);
        if (frontend === undefined) throw new Error(`there is no subscriber ${subscriberId}`);
        const what = `${call.method} ${call.path}`;
        const response = await sendCall(store.network, {
          from: process,
          to: frontend.process,
          what,
          deadlineMs: call.timeoutMs,
          serve: () => frontend.invalidated(call),
        });
        const acknowledgements = (this.acknowledged.get(call.path) ?? 0) + 1;
        this.acknowledged.set(call.path, acknowledgements);
        store.points.reach(acknowledgements === 1 ? 'invalidation half done' : 'invalidation done', this.name);
        return response;
      },
      close: () => Promise.resolve(),
    };
  }
}

const starting: Unavailable = { kind: 'unavailable', detail: 'the catalog is starting', retryAfterMs: undefined };
