import type { MessageTrace } from '@toystore/contracts';
import { Traffic } from '@toystore/demo/traffic';
import { ArmedFaults } from '../faults/armed-faults.js';
import type { FaultedProcess, FaultCommand } from '../faults/process-faults.js';
import { LabError } from '../lab-error.js';
import type { ExportReport } from '../moving/export-store.js';
import type { CutReport, FaultNetwork } from '../network/fault-network.js';
import type { Cut, ProcessPair } from '../network/link-table.js';
import { type CacheWaits, cacheWaitsOf } from '../observation/cache-waits.js';
import { fetchMessageTraces } from '../observation/fetch-message-traces.js';
import type { ServicePeers } from '../observation/service-peers.js';
import type { StatusReport } from '../observation/status-report.js';
import { canPause } from '../supervision/send-signal.js';
import type { NamedProcess, SupervisedService, Supervisor } from '../supervision/supervisor.js';
import type { StoreMembers } from '../verification/take-snapshot.js';
import { RunningStore } from './running-store.js';
import { replicaPorts } from './store-traffic.js';

/** The processes that `LocalStore.mend` resumed, disarmed or restarted to undo faults. Healed partitions are not listed. */
export interface HealReport {
  readonly resumed: readonly NamedProcess[];
  /** Absent if no fault was armed. */
  readonly disarmed?: readonly NamedProcess[];
  readonly started: readonly NamedProcess[];
}

/**
 * A running store on this machine. It never restarts a process automatically: a killed process stays dead until
 * {@link start} is called. A rejected call throws a {@link LabError} with a `code`.
 *
 * The processes are named `catalog`, `catalog-2` …, `order-1` … `order-3`, `frontend`, `frontend-2` ….
 */
export class LocalStore extends RunningStore {
  /** The absolute path of the folder with the state and the logs of all processes. */
  readonly dataDir: string;
  /** The public address of every frontend, `http://127.0.0.1:<port>`, in the order of their names. */
  readonly urls: readonly [string, ...string[]];
  /** The URL of each frontend's fault injection page, if enabled. The token in its fragment can kill processes. */
  readonly pageUrls: readonly string[];
  /** The simulated shoppers, with a record of what they observe. */
  readonly traffic: Traffic;
  /** Whether {@link pause} is available. It is not on Windows. */
  readonly canPause: boolean = canPause();
  private readonly supervisor: Supervisor;
  private readonly network: FaultNetwork | undefined;
  private readonly armed: ArmedFaults;
  private readonly release: () => Promise<void>;
  private readonly end = Promise.withResolvers<void>();
  /** Resolves when the toy store has been stopped, regardless of who stopped it. */
  readonly stopped: Promise<void> = this.end.promise;
  private stopping: Promise<void> | undefined;

  constructor(options: {
    dataDir: string;
    urls: readonly [string, ...string[]];
    pageUrls: readonly string[];
    supervisor: Supervisor;
    peers: ServicePeers;
    network?: FaultNetwork;
    release: () => Promise<void>;
  }) {
    super(options.peers);
    this.dataDir = options.dataDir;
    this.urls = options.urls;
    this.pageUrls = options.pageUrls;
    this.supervisor = options.supervisor;
    this.network = options.network;
    this.armed = new ArmedFaults(this.supervisor, this.peers);
    this.release = options.release;
    this.traffic = new Traffic({
      urls: this.urls,
      ...replicaPorts(this.supervisor, this.peers, (acknowledged) =>
        this.verify({ acknowledged, allowUnchecked: true }),
      ),
    });
  }

  /** The public address of the first frontend. */
  get url(): string {
    return this.urls[0];
  }

  /** Whether {@link stop} has been called. */
  get isStopping(): boolean {
    return this.stopping !== undefined;
  }

  /** Whether network partitions ({@link cut}) and process faults ({@link fault}) can be injected. */
  get hasFaults(): boolean {
    return this.network !== undefined;
  }

  /**
   * Whether PostgreSQL or etcd stores the orders and the stock. The replicas then have no local log and exchange no
   * Raft messages.
   */
  get isOnServer(): boolean {
    return this.services.some(({ spec }) => Boolean(spec.env['ENGINE']));
  }

  /** Whether the frontends cache products, which `CACHE_CAPACITY=0` turns off. */
  get hasCache(): boolean {
    const capacities = this.services.map(({ spec }) => spec.env['CACHE_CAPACITY'] ?? process.env['CACHE_CAPACITY']);
    return !capacities.some((capacity) => Number.parseInt(capacity ?? '', 10) === 0);
  }

