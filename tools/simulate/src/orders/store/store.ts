import type { NetworkConditions } from '@quorumkit/raft/internal/testing';
import { logVersionMax, logVersionMin, type OrderContent, versionNeededBy } from '@toystore/contracts';
import type { Recorder } from '../../recording/recorder.js';
import { Network } from '../network/network.js';
import { PeerLinks } from '../network/peer-links.js';
import type { OrderPlan } from '../schedule/order-plan.js';
import { KeyWatch } from '../checks/key-watch.js';
import type { OrderRule } from '../checks/order-rule.js';
import { Truth } from '../checks/truth.js';
import { World } from '../../world/world.js';
import { Catalog } from './catalog.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import type { Disk } from './disk.js';
import { Frontend } from './frontend.js';
import { OrderReplica } from './order-replica.js';
import { catalogNames, frontendNames, replicaNames, spareName } from './process-names.js';
import { PointLog } from './protocol-points.js';
import { recordStore } from './record-store.js';
import type { Service } from './service.js';
import type { StoreEvent } from './store-events.js';
import { realTiming, timing } from './timing.js';

export interface StoreOptions extends Omit<OrderPlan, 'shoppers' | 'faultsMs' | 'faults'> {
  readonly keepTrace: boolean;
  readonly recorder?: Recorder | undefined;
  /** The initial link conditions. Faults change them. */
  readonly links?: NetworkConditions;
}

/** A request that the leader of the order replicas has sent to the catalog. */
export interface SentToCatalog {
  readonly what: string;
  readonly summary?: string;
  readonly term: number;
  readonly serve: (catalog: Catalog) => Promise<unknown>;
}

export class Store {
  readonly world: World<OrderRule>;
  readonly network: Network;
  readonly peers: PeerLinks;
  readonly truth: Truth;
  readonly keyWatch: KeyWatch;
  readonly points = new PointLog();
  readonly happened = new Map<StoreEvent, number>();
  /** The processes that had to be upgraded, because the log requires the current release. */
  private readonly upgraded = new Set<string>();
  /**
   * The replicas that may have been outside the group for a while. Only these may encounter a log entry that their
   * release cannot read.
   */
  readonly mayHaveLeft = new Set<string>([spareName]);
  /** Whether the period of faults is over. */
  hasHealed = false;
  /** How long a catalog needs for a read, in ms. */
  readMs = 0;
  /** The status with which a catalog refuses a share of the batches, and the time until which it does. */
  batchRefusals = { status: 400, share: 0, untilMs: 0 };
  /** The target and the term of a running leadership transfer to a replica with a higher priority. */
  priorityTransfer: { readonly successor: string; readonly term: number } | undefined;
  /** Every request that a leader has sent to the catalog. The network may deliver any of them again. */
  readonly sentToCatalog: SentToCatalog[] = [];
  readonly replicas: readonly OrderReplica[];
  readonly catalogPeers: PeerLinks;
  readonly catalogs: readonly Catalog[];
  readonly frontends: readonly Frontend[];

  constructor(readonly options: StoreOptions) {
    this.world = new World(options.seed, options);
    this.network = new Network(this.world);
    if (options.links !== undefined) this.network.conditions = options.links;
    this.peers = new PeerLinks(this.network);
    this.truth = new Truth(this.world);
    this.keyWatch = new KeyWatch(this);
    this.catalogPeers = new PeerLinks(this.network);
    this.catalogs = (this.hasStandbys ? catalogNames : [catalogNames[0]]).map((name) => new Catalog(this, name));
    const spares = options.group.sparePriority === undefined ? [] : [spareName];
    this.replicas = [...replicaNames, ...spares].map((name) => new OrderReplica(this, name));
    this.frontends = frontendNames.map((name) => new Frontend(this, name));
    if (options.recorder !== undefined) recordStore(this, options.recorder);
  }

  get services(): readonly Service[] {
    return [...this.catalogs, ...this.replicas, ...this.frontends];
  }

  get timing(): typeof timing | typeof realTiming {
    return this.options.isOnlySlow === true ? realTiming : timing;
  }

  get hasStandbys(): boolean {
    return this.options.standBys !== undefined;
  }

