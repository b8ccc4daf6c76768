import {
  cacheGroup,
  cacheKey,
  isGroup,
  isWholeCollection,
  variantOf,
  wholeCollection,
  type CacheKey,
} from '../../core/cache-key.js';
import type { Entry } from '../../core/cache-state.js';
import type { Version } from '../../core/version.js';
import { CoherenceChecker, type PendingRead, type Violation } from './coherence-checker.js';
import { EventQueue } from './event-queue.js';
import type { Mutant } from './mutants.js';
import { Prng } from './prng.js';
import { scenarioOf, type Scenario } from './scenario.js';
import { SimFrontend } from './sim-frontend.js';
import { SimNetwork, type NodeName } from './sim-network.js';
import { SimOwner, type DurableStock, type ReadResponse } from './sim-owner.js';
import { WaitMeter } from './wait-meter.js';
import { responseLabel, requestLabel, type Witness } from './witness.js';

const plush = cacheGroup('plush');

export interface SimulationReport {
  readonly seed: number;
  readonly violations: readonly Violation[];
  readonly reads: number;
  readonly hits: number;
  readonly staleHits: number;
  readonly regressions: number;
  readonly orders: number;
  readonly longestWaitMs: number;
}

/**
 * Simulates the service that owns the data, the caching frontends, shoppers and faults for one seed in virtual time.
 * The production code makes all decisions about caching, leases and invalidation.
 */
export class SimWorld {
  readonly queue = new EventQueue();
  readonly random: Prng;
  readonly network: SimNetwork;
  readonly checker: CoherenceChecker;
  readonly waits: WaitMeter;
  private readonly stock: DurableStock = { rows: new Map(), commits: 0, incarnations: 0 };
  private readonly absences = new Map<string, number>();
  private readonly frontends = new Map<NodeName, SimFrontend>();
  private readonly keys: readonly CacheKey[];
  private owner: SimOwner | undefined;
  private incarnations = 0;
  /** Set in the final phase of a run, in which no new requests or faults are generated. */
  isQuiet = false;

  constructor(
    readonly scenario: Scenario,
    private readonly mutant: Mutant,
    readonly witness?: Witness,
  ) {
    this.random = new Prng(scenario.seed ^ 0x5eed);
    this.network = new SimNetwork(this.queue, this.random, scenario, witness);
    this.checker = new CoherenceChecker(() => this.now(), scenario.leaseMs + scenario.renewGuardMs + 1);
    this.waits = new WaitMeter(this.network, partitionWaitMaxMs(scenario, this.network), (detail) =>
      this.checker.report('waits of a cut', detail),
    );
    this.keys = Array.from({ length: scenario.products }, (_, index) => cacheKey('products', `p${index}`));
  }

  now(): number {
    return this.queue.now;
  }

  run(): SimulationReport {
    const { seed, durationMs, leaseMs } = this.scenario;
    this.startOwner();
    for (let index = 1; index <= this.scenario.frontends; index += 1) this.startFrontend(`frontend-${index}`);
    if (this.witness !== undefined) this.showTo(this.witness);
    this.every(this.scenario.readEveryMs, () => this.shop());
    this.every(this.scenario.orderEveryMs, () => this.order());
    if (this.scenario.offers) this.every(12, () => this.offer());
    this.every(30, () => this.disturb());
    this.queue.runUntil(durationMs);

    this.isQuiet = true;
    this.network.heal();
    if (this.owner === undefined) this.startOwner();
    this.queue.runUntil(durationMs + 4 * leaseMs);
    this.checkRecovery();
    const { violations, reads, hits, staleHits, regressions, orders, longestWaitMs } = this.checker;
    return { seed, violations, reads, hits, staleHits, regressions, orders, longestWaitMs };
  }

  callOwner<T>(from: NodeName, handle: (owner: SimOwner) => T, onResponse: (response: T) => void): void {
    this.network.send(from, 'owner', requestLabel('A lease?', 'heartbeat'), () => {
      const { owner } = this;
      if (owner === undefined) return;
      const response = handle(owner);
      this.network.send('owner', from, responseLabel('About your lease', 'heartbeat'), () => onResponse(response));
    });
  }

  readAtOwner(from: NodeName, key: CacheKey, onResponse: (response: ReadResponse) => void): void {
    this.network.send(from, 'owner', requestLabel(`GET ${key}`), () => {
      this.owner?.read(key, (response) =>
        this.network.send('owner', from, responseLabel(`${key} of revision ${response.revision}`), () =>
          onResponse(response),
        ),
      );
    });
  }

