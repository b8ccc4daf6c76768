import type { ExecutionContext } from '@nestjs/common';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import { isEntryKey, isGroup, routeVariantOf, variantOf, type CacheKey } from '../core/cache-key.js';
import { heldUnder } from '../core/cache-state.js';
import { isRouteKey } from '../core/stored-key.js';
import { sessionOf } from '../integrations/deferred-cookies.js';
import { keyForLanguage } from '../integrations/nestjs-i18n.js';
import { arrivedUrlOf } from '../serving/arrival.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { routeBypasses } from '../serving/past-requests.js';
import { argumentValuesMax, digestOf, digestOfArguments, isTokenClaim, textOf } from './argument-digest.js';
import type { CachedOptions } from './cached.decorator.js';
import { withoutHeaders, type RequestHeaders } from './header-key.js';
import { keyForHost } from './host-key.js';
import { hasBody, nodeRequestOf } from './node-request.js';
import { pathKey } from './path-key.js';
import { dataOf } from './plain-data.js';
import { headerKeyOf } from './route-headers.js';
import type { CallKey } from './route-stores.js';
import type { Route } from './route.js';

/**
 * Why a request bypasses the cache:
 *
 * - `method`: it is neither GET nor HEAD.
 * - `request-body`: it has a body, which is not part of any key.
 * - `authorization`, `cookie`, `authenticated`: it identifies a user, and the route is neither public nor private.
 * - `user`: the route is private, and the user could not be identified.
 * - `name`: the route has no valid key for the request.
 * - `inputs`: the method can use something that is not in the key, such as `@Req()`.
 * - `arguments`: the method's arguments, or the user or the session that it can read, cannot be part of a key.
 * - `decorator`: a decorator above `@Cached` wraps a method that is not known to be asynchronous.
 * - `paused`: the route follows a database, and has had too few hits.
 */
export type BypassReason = keyof typeof bypassReasons;

const unkeyable = `has a function, private state, a cycle or more than ${argumentValuesMax} values`;

/** A description of each reason to bypass the cache, for the messages of the `logDecisions` option. */
export const bypassReasons = {
  ...routeBypasses,
  name: 'The route has no valid cache key for this request.',
  decorator: 'A decorator above @Cached wraps a method that is not known to be asynchronous.',
} as const;

interface FoundKey {
  readonly kind: 'key';
  readonly key: CacheKey;
  /** The part of `key` that comes from the request headers. */
  readonly headers: string | undefined;
  /** The digest of those forms of the URL that `key` lacks. */
  readonly urls: string | undefined;
}

/** The key of a call of the method, with the values in its digest. */
export interface KeyedCall extends CallKey {
  readonly kind: 'key';
  /** The key without the digest. */
  readonly resource: CacheKey;
  readonly parameters: readonly unknown[];
  /** The result of the option `inputs`, or else the user and the session. */
  readonly others: unknown;
}

interface Bypass {
  readonly kind: 'bypass';
  readonly because: BypassReason;
}

/** The key under which a request is served, or the reason why it bypasses the cache. */
export type RequestKey = FoundKey | Bypass;

type KeyedRequest = Pick<IncomingRequest, 'method' | 'url' | 'originalUrl' | 'headers' | 'params' | 'query'>;

/** On Fastify, middleware sees only the Node.js request, so it sets `user` on `request.raw`. */
type WithUser = { readonly user?: unknown; readonly raw?: WithUser };

const userLengthMax = 256;
const varyValueLengthMax = 256;

/** The call of a route's method. */
interface MethodCall {
  readonly request: IncomingRequest;
  readonly context: ExecutionContext;
  readonly parameters: readonly unknown[];
}

/** Finds the part of the key that comes from the URL, the headers and the host, before a later step can change them. */
export function keyAtStart(runtime: CacheRuntime, route: Route, request: IncomingRequest): RequestKey {
  const { options } = route;
  const because = reasonToBypass(runtime, route, request);
  if (because !== undefined) return bypass(because);
  const resource = sharedKey(options, request);
  if (resource === undefined) {
    const key = options.key?.(request.params, request.query ?? {});
    if (typeof key === 'string' && isGroup(key)) runtime.advice.reservedCollection(route.name);
    return bypass('name');
  }
  const headers = headerKeyOf(runtime, options).variantOf(request);
  const key = keyForHost(runtime, headers === undefined ? resource : variantOf(resource, headers), request.headers);
  return key === undefined ? bypass('name') : { kind: 'key', key, headers, urls: urlsOf(route, request) };
}

