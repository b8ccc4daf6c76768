import { HttpException } from '@nestjs/common';

import { absent, type Version, versioned } from '@quorumkit/cache';
import type { CachedResult } from '@quorumkit/cache/internal';
import { InMemoryLeaseRecord, ManualScheduler } from '@quorumkit/cache/testing';
import {
  createPublisherInMemory,
  type Endpoint,
  type HttpCall,
  type HttpCaller,
  settled,
} from '@quorumkit/cache/internal/testing';
import type { Recorder } from '../recording/recorder.js';
import type { Breach, Counts } from '../campaign/campaign.js';
import { Frontend, type Reader } from './frontend.js';
import type { cacheGuarantees } from './guarantees.js';
import { PartitionWaits } from './partition-waits.js';
import { PooledNetwork } from './pooled-network.js';
import { ProcessClock } from './process-clock.js';
import { groupsOf, keyOf, names as productNames, namesAt, sharedKeys } from './products.js';
import { Revisions } from './revisions.js';

const limits = { capacity: 2, floorsMax: 2, negativeCapacity: 2, privateCapacity: 2, mutationsWaitingMax: 50 } as const;
const renewGuardMs = 250;
const longestLeaseMs = 2_000;
const waitMsMax = longestLeaseMs + renewGuardMs + 1;
/** Far more than real clocks drift, so that the margin for it is a significant part of the lease. */
const clockDrift = 0.1;
const asOf = (revision: number): string => (revision === 0 ? 'as before any sale' : `as after sale ${revision}`);

/** What is fixed for a whole run. */
export interface Setup {
  /** The processes whose clocks run fast. The lease margin is then exactly what that drift requires. */
  readonly fastClock?: 'owner' | 'frontends' | undefined;
  readonly eviction?: 'lru' | 'sieve';
  /** See `Frontend.applyLate`. */
  readonly appliesLateResponses?: boolean;
}

export interface Sale {
  readonly names: readonly string[];
  readonly mode: 'strict' | 'background';
  readonly present: boolean;
  /** Invalidates the products through the key of their group or collection, instead of their own keys. */
  readonly by?: keyof typeof sharedKeys;
}

/** The revisions that a cache holds, by stored key, and how many entries it had evicted by then. */
interface Holdings {
  readonly revisions: ReadonlyMap<string, number>;
  readonly evictions: number;
}

/** A shopper's own write, with its revision in the reference model and the version that the origin service returned. */
interface OwnChange {
  readonly name: string;
  readonly revision: number;
  readonly version: Version;
}

interface OwnerIncarnation {
  readonly epoch: number;
  readonly publisher: ReturnType<typeof createPublisherInMemory>['publisher'];
  readonly endpoint: Endpoint;
  sequence: number;
}

/**
 * Runs the cache's real classes, on both the origin service and the frontends, over a network that delivers messages
 * only on request. The caller decides what happens next, and every read is checked against the model `Revisions`.
 */
export class RealStore {
  readonly scheduler = new ManualScheduler();
  readonly network: PooledNetwork;
  readonly recorder: Recorder | undefined;
  readonly broken: Breach[] = [];
  reads = 0;
  private readonly revisions = new Revisions();
  private readonly leases = new InMemoryLeaseRecord();
  private readonly revisionAt = new Map<string, number>();
  /** For each product and cache version, the reference model's revision that the origin service returned. */
  private readonly revisionsRead = new Map<string, number>();
  private readonly frontends = new Map<string, Frontend>();
  private readonly holdings = new WeakMap<Frontend, Holdings>();
  private readonly partitionWaits = new PartitionWaits();
  private owner: OwnerIncarnation | undefined;
  private incarnations = 0;
  private own: OwnChange | undefined;

  constructor(
    private readonly options: Setup & {
      readonly recorder?: Recorder | undefined;
      readonly frontends?: readonly string[];
    } = {},
  ) {
    this.recorder = options.recorder;
    this.network = new PooledNetwork((name) => this.frontends.get(name)?.clock.isPaused === true, this.recorder);
  }

  async start(): Promise<void> {
    const { recorder, frontends = ['f1', 'f2'] } = this.options;
    if (recorder !== undefined) this.showTo(recorder, frontends);
    await this.startOwner(longestLeaseMs);
    for (const name of frontends) this.startFrontend(name);
    await this.quiet();
  }

  /** Runs until all messages are delivered and every frontend has a lease. */
  async quiet(): Promise<void> {
    this.heal();
    for (let step = 0; step < 12; step += 1) {
      await this.network.calm();
      await this.scheduler.advance(250);
    }
    await this.network.calm();
  }

  cut(frontend: string, direction: 'to' | 'from' | 'both'): void {
    if (direction !== 'from') this.network.cut('owner', frontend);
    if (direction !== 'to') this.network.cut(frontend, 'owner');
    this.partitionWaits.cut(frontend, this.revisions.commits);
  }