  /** Delivers an invalidation to a frontend. Returns the id of its cache's subscription, or undefined if it is down. */
  invalidateAt(name: NodeName, key: CacheKey, version: Version, revision: number | undefined): string | undefined {
    const frontend = this.frontends.get(name);
    if (frontend === undefined) return undefined;
    const covered = isWholeCollection(key) ? this.keys : isGroup(key) ? this.membersOf(key) : [key];
    const before = covered.map((each) => frontend.heldRevision(each));
    const session = frontend.invalidate(key, version);
    covered.forEach((each, index) =>
      this.checker.heldBecame(each, before[index], frontend.heldRevision(each), revision),
    );
    if (revision !== undefined) for (const each of covered) this.checker.invalidationAcknowledged(name, each, revision);
    return session;
  }

  /** Records the write number (`revision`) of a cached "not found" entry, which has no value to carry that number. */
  rememberAbsence(frontend: NodeName, key: CacheKey, entry: Entry<number>, revision: number): void {
    if (entry.kind === 'absence') this.absences.set(absenceName(frontend, key, entry), revision);
  }

  absenceRevision(frontend: NodeName, key: CacheKey, entry: Entry<number>): number {
    return this.absences.get(absenceName(frontend, key, entry)) ?? 0;
  }

  private showTo(witness: Witness): void {
    const { network, frontends } = this;
    const names = [...frontends.keys()];
    witness.now = () => this.now();
    witness.declare('catalog', ['owner']);
    witness.declare('frontend', names);
    witness.watch(() => {
      witness.links<NodeName>(['owner', ...names], (from, to) => network.cutSince(from, to) !== undefined);
      witness.process('owner', this.owner === undefined ? 'dead' : 'running');
      for (const node of names) {
        witness.process(node, frontends.has(node) ? (network.isPaused(node) ? 'paused' : 'running') : 'dead');
        for (const key of this.keys) {
          const revision = frontends.get(node)?.heldRevision(key);
          witness.value({ node, topic: 'cache', key, value: revision === undefined ? null : `revision ${revision}` });
        }
      }
    });
  }

  private shop(): void {
    const frontends = [...this.frontends.values()];
    if (frontends.length === 0) return;
    const frontend = this.random.pick(frontends);
    // Most reads go to one popular product.
    const product = this.random.chance(0.6) ? (this.keys[0] as CacheKey) : this.random.pick(this.keys);
    const isForVariant = this.random.chance(this.scenario.variants);
    const key = isForVariant ? variantOf(product, `user-${this.random.integer(1, 3)}`) : product;
    this.sendRead(frontend, this.checker.readSent(frontend.name, key));
  }

  private offer(): void {
    const frontends = [...this.frontends.values()];
    if (frontends.length > 0)
      this.random.pick(frontends).offerLater(this.random.pick(this.keys), this.random.integer(0, 150));
  }

  /**
   * Called when an order is acknowledged. Sometimes the shopper who placed it then reads the product from a random
   * frontend.
   */
  ordered(keys: readonly CacheKey[], own: { readonly version: Version; readonly revision: number }): void {
    if (this.isQuiet || !this.random.chance(0.4)) return;
    this.queue.schedule(this.now() + this.random.integer(0, 6), () => {
      const frontends = [...this.frontends.values()];
      if (frontends.length === 0) return;
      const frontend = this.random.pick(frontends);
      this.sendRead(frontend, this.checker.readSent(frontend.name, this.random.pick(keys), own));
    });
  }

  /** Every second product belongs to the group `plush`. The cache learns the group only with the product's value. */
  groupsOf(key: CacheKey): readonly CacheKey[] {
    return this.keys.indexOf(key) % 2 === 0 ? [plush] : [];
  }

  private membersOf(group: CacheKey): readonly CacheKey[] {
    return this.keys.filter((key) => this.groupsOf(key).includes(group));
  }

  private sendRead(frontend: SimFrontend, read: PendingRead): void {
    this.network.runAt(frontend.name, this.now(), () => {
      if (!frontend.dead) frontend.read(read);
    });
  }