/** Completes the key with the user, the language and the arguments. Call it once for each request. */
export function keyAtCall(
  runtime: CacheRuntime,
  route: Route,
  found: RequestKey,
  call: MethodCall,
): KeyedCall | Bypass {
  const { options, name } = route;
  const { request } = call;
  const { advice } = runtime;
  if (found.kind === 'bypass') {
    if (found.because === 'cookie') advice.bypassedForCookie(options, name);
    return found;
  }
  // An interceptor may have authenticated the request, or put a role into a header.
  const identity = identityIn(request, options);
  if (identity !== undefined) return bypass(identity);
  const headers = headerKeyOf(runtime, options).variantOf(request);
  let key = headers === found.headers ? found.key : variantOf(found.key, headers ?? 'headers=');
  if (options.scope === 'private') {
    const user = userOf(options, request);
    advice.privateRequest(options, user);
    if (user === undefined) return bypass('user');
    key = variantOf(key, `user=${user}`);
  }
  const translated = keyForLanguage(key, request);
  if (translated === undefined) return bypass('name');
  return keyWithInputs(runtime, route, routeVariantOf(translated, `${route.number} ${found.urls}`), call);
}

function keyWithInputs(runtime: CacheRuntime, route: Route, resource: CacheKey, call: MethodCall): KeyedCall | Bypass {
  const { user, inputs } = route.options;
  const { request, context } = call;
  let { parameters } = call;
  let values = parameters;
  let others = inputs?.(request);
  // With either option, the method may take the request itself.
  if (user !== undefined || inputs !== undefined) {
    const isHidden = (parameter: unknown): boolean => isPartOfRequest(context, parameter);
    const readsCaller = inputs === undefined && (route.hiddenInput !== undefined || parameters.some(isHidden));
    if (readsCaller) others = callerOf(request);
    const last = readsCaller ? textOf([others], (name, { value }) => isTokenClaim(name, value)) : others;
    if (readsCaller && last === undefined)
      return (runtime.advice.unkeyableUser(route.name, unkeyable), bypass('arguments'));
    parameters = parameters.map((each) => (isHidden(each) ? undefined : each));
    values = [...parameters, last];
  }
  const digest = digestOfArguments(values);
  if (digest === undefined) return (runtime.advice.unkeyableArguments(route.name, unkeyable), bypass('arguments'));
  const ignored = ignoredLocals(runtime, route);
  return { kind: 'key', key: `${resource} ${digest}`, resource, ignored, parameters, others };
}

/** Whether the value is the request, the response, the `next` function or the session. */
export function isPartOfRequest(context: ExecutionContext, value: unknown): boolean {
  if (typeof value !== 'object' && typeof value !== 'function') return false;
  const given = context.getArgs<[{ readonly session?: unknown }, ...unknown[]]>();
  return value !== null && (given.includes(value) || value === given[0].session);
}

/** Records for the advice in the log that the request has to load its entry. */
export function noteMiss(
  runtime: CacheRuntime,
  route: Route,
  request: IncomingRequest,
  key: CacheKey,
  call: KeyedCall,
): void {
  const { options, name, stores, hitCount } = route;
  const now = runtime.scheduler.now();
  const isFresh = (other: CacheKey): boolean => now < (heldUnder(runtime.state, other)?.freshUntil ?? now);
  const headers = headerKeyOf(runtime, options).headersOf(request);
  const inputs = [
    ...stores.read(call.ignored),
    dataOf('arguments', call.parameters),
    dataOf(options.inputs === undefined ? 'request' : 'inputs', call.others),
  ].flatMap((data) => [...data]);
  const resource = withoutHeaders(call.resource);
  runtime.advice.missed(options, name, { key, resource, headers, inputs, hitCount }, isFresh);
}