  /** Whether there are several catalogs, of which another one takes over when the leader dies. */
  get hasStandbyCatalogs(): boolean {
    return this.catalogs.length > 1;
  }

  /** Every process with its pid and state, according to the supervisor. No process is queried. */
  get services(): readonly SupervisedService[] {
    return this.supervisor.services();
  }

  /**
   * Sends a signal to a process, by default SIGKILL, and waits for it to exit. The name `leader` means the order
   * group's leader, and `catalog-leader` the leading catalog.
   */
  async kill(name: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<NamedProcess> {
    const victim = await this.resolve(name);
    return this.traffic.noted(
      'kill',
      () => this.supervisor.kill(victim, signal),
      () => `${victim} killed`,
    );
  }

  /** Spawns a dead process and returns immediately. Use {@link startAndWait} to learn whether it starts successfully. */
  start(name: string): NamedProcess {
    if (this.isStopping) throw new LabError('no-store', 'The store is being stopped.');
    const started = this.supervisor.start(name);
    this.traffic.note('mend', `${name} started`);
    return started;
  }

  startDead(): readonly NamedProcess[] {
    return this.services.filter(({ state }) => state === 'dead').map(({ name }) => this.start(name));
  }

  /** Starts the named processes, by default all dead ones, and waits as {@link Supervisor.startAndWait} does. */
  startAndWait(names?: readonly string[]): Promise<readonly NamedProcess[]> {
    const dead = this.services.filter(({ state }) => state === 'dead').map(({ name }) => name);
    return this.supervisor.startAndWait(names ?? dead, { start: (name) => this.start(name) });
  }

  /** Pauses a process with SIGSTOP. Its connections stay open, but it does not respond. */
  async pause(name: string): Promise<NamedProcess> {
    const victim = await this.resolve(name);
    return this.traffic.noted(
      'pause',
      () => this.supervisor.pause(victim),
      () => `${victim} paused`,
    );
  }

  resume(name: string): NamedProcess {
    const resumed = this.supervisor.resume(name);
    this.traffic.note('mend', `${name} resumed`);
    return resumed;
  }

  /**
   * Partitions the network between two processes, either of which may be `leader`. If `b` is `replicas`, `a` is
   * partitioned from all other order replicas. The store must have been started with `faults`.
   *
   * By default, traffic is silently held back and connections stay open. With `refuse`, connections are reset and
   * refused instead. With `oneWay`, only traffic from `a` to `b` is affected. Cuts accumulate, and the result lists all
   * that are in effect.
   */
  async cut(a: string, b: string, how: { oneWay?: boolean; refuse?: boolean } = {}): Promise<CutReport> {
    const network = this.faulty();
    const from = await this.resolve(a);
    const others = b === 'replicas' ? this.replicasBut(from) : [await this.resolve(b)];
    return this.traffic.noted(
      'cut',
      async () => {
        for (const other of others)
          await network.cut({ a: from, b: other, oneWay: how.oneWay ?? false, refuse: how.refuse ?? false });
        return { cut: network.cuts };
      },
      () => `${from} partitioned${others.length > 1 ? '' : ` from ${others[0]}`}`,
    );
  }

  /** Heals the partitions between the pair, or all of them. Data held back on open connections is then delivered. */
  async heal(pair?: ProcessPair): Promise<CutReport> {
    return this.traffic.noted(
      'mend',
      () => this.faulty().heal(pair),
      () => 'network healed',
    );
  }

  /** The active partitions, oldest first. */
  get cuts(): readonly Cut[] {
    return this.network?.cuts ?? [];
  }

  /**
   * Undoes every kill, pause and partition, and disarms every fault. Waits for the started processes as
   * {@link startAndWait} does. If a process with an armed fault does not respond, it rejects after repairing the rest.
   */
  async mend(): Promise<HealReport> {
    const resumed = this.services.filter(({ state }) => state === 'paused').map(({ name }) => this.resume(name));
    // Disarming comes first, because an order that waits for the repair would trigger an armed fault.
    const [disarming] = await Promise.allSettled([this.hasFaults ? this.armed.disarmAll() : []]);
    if (this.cuts.length > 0) await this.heal();
    const started = await this.startAndWait();
    if (disarming.status === 'rejected') throw disarming.reason;
    return { resumed, ...(disarming.value.length > 0 && { disarmed: disarming.value }), started };
  }

  /**
   * Arms a fault in an order replica (which may be `leader`) or a catalog, or shows or clears the armed faults. The
   * store must have been started with `faults`. Resolves to the faults that are then armed, and their effects so far.
   */
  async fault(name: string, request: FaultCommand): Promise<FaultedProcess> {
    this.faulty();
    const resolved = await this.resolve(name);
    const supervised = this.supervisor.services().find((service) => service.name === resolved);
    if (supervised === undefined) {
      const names = this.supervisor.services().map((service) => service.name);
      throw new LabError('unknown-name', `There is no process named '${resolved}'. Names: ${names.join(', ')}`);
    }
    return this.armed.send(supervised, request);
  }

  /** Also reports the armed faults of each process. */
  override async condition(): Promise<StatusReport> {
    if (!this.hasFaults) return super.condition();
    const [report, faults] = await Promise.all([super.condition(), this.armed.list()]);
    const services = report.services.map((row) => {
      const armed = faults.get(row.name) ?? [];
      return armed.length === 0 ? row : { ...row, armed };
    });
    return { ...report, services };
  }

  waitUntilReady(options: { limitMs: number; names?: readonly string[] }): Promise<void> {
    return this.supervisor.waitUntilReady(options);
  }

  /**
   * Writes the orders, idempotency keys and stock to a file, from which `startStore` can create another store on any
   * engine. Orders are paused briefly. `withoutOrders` stops the frontends first, and restarts them if the export
   * fails.
   */
  override async export(file: string, { withoutOrders = false } = {}): Promise<ExportReport> {
    const currency = await this.currency();
    const frontends = withoutOrders ? this.services.filter(isRunningFrontend).map(({ name }) => name) : [];
    await Promise.all(frontends.map((name) => this.kill(name, 'SIGTERM')));
    try {
      return await this.writeExport(file, currency);
    } catch (error) {
      for (const name of frontends) this.start(name);
      throw error;
    }
  }

  /**
   * Reports how long sales have waited for caches to acknowledge invalidations since the leading catalog started.
   * Resolves to undefined if that catalog does not respond.
   */
  async cacheWaits(): Promise<CacheWaits | undefined> {
    const { catalogs } = this;
    const leader = catalogs.length > 1 ? (await this.status()).catalogLeader : catalogs[0]?.name;
    const catalog = catalogs.find(({ name }) => name === leader);
    return catalog && cacheWaitsOf(catalog, this.peers.peer(catalog.name));
  }

  /**
   * Returns the last log entries of every running order replica. With `sinceMs`, a wall-clock time, it also returns the
   * messages that they have exchanged since then. The replicas record messages only while this method is called every
   * few seconds.
   */
  messageTraces(sinceMs?: number): Promise<readonly MessageTrace[]> {
    const running = this.services.filter(({ spec, state }) => spec.kind === 'order' && state === 'running');
    return fetchMessageTraces(
      running.map(({ name }) => this.peers.peer(name)),
      sinceMs,
    );
  }

  /**
   * Stops every process gracefully, and kills those that have not exited after `graceMs` (default 10000). Resolves when
   * all have exited.
   */
  stop(options: { graceMs?: number } = {}): Promise<void> {
    this.stopping ??= this.stopAll(options.graceMs);
    return this.stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Kills every process immediately, even during a graceful stop. */
  async stopNow(): Promise<void> {
    const stopping = this.stop({ graceMs: 0 });
    await this.supervisor.killAll();
    return stopping;
  }

  protected override members(): StoreMembers {
    if (this.isStopping) throw new LabError('no-store', 'The store is being stopped.');
    return super.members();
  }

  private async stopAll(graceMs: number | undefined): Promise<void> {
    try {
      await this.traffic.abandon();
      await this.supervisor.stopAll(graceMs);
      await this.network?.close();
      await this.peers.close();
      await this.release();
    } finally {
      this.end.resolve();
    }
  }

  private faulty(): FaultNetwork {
    if (this.network !== undefined) return this.network;
    throw new LabError(
      'not-available',
      'This store was started without faults. Stop it (npm run lab -- down) and start it with fault injection: npm start -- --faults',
    );
  }

  private replicasBut(one: string): readonly string[] {
    return this.services.filter(({ name, spec }) => spec.kind === 'order' && name !== one).map(({ name }) => name);
  }
}

function isRunningFrontend({ spec, state }: SupervisedService): boolean {
  return spec.kind === 'frontend' && state === 'running';
}