  private order(): void {
    if (this.owner === undefined) return;
    const kind = this.random.fraction();
    if (kind < 0.05) return this.owner.order(this.keys, [wholeCollection('products')]);
    if (kind > 0.93) return this.owner.order(this.membersOf(plush), [plush]);
    const keys =
      kind < 0.2
        ? [this.random.pick(this.keys), this.keys[0] as CacheKey]
        : [this.random.chance(0.5) ? (this.keys[0] as CacheKey) : this.random.pick(this.keys)];
    const distinct = [...new Set(keys)];
    this.owner.order(distinct, distinct);
  }

  private disturb(): void {
    const { partitions, pauses, ownerCrashes, frontendCrashes } = this.scenario;
    const names = [...this.frontends.keys()];
    const name = names.length === 0 ? undefined : this.random.pick(names);
    if (partitions && name !== undefined && this.random.chance(0.25)) this.partitionLink(name);
    if (pauses && name !== undefined && this.random.chance(0.2)) this.network.pause(name, this.random.integer(10, 150));
    if (frontendCrashes && name !== undefined && this.random.chance(0.1)) this.restartFrontend(name);
    if (ownerCrashes && this.owner !== undefined && this.random.chance(0.1)) this.restartOwner();
  }

  private partitionLink(name: NodeName): void {
    const direction = this.random.integer(0, 2);
    const forMs = this.scenario.longCuts ? this.random.integer(100, 350) : this.random.integer(20, 150);
    if (direction !== 1) this.network.cut('owner', name, forMs);
    if (direction !== 0) this.network.cut(name, 'owner', forMs);
  }

  /**
   * Restarts a frontend. Sometimes its link is also partitioned at about the time at which it starts, in order to
   * interrupt its attempt to subscribe to invalidations.
   */
  private restartFrontend(name: NodeName): void {
    this.frontends.get(name)?.crash();
    this.frontends.delete(name);
    const at = this.now() + this.random.integer(1, 80);
    this.queue.schedule(at, () => this.startFrontend(name));
    if (!this.scenario.partitions || this.random.chance(0.5)) return;
    this.queue.schedule(at + this.random.integer(-5, 40), () => {
      if (!this.isQuiet) this.partitionLink(name);
    });
  }

  private restartOwner(): void {
    this.owner?.crash();
    this.owner = undefined;
    this.queue.schedule(this.now() + this.random.integer(1, 50), () => {
      if (this.owner === undefined) this.startOwner();
    });
  }

  private startOwner(): void {
    this.owner = new SimOwner(this, this.stock, this.mutant.owner, this.mutant.flaws);
  }

  private startFrontend(name: NodeName): void {
    this.incarnations += 1;
    const instance = this.incarnations.toString(16).padStart(32, '0');
    this.frontends.set(name, new SimFrontend(this, name, instance, this.mutant.frontend));
  }

  /** Checks liveness after the faults have ended: the second of two reads of a product must be a hit. */
  private checkRecovery(): void {
    for (const frontend of this.frontends.values()) {
      const key = this.keys[0] as CacheKey;
      frontend.read(this.checker.readSent(frontend.name, key));
      this.queue.runUntil(this.now() + 20);
      const hits = this.checker.hits;
      frontend.read(this.checker.readSent(frontend.name, key));
      if (this.checker.hits === hits)
        this.checker.report('liveness', `${frontend.name} does not use its cache after everything has healed`);
    }
  }

  private every(averageMs: number, happen: () => void): void {
    const next = () => {
      if (this.isQuiet) return;
      happen();
      this.queue.schedule(this.now() + this.random.integer(0, averageMs * 2), next);
    };
    this.queue.schedule(0, next);
  }
}

/**
 * Returns the longest total time that orders may wait for the lease of a partitioned cache to expire. Messages in
 * flight when the partition began may still renew that lease, and lead to one more renewal. If the scenario pauses
 * processes or delivers duplicate messages late, there is no bound.
 */
function partitionWaitMaxMs(scenario: Scenario, { delayMaxMs }: SimNetwork): number {
  const { leaseMs, renewGuardMs, heartbeatMs, pauses, lateCopies } = scenario;
  return pauses || lateCopies > 0 ? Infinity : leaseMs + renewGuardMs + heartbeatMs + 2 * delayMaxMs;
}

export function simulate(seed: number, mutant: Mutant, witness?: Witness): SimulationReport {
  return new SimWorld(scenarioOf(seed), mutant, witness).run();
}

function absenceName(frontend: NodeName, key: CacheKey, { version, readAt }: Entry<number>): string {
  return `${frontend} ${key} ${version.epoch}.${version.sequence} ${readAt}`;
}