  pause(frontend: string): void {
    this.frontends.get(frontend)?.clock.pause();
    this.recorder?.process(frontend, 'paused');
  }

  /** Ends all partitions, hindrances and pauses. */
  heal(): void {
    this.network.heal();
    this.partitionWaits.heal();
    for (const { name, clock } of this.frontends.values()) {
      if (clock.isPaused) this.recorder?.process(name, 'running');
      clock.resume();
    }
  }

  sell({ names, mode, present, by }: Sale): void {
    const { owner } = this;
    if (owner === undefined) return;
    this.recordMessage('shoppers', 'owner', `Buy ${names.join(', ')}`);
    let revision = 0;
    const commit = () => {
      revision = this.revisions.commit(names, present);
      owner.sequence += 1;
      this.revisionAt.set(`${owner.epoch}.${owner.sequence}`, revision);
      return { sequence: owner.sequence, result: undefined };
    };
    const keys = by === undefined ? names.map(keyOf) : [sharedKeys[by]];
    owner.publisher.mutate(keys, commit, { mode }).then(
      ({ version, waitedMs }) => {
        if (mode === 'strict') this.revisions.acknowledge(names, revision);
        this.recordMessage('owner', 'shoppers', `Sale ${revision} is acknowledged`);
        this.own = { name: names[0] as string, revision, version };
        if (waitedMs > waitMsMax) this.violate('Bounded Wait', `a sale waited ${waitedMs} ms`);
      },
      // The service that owns the data has crashed meanwhile, so the write was not acknowledged.
      () => undefined,
    );
  }

  /** @param options.asBuyer - Whether the reader made the latest acknowledged write, and sends its version. */
  get(
    frontendName: string,
    name: string,
    { asBuyer = false, reader = 'route' }: { readonly asBuyer?: boolean; readonly reader?: Reader } = {},
  ): void {
    const frontend = this.frontends.get(frontendName);
    if (frontend === undefined) return;
    this.recordMessage('shoppers', frontendName, `Show me ${name}`);
    // cache-manager's `get` takes no minimum version.
    const own = asBuyer && reader !== 'cache-manager' && this.own?.name === name ? this.own : undefined;
    const owed = Math.max(this.revisions.owed(frontendName, name), own?.revision ?? 0);
    frontend.clock.run(() =>
      frontend
        .read(reader, name, () => this.readAtOwner(frontend, name), own?.version)
        .then(
          (shown) => this.shown(frontend, name, owed, shown),
          (error: unknown) => this.failed(frontend, name, owed, error),
        ),
    );
  }

  async restartOwner(leaseMs: number): Promise<void> {
    this.owner?.publisher.onApplicationShutdown();
    this.owner = undefined;
    this.recorder?.process('owner', 'dead');
    this.recorder?.process('owner', 'running');
    await settled();
    await this.startOwner(leaseMs);
  }

  async restartFrontend(name: string, how: { readonly crashes: boolean }): Promise<void> {
    const before = this.frontends.get(name);
    if (before !== undefined) {
      before.dead = how.crashes;
      const stopped = before.subscriber.lease.stop();
      if (!how.crashes) {
        await settled();
        await this.scheduler.advance(0);
      }
      stopped.catch(() => undefined);
    }
    this.recorder?.process(name, 'dead');
    this.recorder?.process(name, 'running');
    this.startFrontend(name);
  }

  /** Sums some counters of the caches that are running, which show what the run has covered. */
  counts(): Counts {
    const counters = [...this.frontends.values()].map(({ subscriber }) => subscriber.cache.runtime.counters);
    const sum = (name: keyof (typeof counters)[number]) => counters.reduce((total, each) => total + each[name], 0);
    return Object.fromEntries(
      (['hits', 'staleHits', 'staleOnError', 'regressions'] as const).map((name) => [name, sum(name)]),
    );
  }

  /** Checks the state of all processes. Call it after each step. */
  check(): void {
    for (const frontend of this.frontends.values()) {
      const { name, subscriber } = frontend;
      this.checkReplacements(frontend);
      const { keys, floors, negativeEntries, privateEntries } = subscriber.cache.stats();
      if (privateEntries > limits.privateCapacity)
        this.violate('Bounds', `${name} has ${privateEntries} private entries`);
      if (keys.length > limits.capacity) this.violate('Bounds', `${name} holds ${keys.join(', ')}`);
      if (floors > limits.floorsMax) this.violate('Bounds', `${name} has ${floors} floors`);
      if (negativeEntries > limits.negativeCapacity) this.violate('Bounds', `${name} has ${negativeEntries} absences`);
    }
    const waiting = this.owner?.publisher.stats().mutationsWaiting ?? 0;
    if (waiting > limits.mutationsWaitingMax) this.violate('Bounds', `${waiting} sales wait`);
  }

