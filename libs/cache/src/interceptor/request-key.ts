import type { IncomingRequest } from '../calls/call-auth.guard.js';
import { isEntryKey, isGroup, variantOf, type CacheKey } from '../core/cache-key.js';
import { heldUnder } from '../core/cache-state.js';
import { isRouteKey } from '../core/stored-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import type { CachedOptions } from './cached.decorator.js';
import { withoutHeaders } from './header-key.js';
import { keyForHost } from './host-key.js';
import { hasBody } from './node-request.js';
import { handlerOf, pathKey } from './path-key.js';
import { keyForLanguage } from '../integrations/nestjs-i18n.js';
import { headerKeyOf } from './route-headers.js';
import { keyForRoute, type Route } from './route-identity.js';

/**
 * Why a request bypasses the cache:
 *
 * - `method`: it is neither GET nor HEAD.
 * - `request-body`: it has a body, which is not part of any key.
 * - `authorization`, `cookie`, `authenticated`: it identifies a user, and the route is neither public nor private.
 * - `user`: the route is private, and the user could not be identified.
 * - `name`: the route has no valid key for the request.
 * - `decorator`: a decorator above `@Cached` calls the method in a way that a hit cannot replace.
 * - `paused`: the route follows a database, and has had too few hits.
 */
export type BypassReason =
  'method' | 'request-body' | 'authorization' | 'cookie' | 'authenticated' | 'user' | 'name' | 'decorator' | 'paused';

/** A description of each reason to bypass the cache, for the messages of the `logDecisions` option. */
export const bypassReasons = {
  method: 'only GET and HEAD are served from the cache.',
  'request-body': 'the request has a body.',
  authorization: 'the request carries Authorization and the route is neither public nor private.',
  cookie: 'the request carries Cookie and the route is neither public nor private, and does not vary by Cookie.',
  authenticated: 'the request has a user and the route is neither public nor private.',
  user: 'the route is private and its user function did not identify a user.',
  name: 'the route has no valid cache key for this request.',
  decorator: 'a decorator above @Cached calls the method in a way that a hit cannot replace.',
  paused: 'the route had so few hits that caching it cost more than it saved.',
} satisfies Record<BypassReason, string>;

export interface FoundKey {
  readonly kind: 'key';
  readonly key: CacheKey;
  /** The part of `key` that comes from the request headers. */
  readonly headers: string | undefined;
}

/** The key under which a request is served, or the reason why it bypasses the cache. */
export type RequestKey = FoundKey | { readonly kind: 'bypass'; readonly because: BypassReason };

type KeyedRequest = Pick<IncomingRequest, 'method' | 'url' | 'originalUrl' | 'headers' | 'params' | 'query'>;

const userLengthMax = 256;
const varyValueLengthMax = 256;

/** Finds the request's key, and records a bypass for the advice in the log. Call it once for each request. */
export function requestKey(runtime: CacheRuntime, route: Route, request: IncomingRequest): RequestKey {
  const { options } = route;
  const found = findKey(runtime, route, request);
  if (found.kind === 'bypass' && found.because === 'cookie')
    runtime.advice.bypassedForCookie(options, routeNameOf(options));
  if (found.kind === 'bypass' && found.because === 'name') {
    const key = options.key?.(request.params, request.query ?? {});
    if (typeof key === 'string' && isGroup(key)) runtime.advice.reservedCollection(routeNameOf(options));
  }
  return found;
}

/** Records for the advice in the log that the request has to load its entry. */
export function noteMiss(runtime: CacheRuntime, options: CachedOptions, request: IncomingRequest, key: CacheKey): void {
  const now = runtime.scheduler.now();
  const isFresh = (other: CacheKey): boolean => now < (heldUnder(runtime.state, other)?.freshUntil ?? now);
  const headers = headerKeyOf(runtime, options).headersOf(request);
  runtime.advice.missed(options, routeNameOf(options), { key, resource: withoutHeaders(key), headers }, isFresh);
}

export function routeNameOf(options: CachedOptions): string {
  return handlerOf(options)?.name ?? 'a route';
}

/** Finds the request's key for the fast path, which leaves every bypass to the interceptor. */
export function findKey(runtime: CacheRuntime, route: Route, request: IncomingRequest): RequestKey {
  const { options } = route;
  if (request.method !== 'GET' && request.method !== 'HEAD') return { kind: 'bypass', because: 'method' };
  if (hasBody(request)) return { kind: 'bypass', because: 'request-body' };
  const identity = identityIn(request, options);
  if (identity !== undefined) return { kind: 'bypass', because: identity };
  if (runtime.mode.isPaused(options)) return { kind: 'bypass', because: 'paused' };
  const base = sharedKey(options, request);
  return base === undefined ? { kind: 'bypass', because: 'name' } : keyForClient(runtime, route, request, base);
}

