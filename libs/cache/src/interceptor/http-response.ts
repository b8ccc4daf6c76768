import type { HttpServer } from '@nestjs/common';

import { nameOf } from '../core/cache-key.js';
import type { CacheStore } from '../serving/cache-store.js';
import type { Served } from '../serving/read-through.js';
import { hasLifetime } from '../serving/response/client-lifetime.js';
import { mergedVary } from '../serving/response/merged-vary.js';
import type { HeaderValue } from '../serving/response/payload.js';
import type { UnshareableReason } from '../serving/response/unshareable-response.js';
import { cacheStatus } from './cache-status.js';
import type { CachedOptions } from './cached.decorator.js';
import type { BypassReason } from './request-key.js';

/** The members that a Fastify reply and a Node.js response have in common. A test double may lack them. */
interface AnyResponse {
  statusCode?: number;
  readonly headersSent?: boolean;
  readonly raw?: AnyResponse;
  getHeader?(name: string): HeaderValue | undefined;
  getHeaders?(): Readonly<Record<string, HeaderValue | undefined>>;
  removeHeader?(name: string): unknown;
}

/** The maximum number of groups in `Cache-Groups`. More would exceed the header limits of common proxies. */
const groupsInHeaderMax = 32;
/** The server cannot invalidate a browser's cache, so the browser must revalidate a response before each use. */
const defaultCacheControl = { shared: 'no-cache', private: 'private, no-cache' } as const;

/** The response to one request for a cached route, to which the cache adds its own headers. */
export class HttpResponse {
  constructor(
    private readonly store: Pick<CacheStore, 'config' | 'scheduler'>,
    private readonly options: CachedOptions,
    private readonly adapter: HttpServer,
    readonly given: AnyResponse,
  ) {}

  get status(): number {
    return this.given.statusCode ?? 200;
  }

  set status(status: number) {
    if (!this.isSent) this.given.statusCode = status;
  }

  /** Whether the headers have been sent, for example by the method itself or after a timeout in an interceptor. */
  get isSent(): boolean {
    return (this.given.raw ?? this.given).headersSent === true;
  }

  header(name: string): string | undefined {
    const value = this.given.getHeader?.(name);
    return Array.isArray(value) ? value.join(', ') : value?.toString();
  }

  /** Returns a copy of all headers. Lists are copied too, because appending to a header changes its list. */
  headers(): ReadonlyMap<string, HeaderValue | undefined> {
    const all = Object.entries(this.given.getHeaders?.() ?? {});
    return new Map(all.map(([name, value]) => [name, typeof value === 'object' ? [...value] : value]));
  }

  /** Replaces the header, or removes it if the value is undefined. */
  setHeader(name: string, value: HeaderValue | undefined): void {
    if (this.isSent) return;
    this.given.removeHeader?.(name);
    if (value !== undefined) this.set(name, typeof value === 'object' ? [...value] : value);
  }

  /**
   * Sets `Cache-Control` and `Vary`, which every response of the route needs, including bypasses and errors. Without
   * them, a downstream cache might store a response and serve it to clients that need a different variant.
   */
  setRouteHeaders(): void {
    if (!this.isSent) this.setCacheControlAndVary();
  }

  /** Sets the headers for an entry, which may be a "not found" result. */
  describe({ entry, as }: Served): void {
    if (this.isSent) return;
    const { config, scheduler } = this.store;
    const cacheControl = this.setCacheControlAndVary();
    this.set('cache-status', cacheStatus(config.name, as));
    // Only a response from a stored entry carries `Age` (RFC 9111 §4 and §5.1).
    if (as.kind !== 'forward' && !hasLifetime(this.options, cacheControl))
      this.set('age', String(Math.max(0, Math.floor((scheduler.now() - entry.readAt) / 1000))));
    const { groups } = entry;
    if (config.groupsHeader && entry.kind === 'value' && groups.length > 0 && groups.length <= groupsInHeaderMax)
      // A group's name is printable ASCII, for which JSON is also a structured field string (RFC 9651 §3.3.3).
      this.set('cache-groups', groups.map((group) => JSON.stringify(nameOf(group))).join(', '));
  }

  describeBypass(because: BypassReason | UnshareableReason): void {
    if (this.isSent) return;
    this.setCacheControlAndVary();
    this.set('cache-status', cacheStatus(this.store.config.name, { kind: 'bypass', because }));
  }

  /** Sets the headers for a response that is meant for one client. */
  describeUnshared(because: UnshareableReason): void {
    if (this.header('cache-control') === undefined) this.setHeader('cache-control', defaultCacheControl.private);
    this.describeBypass(because);
  }

  /** Returns the value of `Cache-Control`. The application's stays, unless it lets others store a private response. */
  private setCacheControlAndVary(): string {
    const { scope = 'shared', vary } = this.options;
    const own = this.header('cache-control');
    const isOwn = own !== undefined && (scope === 'shared' || /private|no-store/i.test(own));
    // The default, `no-cache`, would override the application's `Expires` (RFC 9111 §5.2.2.4).
    if (!isOwn && (scope === 'private' || this.header('expires') === undefined))
      this.set('cache-control', defaultCacheControl[scope]);
    if (vary !== undefined && vary.length > 0) this.set('vary', mergedVary(this.header('vary') ?? '', vary.join(', ')));
    return isOwn ? own : defaultCacheControl[scope];
  }

  private set(name: string, value: HeaderValue): void {
    this.adapter.setHeader(this.given, name, value as string);
  }
}