  /** Checks that, after all faults have healed, a repeated request is a cache hit. */
  async checkRecovery(): Promise<void> {
    await this.quiet();
    for (const { name, subscriber } of this.frontends.values()) {
      const { cache } = subscriber;
      const hits = () => cache.stats().hits + cache.stats().negativeHits;
      this.get(name, 'tux');
      await settled();
      await this.network.calm();
      const before = hits();
      this.get(name, 'tux');
      await settled();
      if (hits() === before) this.violate('Liveness', `${name} does not use its cache after everything has healed`);
    }
  }

  /**
   * Checks that no entry has given way to an older one since the last call. After an eviction, the cache may have
   * stored the older one in an empty slot, which is correct.
   */
  private checkReplacements(frontend: Frontend): Holdings['revisions'] {
    const before = this.holdings.get(frontend);
    const { evictions } = frontend.subscriber.cache.runtime.counters;
    const revisions = new Map(
      frontend.entries().map(({ key, name, version }) => [key, this.revisionOf(name, version)]),
    );
    this.holdings.set(frontend, { revisions, evictions });
    if (before?.evictions !== evictions) return revisions;
    for (const [key, revision] of revisions) {
      const was = before.revisions.get(key) ?? 0;
      if (revision < was)
        this.violate(
          'Newest Kept',
          `${frontend.name} replaced ${JSON.stringify(key)} ${asOf(was)} with a value ${asOf(revision)}`,
        );
    }
    return revisions;
  }

  private revisionOf(name: string, { epoch, sequence }: Version): number {
    return this.revisionsRead.get(`${name} ${epoch}.${sequence}`) ?? 0;
  }

  private clockOf(side: 'owner' | 'frontends'): ProcessClock {
    return new ProcessClock(this.scheduler, this.options.fastClock === side ? 1 + clockDrift : 1);
  }

  private violate(promise: keyof typeof cacheGuarantees, detail: string): void {
    this.broken.push({ promise, detail, atMs: this.scheduler.now() });
    this.recorder?.broken(promise, detail);
  }

  /** Records a shopper's message. Shoppers call directly, so their messages take no time. */
  private recordMessage(from: string, to: string, text: string): void {
    const topic = from === 'owner' || to === 'owner' ? 'order' : 'cache';
    this.recorder?.send(from, to, { topic, isAnswer: to === 'shoppers', text })();
  }

  private showTo(recorder: Recorder, frontends: readonly string[]): void {
    recorder.now = () => this.scheduler.now();
    recorder.declare('client', ['shoppers']);
    recorder.declare('frontend', frontends);
    recorder.declare('catalog', ['owner']);
    recorder.watch(() => {
      recorder.links(['owner', ...frontends], (from, to) => this.network.isCut(from, to));
      for (const key of productNames) {
        const { revision } = this.revisions.now(key);
        if (revision > 0) recorder.value({ node: 'owner', topic: 'stock', key, value: asOf(revision) });
      }
      for (const {
        name: node,
        subscriber: { cache },
      } of this.frontends.values()) {
        const { leaseInForce } = cache.stats();
        if (recorder.hasChanged(node, 'lease', leaseInForce, false)) {
          recorder.note(leaseInForce ? `${node} has a lease.` : `The lease of ${node} has ended.`, node);
        }
        for (const key of productNames) {
          const { version } = cache.explain(keyOf(key));
          const revision = version && this.revisionOf(key, version);
          recorder.value({ node, topic: 'cache', key, value: revision === undefined ? null : asOf(revision) });
        }
      }
    });
  }

  private async startOwner(leaseMs: number): Promise<void> {
    this.incarnations += 1;
    const epoch = this.incarnations;
    const options = { leaseMs, renewGuardMs, heartbeatMs: 250, mutationsWaitingMax: limits.mutationsWaitingMax };
    const clock = this.clockOf('owner');
    const callerOf = (id: string) => this.callerToFrontend(id, clock);
    const { publisher, endpoint } = createPublisherInMemory(options, { scheduler: clock, callerOf });
    await publisher.openRecorded(epoch, this.leases, this.incarnations === 1 ? { unrecordedMs: 0 } : {});
    this.owner = { epoch, publisher, endpoint, sequence: 0 };
  }

