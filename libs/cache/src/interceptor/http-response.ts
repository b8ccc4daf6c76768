import type { HttpServer } from '@nestjs/common';

import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import type { CacheStore } from '../serving/cache-store.js';
import type { InspectedApplication } from '../serving/inspected-application.js';
import type { Served } from '../serving/read-through.js';
import type { HeaderValue } from '../serving/response/cached-response.js';
import { hasLifetime } from '../serving/response/client-lifetime.js';
import { mergedVary } from '../serving/response/merged-vary.js';
import type { Payload } from '../serving/response/payload.js';
import {
  cacheControlFor,
  cacheControlOf,
  isConditional,
  jsonContentType,
  matchesEtag,
  representationOf,
  type Exposure,
} from '../serving/response/representation.js';
import type { UnshareableReason } from '../serving/response/unshareable-response.js';
import { cacheStatus } from './cache-status.js';
import type { BypassReason } from './request-key.js';
import type { Exchange } from './run-handler.js';

/** The members that a Fastify reply and an Express response have in common. A test double may lack them. */
interface AnyResponse {
  readonly statusCode?: number;
  getHeader?(name: string): HeaderValue | undefined;
  removeHeader?(name: string): unknown;
}

/** Writes the cache's own headers, and its 304, to the response of one request. */
export class HttpResponse {
  constructor(
    private readonly store: Pick<CacheStore, 'config' | 'scheduler'>,
    private readonly application: InspectedApplication,
    private readonly adapter: HttpServer,
    private readonly exchange: Pick<Exchange, 'request' | 'response' | 'options' | 'defersCacheControl'>,
  ) {}

  /**
   * Sets `Cache-Control` and `Vary`, which every response of the route needs, including bypasses and errors. Without
   * them, a downstream cache might store a response and serve it to clients that need a different variant.
   *
   * @returns The application's value of `Cache-Control`, or the default.
   */
  setRouteHeaders(): string {
    const own = this.header('cache-control');
    const { scope = 'shared', vary } = this.exchange.options;
    const cacheControl = cacheControlFor(scope, own);
    // The default, `no-cache`, would override the application's `Expires` (RFC 9111 §5.2.2.4).
    const isNeeded = cacheControl !== own && (scope === 'private' || this.header('expires') === undefined);
    if (isNeeded && !this.exchange.defersCacheControl) this.setHeader('cache-control', cacheControl);
    if (vary === undefined || vary.length === 0) return cacheControl;
    const others = this.header('vary');
    this.setHeader('vary', others === undefined ? vary.join(', ') : mergedVary(others, vary.join(', ')));
    return cacheControl;
  }

  /** Sets the headers for an entry, which may be a "not found" result. */
  describe({ entry, as }: Served): void {
    const { config, scheduler } = this.store;
    const cacheControl = this.setRouteHeaders();
    this.setHeader('cache-status', cacheStatus(config.name, as));
    // Only a response from a stored entry carries `Age` (RFC 9111 §4 and §5.1).
    if (as.kind !== 'forward' && !hasLifetime(this.exchange.options, cacheControl))
      this.setHeader('age', String(Math.max(0, Math.floor((scheduler.now() - entry.readAt) / 1000))));
  }

  describeBypass(because: BypassReason | UnshareableReason): void {
    this.setRouteHeaders();
    this.setHeader('cache-status', cacheStatus(this.store.config.name, { kind: 'bypass', because }));
  }

  /** Sets the headers for a response that is meant for one client. */
  describeUnshared(because: UnshareableReason | 'decorator'): void {
    if (this.header('cache-control') === undefined) this.setHeader('cache-control', cacheControlOf('private'));
    this.describeBypass(because);
  }

  /**
   * Returns the entry's value, its stored JSON, or undefined for a 304. Only the code that produces the final bytes may
   * validate them, so the `ETag` and the 304 are left to the framework if anything can still change the body.
   */
  bodyOf(key: CacheKey, entry: Entry<Payload> & { readonly kind: 'value' }, exposure: Exposure): unknown {
    const { config } = this.store;
    const { options, response } = this.exchange;
    const groups = config.groupsHeader ? representationOf(key, entry).groups : undefined;
    if (groups !== undefined) this.setHeader('cache-groups', groups);
    if (exposure === 'nothing' && this.validate(representationOf(key, entry).etag)) return undefined;
    const isJson = exposure !== 'value' && config.fastPath && this.application.acceptsJson(options, response);
    const text = isJson ? representationOf(key, entry).text : undefined;
    if (text === undefined) return entry.value.value;
    this.setHeader('content-type', jsonContentType);
    return text;
  }

  setHeader(name: string, value: HeaderValue): void {
    this.adapter.setHeader(this.exchange.response, name, value as string);
  }

  /** Sets the `ETag`. If the client already has that version, this method sets the status 304 and returns true. */
  private validate(etag: string | undefined): boolean {
    if (etag === undefined) return false;
    const { request, response } = this.exchange;
    this.setHeader('etag', etag);
    if (!matchesEtag(request.headers['if-none-match']?.toString(), etag)) return false;
    if (!isConditional((response as AnyResponse).statusCode ?? 200)) return false;
    this.adapter.status(response, 304);
    // Fastify would send the type without the charset that it adds for a body, and the client would update its copy.
    (response as AnyResponse).removeHeader?.('content-type');
    return true;
  }

  private header(name: string): string | undefined {
    const value = (this.exchange.response as AnyResponse | undefined)?.getHeader?.(name);
    return Array.isArray(value) ? value.join(', ') : value?.toString();
  }
}