/** Returns what identifies the request's user, unless the route caches such requests. */
export function identityIn(request: IncomingRequest, options: CachedOptions): BypassReason | undefined {
  const credential = options.scope === 'private' ? undefined : credentialIn(request.headers, options);
  return credential ?? (isForUser(request, options) ? 'authenticated' : undefined);
}

/** Adds the route, and the request's headers, user, language and host, to the key of a resource. */
export function keyForClient(
  runtime: CacheRuntime,
  route: Route,
  request: IncomingRequest,
  resource: CacheKey,
): RequestKey {
  const { options } = route;
  const isPrivate = options.scope === 'private';
  const headerKey = headerKeyOf(runtime, options);
  const base = keyForRoute(runtime, route, headerKey, resource);
  const headers = headerKey.variantOf(request);
  const shared = headers === undefined ? base : variantOf(base, headers);
  const user = isPrivate ? userOf(options, request) : undefined;
  if (isPrivate) runtime.advice.privateRequest(options, user);
  if (isPrivate && user === undefined) return { kind: 'bypass', because: 'user' };
  const own = user === undefined ? shared : variantOf(shared, `user=${JSON.stringify(user)}`);
  const translated = keyForLanguage(own, request);
  const key = translated === undefined ? undefined : keyForHost(runtime, translated, request.headers);
  return key === undefined ? { kind: 'bypass', because: 'name' } : { kind: 'key', key, headers };
}

/** Whether a key that was found before the guards ran still applies. A guard may set the user or change a header. */
export function isStillKey(
  runtime: CacheRuntime,
  options: CachedOptions,
  request: IncomingRequest,
  { headers }: FoundKey,
): boolean {
  return !isForUser(request, options) && headerKeyOf(runtime, options).variantOf(request) === headers;
}

/** Adds the request's headers to a key again if they have changed, because an interceptor may put a role into one. */
export function withChangedHeaders(
  runtime: CacheRuntime,
  options: CachedOptions,
  request: IncomingRequest,
  found: RequestKey,
): RequestKey {
  if (found.kind === 'bypass') return found;
  const headers = headerKeyOf(runtime, options).variantOf(request);
  return headers === found.headers ? found : { ...found, key: variantOf(found.key, headers ?? 'headers=') };
}

/** Whether a guard or a middleware has set `request.user`, on a route without `public` or `scope: 'private'`. */
function isForUser(request: object, route: Pick<CachedOptions, 'public' | 'scope'>): boolean {
  if (route.public === true || route.scope === 'private') return false;
  // On Fastify, middleware sees only the Node.js request, so it sets `user` on `request.raw`.
  const { user, raw } = request as { readonly user?: unknown; readonly raw?: { readonly user?: unknown } };
  return Boolean(user) || Boolean(raw?.user);
}

/**
 * Returns the request header that may make the response specific to one user, unless the route is public (see RFC 9111
 * §3.5 for `Authorization`). A cookie is harmless if the route varies by `Cookie`, because each value then has its own
 * entry.
 */
export function credentialIn(
  headers: Readonly<Record<string, unknown>>,
  route: Pick<CachedOptions, 'public' | 'vary'>,
): 'authorization' | 'cookie' | undefined {
  if (route.public === true) return undefined;
  if (headers['authorization'] !== undefined) return 'authorization';
  return headers['cookie'] !== undefined && route.vary?.includes('cookie') !== true ? 'cookie' : undefined;
}

function userOf(options: CachedOptions, request: IncomingRequest): string | undefined {
  const user = options.user?.(request) ?? '';
  const text = String(user);
  return text === '' || text.length > userLengthMax ? undefined : text;
}

/**
 * Returns the request's key without its headers, user and host. Returns undefined if the route has no valid key for the
 * request, or if the result of `key` could name an internal entry.
 */
export function sharedKey(options: CachedOptions, request: KeyedRequest): CacheKey | undefined {
  const key = options.key === undefined ? undefined : options.key(request.params, request.query ?? {});
  if (options.key !== undefined && !isRouteKey(key)) return undefined;
  const base = key ?? pathKey(options, request);
  if (base === undefined || !isEntryKey(base)) return undefined;
  // An overlong value of a `vary` header is unusual, so it is not cached.
  const isOverlong = options.vary?.some((name) => String(request.headers[name]).length > varyValueLengthMax);
  return isOverlong === true ? undefined : base;
}