/** Returns the names in the option `ignoreLocals` of the module and of the route. */
export function ignoredLocals({ config }: CacheRuntime, { options }: Route): readonly string[] {
  return options.ignoreLocals?.concat(config.ignoreLocals) ?? config.ignoreLocals;
}

/** Returns the request-scoped providers that keep the route from being cached. */
export function unignoredProviders(runtime: CacheRuntime, route: Route): readonly string[] {
  return route.sharedProviders.filter((name) => !ignoredLocals(runtime, route).includes(name));
}

/**
 * Returns the request header that may make the response specific to one user, unless the route is public (see RFC 9111
 * §3.5 for `Authorization`). A cookie is harmless if the route varies by `Cookie`, because each value then has its own
 * entry.
 */
export function credentialIn(
  request: RequestHeaders,
  route: Pick<CachedOptions, 'public' | 'vary'>,
): 'authorization' | 'cookie' | undefined {
  if (route.public === true) return undefined;
  if (hasHeader(request, 'authorization')) return 'authorization';
  return hasHeader(request, 'cookie') && route.vary?.includes('cookie') !== true ? 'cookie' : undefined;
}

function bypass(because: BypassReason): Bypass {
  return { kind: 'bypass', because };
}

function reasonToBypass(runtime: CacheRuntime, route: Route, request: IncomingRequest): BypassReason | undefined {
  if (request.method !== 'GET' && request.method !== 'HEAD') return 'method';
  const hasHiddenInput = route.hiddenInput !== undefined && route.options.scope !== 'private';
  if (hasHiddenInput || unignoredProviders(runtime, route).length > 0) return 'inputs';
  if (hasBody(request)) return 'request-body';
  return identityIn(request, route.options) ?? (runtime.mode.isPaused(route.options) ? 'paused' : undefined);
}

/** Returns what identifies the request's user, unless the route caches such requests. */
function identityIn(request: IncomingRequest, options: CachedOptions): BypassReason | undefined {
  if (options.public === true || options.scope === 'private') return undefined;
  const { user, raw } = request as WithUser;
  return credentialIn(request, options) ?? (user || raw?.user ? 'authenticated' : undefined);
}

/** Also finds a header that a guard or a middleware has read and deleted. */
function hasHeader({ headers, raw, rawHeaders = raw?.rawHeaders ?? [] }: RequestHeaders, name: string): boolean {
  const isName = (text: string, offset: number): boolean =>
    offset % 2 === 0 && text.length === name.length && text.toLowerCase() === name;
  return headers[name] !== undefined || rawHeaders.some(isName);
}

/** Returns a digest of the URL as it arrived and as it was routed, unless the key has it or is declared to need none. */
function urlsOf({ options, hasSeveralMounts }: Route, request: IncomingRequest): string | undefined {
  const { key, ignoreHeaders } = options;
  // Only the URL tells the mounts of one controller apart.
  if (key !== undefined && ignoreHeaders?.includes('*') === true && !hasSeveralMounts) return '';
  const { url, originalUrl = url } = request;
  const arrived = arrivedUrlOf(nodeRequestOf(request)) ?? originalUrl;
  if (arrived !== url || originalUrl !== url) return digestOfArguments([arrived, originalUrl, url]);
  return key === undefined ? '' : digestOf(url);
}

/** Returns the parts of the request that say who the caller is. */
function callerOf(request: IncomingRequest): object {
  const { user, raw } = request as WithUser;
  return { user, raw: { user: raw?.user === user ? undefined : raw?.user }, session: sessionOf(request) };
}

/** Returns the user's ID in an unambiguous form, or undefined if a part of it is missing. */
function userOf(options: CachedOptions, request: IncomingRequest): string | undefined {
  const parts = [options.user?.(request)].flat();
  const texts = parts.map((part) => (part || part === 0 ? String(part) : ''));
  // An object without its own text would be the same for all users.
  if (texts.length === 0 || texts.some((text) => text === '' || text.startsWith('[object '))) return undefined;
  return texts.join('').length > userLengthMax ? undefined : JSON.stringify(texts);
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