  get catalogMembers(): readonly { readonly id: string; readonly priority: number }[] {
    return this.catalogs.map(({ name }) => ({ id: name, priority: 1 }));
  }

  catalogNamed(name: string): Catalog {
    return named(this.catalogs, name);
  }

  /** The only catalog replica, or the one that most recently became the leader. If none is serving, the first one. */
  get catalog(): Catalog {
    const [first, ...others] = this.catalogs as readonly [Catalog, ...Catalog[]];
    return others.reduce((newest, each) => (each.epoch > newest.epoch ? each : newest), first);
  }

  service(name: string): Service {
    return named(this.services, name);
  }

  /** The replica serving as leader in the newest term. */
  get leader(): OrderReplica | undefined {
    return this.replicas
      .filter((replica) => replica.process.isAlive && replica.state?.serving === true)
      .sort((left, right) => (right.state?.term ?? 0) - (left.state?.term ?? 0))[0];
  }

  replica(name: string): OrderReplica {
    return named(this.replicas, name);
  }

  get firstMembers(): readonly { readonly id: string; readonly priority: number }[] {
    return replicaNames.map((id, position) => ({ id, priority: this.options.group.priorities[position] ?? 1 }));
  }

  isEarlier({ name, incarnation }: VirtualProcess): boolean {
    const { earlier, upgradedByRestart } = this.options.releases ?? { earlier: [], upgradedByRestart: false };
    return earlier.includes(name) && !(upgradedByRestart && incarnation > 1) && !this.upgraded.has(name);
  }

  /** The newest version of the log's entry format that a process supports. */
  versionOf(process: VirtualProcess): number {
    return this.isEarlier(process) ? logVersionMin : logVersionMax;
  }

  /** Checks that a process which has applied these orders supports all of their fields. */
  expectKnown(process: VirtualProcess, orders: readonly OrderContent[]): void {
    if (orders.some((order) => versionNeededBy(order) > this.versionOf(process)))
      this.world.violate(
        'Same Log',
        `${process.name} is of an earlier release and meets a field that it does not know`,
      );
  }

  /** Upgrades a process that has stopped at an entry that its release cannot read, as an operator would. */
  upgrade(name: string): void {
    if (!this.mayHaveLeft.has(name))
      this.world.violate('No Crash', `${name} has always been a member, and cannot read the log`);
    this.upgraded.add(name);
    this.world.trace(`${name} cannot read the log and is upgraded`);
    this.world.schedule(this.world.now, `upgrade ${name}`, () => {
      this.kill(name);
      this.start(name);
    });
  }

  count(event: StoreEvent): void {
    this.world.trace(event);
    this.happened.set(event, (this.happened.get(event) ?? 0) + 1);
  }

  /** Called when a process reports a fatal error. That is a violation unless a disk fault explains it. */
  ends({ process, disk }: { readonly process: VirtualProcess; readonly disk: Disk }, why: string): void {
    if (disk.failure === undefined) return this.world.violate('No Crash', `${process.name} ${why}`);
    this.count('disk refused a sync');
    disk.failure.ended();
  }

  start(name: string): void {
    const { process } = this.service(name);
    if (process.isAlive) return;
    process.start();
    this.world.trace(`start ${name}`);
    this.world.schedule(this.world.now, `start ${name}`, () => this.service(name).begin(), process);
  }

  /** Delivers an earlier request of any leader to the catalog again, and discards the response. */
  repeat({ what, term, serve }: SentToCatalog): void {
    const { catalog, world } = this;
    world.trace(`→ ${catalog.name} ${what} of term ${term} comes again`);
    world.schedule(world.now, `repeat ${what}`, () => void serve(catalog), catalog.process);
  }

  kill(name: string): void {
    const { process } = this.service(name);
    if (!process.isAlive) return;
    this.world.trace(`kill ${name}`);
    this.service(name).lose();
    process.kill();
    this.peers.announceGone(process);
    if (this.hasStandbys) this.catalogPeers.announceGone(process);
  }
}

function named<T extends Service>(services: readonly T[], name: string): T {
  const service = services.find(({ process }) => process.name === name);
  if (service === undefined) throw new RangeError(`there is no ${name}`);
  return service;
}
