import 'reflect-metadata';

import { HttpException, type CallHandler } from '@nestjs/common';
import { ApplicationConfig, ModulesContainer, Reflector, type HttpAdapterHost } from '@nestjs/core';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { defer, lastValueFrom } from 'rxjs';

import { absent, Cached, CacheInterceptor, formatMinimumVersion, type Version, versioned } from '@quorumkit/cache';
import type { CachedResult } from '@quorumkit/cache/internal';
import { InMemoryLeaseRecord, ManualScheduler } from '@quorumkit/cache/testing';
import {
  createPublisherInMemory,
  createSubscriberInMemory,
  type Endpoint,
  settled,
} from '@quorumkit/cache/internal/testing';
import type { Recorder } from '../../recording/recorder.js';
import type { Breach } from '../../campaign/campaign.js';
import type { moduleGuarantees } from '../guarantees.js';
import { rulesUnderTest } from '../rules-under-test.js';
import { PooledNetwork } from './pooled-network.js';
import { Revisions } from './revisions.js';
import { names as productNames } from './themes.js';

const limits = { capacity: 2, floorsMax: 2, negativeCapacity: 2, mutationsWaitingMax: 50 } as const;
const renewGuardMs = 250;
const longestLeaseMs = 2_000;
const asOf = (revision: number): string => (revision === 0 ? 'as before any sale' : `as after sale ${revision}`);
const keyOf = (name: string): `${string}/${string}` => `products/${name}`;

/** The controller of the cached route. */
class Products {
  constructor(private readonly read: (name: string) => Promise<CachedResult>) {}

  @Cached({ key: ({ name }) => `products/${name}` })
  product(name: string): Promise<CachedResult> {
    return this.read(name);
  }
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

interface FrontendIncarnation {
  readonly name: string;
  readonly subscriber: ReturnType<typeof createSubscriberInMemory>;
  readonly interceptor: CacheInterceptor;
  dead: boolean;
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
  private readonly frontends = new Map<string, FrontendIncarnation>();
  private owner: OwnerIncarnation | undefined;
  private incarnations = 0;
  private own: OwnChange | undefined;

  constructor(
    private readonly options: { readonly recorder?: Recorder | undefined; readonly frontends?: readonly string[] } = {},
  ) {
    this.recorder = options.recorder;
    this.network = new PooledNetwork(this.scheduler, this.recorder);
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
    this.network.heal();
    for (let step = 0; step < 12; step += 1) {
      await this.network.calm();
      await this.scheduler.advance(250);
    }
    await this.network.calm();
  }

  sell(names: readonly string[], how: { readonly mode: 'strict' | 'background'; readonly present: boolean }): void {
    const { owner } = this;
    if (owner === undefined) return;
    this.recordMessage('shoppers', 'owner', `Buy ${names.join(', ')}`);
    let revision = 0;
    const commit = () => {
      revision = this.revisions.commit(names, how.present);
      owner.sequence += 1;
      this.revisionAt.set(`${owner.epoch}.${owner.sequence}`, revision);
      return { sequence: owner.sequence, result: undefined };
    };
    const keys = names.map(keyOf);
    owner.publisher.mutate(keys, commit, { mode: how.mode }).then(
      ({ version, waitedMs }) => {
        if (how.mode === 'strict') this.revisions.acknowledge(names, revision);
        this.recordMessage('owner', 'shoppers', `Sale ${revision} is acknowledged`);
        this.own = { name: names[0] as string, revision, version };
        if (waitedMs > longestLeaseMs + renewGuardMs + 1) this.violate('Bounded Wait', `a sale waited ${waitedMs} ms`);
      },
      // The service that owns the data has crashed meanwhile, so the write was not acknowledged.
      () => undefined,
    );
  }

