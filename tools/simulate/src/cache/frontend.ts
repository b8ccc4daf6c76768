import 'reflect-metadata';

import { type CallHandler, NotFoundException } from '@nestjs/common';
import { ApplicationConfig, ModulesContainer, Reflector, type HttpAdapterHost } from '@nestjs/core';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { defer, lastValueFrom } from 'rxjs';

import { Cached, CacheInterceptor, formatMinimumVersion, type Version } from '@quorumkit/cache';
import type { CachedResult } from '@quorumkit/cache/internal';
import {
  applyLeaseResponse,
  CoherentKeyvStore,
  createSubscriberInMemory,
  type HttpCall,
  type HttpCaller,
  type HttpResponse,
} from '@quorumkit/cache/internal/testing';
import type { ProcessClock } from './process-clock.js';
import { keyOf } from './products.js';

/**
 * The ways to read through the cache:
 *
 * - `route`: a `@Cached` route.
 * - `user route`: a route with a private variant of the key, which expires soon and may then be served stale.
 * - `service`: `CoherentCache.wrap`, with the same expiry.
 * - `cache-manager`: `get`, and after a miss the application's own read and `set`.
 */
export const readers = ['route', 'user route', 'service', 'cache-manager'] as const;
export type Reader = (typeof readers)[number];

type Load = () => Promise<CachedResult>;
type Subscriber = ReturnType<typeof createSubscriberInMemory>;

const expiry = { ttlMs: 400, staleWhileRevalidateMs: 5_000, staleIfErrorMs: 10_000 } as const;

/** The controller of the cached routes. */
class Products {
  constructor(private readonly load: Load) {}

  @Cached({ key: ({ name = '' }) => keyOf(name) })
  route(_name: string): Promise<CachedResult> {
    return this.load();
  }

  @Cached({ key: ({ name = '' }) => keyOf(name), scope: 'private', user: () => 'shopper', ...expiry })
  'user route'(_name: string): Promise<CachedResult> {
    return this.load();
  }
}

/** One run of a frontend process, with the real interceptor, cache and lease renewer. */
export class Frontend {
  readonly subscriber: Subscriber;
  dead = false;
  private readonly interceptor: CacheInterceptor;

  constructor(
    readonly name: string,
    readonly clock: ProcessClock,
    owner: HttpCaller,
    options: Omit<Parameters<typeof createSubscriberInMemory>[0], 'subscriberId'>,
  ) {
    const call: HttpCaller['call'] = (request) =>
      this.dead ? Promise.reject(new Error('this process has crashed')) : owner.call(request);
    const ports = { scheduler: clock, owner: { call, close: async () => undefined } };
    this.subscriber = createSubscriberInMemory({ subscriberId: name, ...options }, ports);
    const adapterHost = { httpAdapter: { setHeader: () => undefined, status: () => undefined } };
    const { cache } = this.subscriber;
    this.interceptor = new CacheInterceptor(cache, adapterHost as unknown as HttpAdapterHost, new Reflector());
    // Nest injects these properties.
    Object.assign(this.interceptor, { nestModules: new ModulesContainer(), nestApplication: new ApplicationConfig() });
  }

  /** Resolves to the product, and rejects with a 404 if it does not exist. */
  async read(reader: Reader, name: string, load: Load, minimum: Version | undefined): Promise<unknown> {
    const { cache } = this.subscriber;
    if (reader === 'cache-manager') return this.getOrSet(keyOf(name), load);
    if (reader === 'service')
      return found(await cache.wrap(keyOf(name), load, { minimum, keep: expiry, mayHide: () => true }));
    const headers = minimum === undefined ? {} : { 'min-version': formatMinimumVersion(minimum) };
    const request = { method: 'GET', url: `/products/${name}`, headers, params: { name }, query: {} };
    const context = new ExecutionContextHost([request, {}], Products, Products.prototype[reader]);
    const next: CallHandler = { handle: () => defer(() => new Products(load)[reader](name)) };
    return lastValueFrom(defer(() => this.interceptor.intercept(context, next)));
  }

  /** Lists the stored keys, including variants and absences, with the product and the version of each. */
  entries(): readonly { readonly key: string; readonly name: string; readonly version: Version }[] {
    const { values, absences, privates } = this.subscriber.cache.runtime.state;
    return [...values.entries(), ...absences.entries(), ...privates.entries()].map(([key, { version }]) => ({
      key,
      name: /\/(\w+)/.exec(key)?.[1] ?? '',
      version,
    }));
  }

  /**
   * Applies a heartbeat response that is a duplicate or arrives after its timeout. `LeaseRenewer` never sees these, but
   * the cache's core must be safe with them.
   */
  applyLate(call: HttpCall, { status, body }: HttpResponse, sentAt: number): void {
    if (call.method !== 'PUT' || status !== 200) return;
    const { session } = call.body as { readonly session: string };
    const renewal = JSON.parse(body.toString()) as Parameters<typeof applyLeaseResponse>[1];
    applyLeaseResponse(this.subscriber.cache.runtime.state, { ...renewal, session, sentAt });
  }

  private async getOrSet(key: string, load: Load): Promise<unknown> {
    const store = new CoherentKeyvStore(this.subscriber.cache);
    const held = await store.get(key);
    if (held !== undefined) return held.value;
    const loaded = await load();
    await store.set(key, { value: loaded });
    return found('value' in loaded ? loaded.value : undefined);
  }
}

function found(product: unknown): unknown {
  if (product === undefined) throw new NotFoundException();
  return product;
}