  private startFrontend(name: string): void {
    const { fastClock, eviction = 'lru', appliesLateResponses = false } = this.options;
    const clock = this.clockOf('frontends');
    const toOwner = this.network.callerTo(name, 'owner', {
      clock,
      endpointOf: () => this.owner?.endpoint,
      onLateResponse: (...late) => appliesLateResponses && frontend.applyLate(...late),
    });
    const { capacity, floorsMax, negativeCapacity, privateCapacity } = limits;
    const frontend: Frontend = new Frontend(name, clock, toOwner, {
      capacity,
      floorsMax,
      privateCapacity,
      eviction,
      negative: { capacity: negativeCapacity },
      fillTimeoutMs: 1_000,
      heartbeatMs: 250,
      leaseMarginMs: fastClock === undefined ? 0 : clockDrift * longestLeaseMs,
    });
    this.frontends.set(name, frontend);
    frontend.subscriber.lease.start();
  }

  /** Returns the owner's client for a frontend, which observes the invalidations (DELETE) when they are sent. */
  private callerToFrontend(frontend: string, clock: ProcessClock): HttpCaller {
    const caller = this.network.callerTo('owner', frontend, { clock, endpointOf: () => this.endpointOf(frontend) });
    const call: HttpCaller['call'] = (request) => {
      const session = request.headers?.['cache-session'] ?? '';
      const { revision = 0 } = this.invalidationIn(request);
      const forMs = this.partitionWaits.sent({ frontend, session, revision }, this.scheduler.now());
      if (forMs > waitMsMax && this.owner?.publisher.stats().mutationsWaiting !== 0)
        this.violate('One Wait per Partition', `sales still wait for ${frontend} after ${forMs} ms of one partition`);
      return caller.call(request);
    };
    return { ...caller, call };
  }

  /** Returns the endpoint of the process that now has this address, which observes the invalidations that arrive. */
  private endpointOf(name: string): Endpoint | undefined {
    const frontend = this.frontends.get(name);
    if (frontend === undefined) return undefined;
    return (call) => {
      const before = this.checkReplacements(frontend);
      const response = frontend.subscriber.endpoint(call);
      const after = this.checkReplacements(frontend);
      const { products, revision } = this.invalidationIn(call);
      if (response.status !== 204 || revision === undefined) return response;
      for (const product of products) this.revisions.invalidate(name, product, revision);
      for (const [key, held] of before)
        if (held >= revision && !after.has(key))
          this.violate('Newest Kept', `${name} dropped ${JSON.stringify(key)} ${asOf(held)} for sale ${revision}`);
      return response;
    };
  }

  private invalidationIn({ path }: HttpCall): { products: readonly string[]; revision: number | undefined } {
    const { pathname, searchParams } = new URL(path, 'http://x');
    const revision = this.revisionAt.get(`${searchParams.get('epoch')}.${searchParams.get('sequence')}`);
    return { products: namesAt(pathname), revision };
  }

  /** Reads a value and its version atomically at the origin service. Request and response both cross the network. */
  private readAtOwner(frontend: Frontend, name: string): Promise<CachedResult> {
    return new Promise((resolve) => {
      const arrive = (): void => {
        const { owner } = this;
        if (owner === undefined) return;
        const { revision, present } = this.revisions.now(name);
        this.revisionsRead.set(`${name} ${owner.epoch}.${owner.sequence}`, revision);
        const version = { epoch: owner.epoch, sequence: owner.sequence };
        const details = { groups: groupsOf(name) };
        const onResponse = (): void =>
          resolve(present ? versioned({ revision }, version, details) : absent(version, details));
        this.network.send({
          from: 'owner',
          to: frontend.name,
          what: 'read',
          leg: 'answer',
          text: `${name} ${asOf(revision)}`,
          arrive: onResponse,
        });
      };
      this.network.send({
        from: frontend.name,
        to: 'owner',
        what: 'read',
        leg: 'request',
        text: `GET ${name}`,
        arrive,
      });
    });
  }

  private shown({ name: who, dead }: Frontend, name: string, owed: number, shown: unknown): void {
    if (dead) return;
    this.reads += 1;
    const body = shown as { readonly revision: number };
    this.recordMessage(who, 'shoppers', `${name} ${asOf(body.revision)}`);
    if (body.revision < owed)
      this.violate(
        'Fresh Reads',
        `${who} shows ${name} ${asOf(body.revision)} in response to a request sent after sale ${owed} was acknowledged.`,
      );
  }

  private failed({ name: who, dead }: Frontend, name: string, owed: number, error: unknown): void {
    const status = error instanceof HttpException ? error.getStatus() : 500;
    if (!dead) this.recordMessage(who, 'shoppers', status === 404 ? `No ${name}` : `${name} cannot be shown now`);
    // The service that owns the data did not respond in time, so there is no value to check.
    if (dead || status >= 500) return;
    this.reads += 1;
    if (status !== 404) this.violate('Fresh Reads', `${who} responds with ${status} for ${name}`);
    else if (!this.revisions.wasAbsentSince(name, owed))
      this.violate('Fresh Reads', `${who} shows no ${name} to who is owed ${owed}`);
  }
}