  /** @param asBuyer whether the reader made the latest acknowledged write, and sends its version */
  get(frontendName: string, name: string, { asBuyer = false } = {}): void {
    const frontend = this.frontends.get(frontendName);
    if (frontend === undefined) return;
    this.recordMessage('shoppers', frontendName, `Show me ${name}`);
    const own = asBuyer && this.own?.name === name ? this.own : undefined;
    const owed = Math.max(this.revisions.owed(frontendName, name), own?.revision ?? 0);
    const headers = own === undefined ? {} : { 'min-version': formatMinimumVersion(own.version) };
    const request = { method: 'GET', url: `/products/${name}`, headers, params: { name }, query: {} };
    const context = new ExecutionContextHost([request, {}], Products, Products.prototype.product);
    const products = new Products((product) => this.readAtOwner(frontend, product));
    const next: CallHandler = { handle: () => defer(() => products.product(name)) };
    lastValueFrom(defer(() => frontend.interceptor.intercept(context, next))).then(
      (shown) => this.shown(frontend, name, owed, shown),
      (error: unknown) => this.failed(frontend, name, owed, error),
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

  checkBounds(): void {
    for (const { name, subscriber } of this.frontends.values()) {
      const { keys, floors, negativeEntries } = subscriber.cache.stats();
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

  private violate(promise: keyof typeof moduleGuarantees, detail: string): void {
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
          const revision = version && this.revisionsRead.get(`${key} ${version.epoch}.${version.sequence}`);
          recorder.value({ node, topic: 'cache', key, value: revision === undefined ? null : asOf(revision) });
        }
      }
    });
  }

  private async startOwner(leaseMs: number): Promise<void> {
    this.incarnations += 1;
    const epoch = this.incarnations;
    const options = { leaseMs, renewGuardMs, heartbeatMs: 250, mutationsWaitingMax: limits.mutationsWaitingMax };
    const callerOf = (id: string) => this.network.callerTo('owner', id, () => this.endpointOf(id));
    const ports = { scheduler: this.scheduler, callerOf, rules: rulesUnderTest.owner };
    const { publisher, endpoint } = createPublisherInMemory(options, ports);
    await publisher.openRecorded(epoch, this.leases, this.incarnations === 1 ? { unrecordedMs: 0 } : {});
    this.owner = { epoch, publisher, endpoint, sequence: 0 };
  }

  private startFrontend(name: string): void {
    const toOwner = this.network.callerTo(name, 'owner', () => this.owner?.endpoint);
    const options = { capacity: limits.capacity, floorsMax: limits.floorsMax, fillTimeoutMs: 1_000, heartbeatMs: 250 };
    const negative = { capacity: limits.negativeCapacity };
    const owner = {
      call: (call: Parameters<typeof toOwner.call>[0]) =>
        incarnation.dead ? Promise.reject(new Error('this process has crashed')) : toOwner.call(call),
      close: async () => undefined,
    };
    const subscriber = createSubscriberInMemory(
      { subscriberId: name, ...options, negative },
      { scheduler: this.scheduler, owner, rules: rulesUnderTest.frontend },
    );
    const adapterHost = { httpAdapter: { setHeader: () => undefined, status: () => undefined } };
    const interceptor = new CacheInterceptor(
      subscriber.cache,
      adapterHost as unknown as HttpAdapterHost,
      new Reflector(),
    );
    // Nest injects these properties.
    Object.assign(interceptor, { nestModules: new ModulesContainer(), nestApplication: new ApplicationConfig() });
    const incarnation: FrontendIncarnation = { name, subscriber, interceptor, dead: false };
    this.frontends.set(name, incarnation);
    subscriber.lease.start();
  }

  /** Returns the endpoint of the process that now has this address, wrapped to observe its invalidations (DELETE). */
  private endpointOf(name: string): Endpoint | undefined {
    const frontend = this.frontends.get(name);
    if (frontend === undefined) return undefined;
    return (call) => {
      const response = frontend.subscriber.endpoint(call);
      const url = new URL(call.path, 'http://x');
      const revision = this.revisionAt.get(`${url.searchParams.get('epoch')}.${url.searchParams.get('sequence')}`);
      const product = url.pathname.split('/').at(-1) as string;
      if (response.status === 204 && revision !== undefined) this.revisions.invalidate(name, product, revision);
      return response;
    };
  }

  /** Reads a value and its version atomically at the origin service. Request and response both cross the network. */
  private readAtOwner(frontend: FrontendIncarnation, name: string): Promise<CachedResult> {
    return new Promise((resolve) => {
      const arrive = (): void => {
        const { owner } = this;
        if (owner === undefined) return;
        const { revision, present } = this.revisions.now(name);
        this.revisionsRead.set(`${name} ${owner.epoch}.${owner.sequence}`, revision);
        const version = { epoch: owner.epoch, sequence: owner.sequence };
        const onResponse = (): void => resolve(present ? versioned({ revision }, version) : absent(version));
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

  private shown({ name: who, dead }: FrontendIncarnation, name: string, owed: number, shown: unknown): void {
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

  private failed({ name: who, dead }: FrontendIncarnation, name: string, owed: number, error: unknown): void {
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
