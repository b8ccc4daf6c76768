import type { IncomingRequest } from '../calls/call-auth.guard.js';
import { OptionChecks } from '../calls/option-checks.js';
import type { CacheKey } from '../core/cache-key.js';
import type { DatabaseTerms } from '../serving/look-up-terms.js';
import { cachedMethod } from './cached-method.js';
import { rememberHandler } from './path-key.js';

/** The path parameters as the router decoded them. No pipe has validated them yet. */
export type RouteParams = Readonly<Record<string, string>>;
/** The parsed query string, for routes whose key depends on it. */
export type RouteQuery = Readonly<Record<string, unknown>>;

/**
 * The request that {@link CachedOptions.user} and {@link CachedOptions.inputs} receive. Middleware, guards and
 * interceptors have already run, so it has the properties that they added.
 */
export interface CachedRequest extends IncomingRequest {
  /** The user that the application's guard or authentication strategy has set. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- only the application knows its type
  readonly user?: any;
}

/** The options of {@link Cached} for one route. All durations are in milliseconds. */
export interface CachedOptions<R extends object = CachedRequest> extends DatabaseTerms {
  /**
   * Computes the key of the entry from the decoded path parameters and the query.
   *
   * By default, the key is the route's path with its parameters filled in, such as `toys/tux`, or `toys/index` for
   * `/toys`. The key names the entries for invalidation. Each URL and each list of arguments has its own entry under it.
   *
   * Nest runs pipes after interceptors, so this function must validate and normalize the parameters itself, in the same
   * way as the handler does. If it returns `undefined`, the handler runs and nothing is cached.
   *
   * A route needs this option if its path begins with a parameter or has a wildcard, if it has several paths, or if its
   * handler is inherited.
   *
   * Routes and services that use one key are invalidated together, but never share an entry. If the route also has
   * `ignoreHeaders: ['*']`, different URLs share an entry, unless several modules have the controller. The key or the
   * arguments must then contain all that the method uses of the URL.
   */
  readonly key?: (params: RouteParams, query: RouteQuery) => CacheKey | undefined;
  /** Creates the error to throw when the handler has returned {@link absent}. Default: Nest's `NotFoundException`. */
  readonly notFound?: (params: RouteParams) => Error;
  /**
   * Whether to use the shared entry even for requests that have an `Authorization` or `Cookie` header, or a `user`
   * property. Set it only if the response is the same for all users. Default: false.
   */
  readonly public?: boolean;
  /**
   * With `'private'`, each user has a separate entry, which counts against `privateCapacity` and is sent with
   * `Cache-Control: private`. It requires the `user` option. Invalidating the key removes the entries of all users.
   * Default: `'shared'`.
   *
   * A private route cannot have `public: true`.
   */
  readonly scope?: 'shared' | 'private';
  /**
   * Returns the ID of the user, for a route with `scope: 'private'`. It is called just before the method. If it
   * returns no ID, or one longer than 256 characters, the request bypasses the cache. You may declare the parameter
   * with your application's own request type.
   *
   * It must read a value that a guard has verified, never an unverified header. If user IDs can repeat between tenants,
   * return a list of the tenant's ID and the user's. A request bypasses the cache if any part of that list is missing.
   */
  readonly user?: (request: R) => string | number | null | undefined | readonly (string | number | null | undefined)[];
  /**
   * Returns the data that the result depends on besides the method's arguments, the URL and the headers in the key. Each
   * value has its own entry. It is called just before the method, and must return data without functions or private
   * state. Return `[]` if there is nothing else.
   *
   * A route needs this option or `user` if its method has `@Req()`, `@Res()`, `@Next()` or `@Session()`, or if its
   * controller injects a request-scoped provider, because the cache cannot see what the method reads from those.
   * Without either option, such a route runs uncached, with a warning at startup.
   *
   * With only `user`, the key of such a route has the data of `request.user` and of the session, except for the claims
   * `iat`, `exp`, `nbf` and `jti` and the session's `cookie`. A request bypasses the cache if that is not plain data.
   */
  readonly inputs?: (request: R) => unknown;
  /**
   * Values that no response of this route depends on, in addition to the module's {@link KeepingOptions.ignoreLocals},
   * such as `'request.startTime'` or `'ClsService.requestId'`. The method may change them, and an entry of an async store
   * that is listed here does not separate cache entries. Use the names from the cache's warning. A name also covers the
   * value's properties. It may also be that of a request-scoped provider that the controller shares with an interceptor.
   *
   * A storage is named after its provider, or else by its `name` option, or else `AsyncLocalStorage`. If the same name
   * selects data in two storages, that data still separates entries, so give the storages different names.
   */
  readonly ignoreLocals?: readonly string[];
  /**
   * The names of up to 8 request headers that the response depends on. They are sent in the `Vary` header, and are part
   * of the key even if they are well known or ignored. List such a header here if only an outer interceptor adds it to
   * `Vary`, because the cache otherwise learns of it when the route's first response ends.
   *
   * A request bypasses the cache if one of these values is longer than 256 characters. A route that lists `cookie` also
   * caches requests with cookies.
   */
  readonly vary?: readonly string[];
  /**
   * Request headers that the response does not depend on, in addition to the module's
   * {@link KeepingOptions.ignoreHeaders}. A name may end in `*`, and `'*'` ignores all headers.
   */
  readonly ignoreHeaders?: readonly string[];
  /**
   * The response headers that the method sets, and that every caller who shares the entry may receive, such as
   * `X-Total-Count`. They are stored with the result. The names are case-insensitive. If the method sets any other
   * header, or appends to a header or removes one, its result is neither stored nor shared.
   *
   * Headers from `@Header`, a middleware, a guard or an interceptor are set for every request, so they need no listing.
   * A result with `Set-Cookie` is never shared, whatever this option lists.
   */
  readonly storeHeaders?: readonly string[];
  /**
   * The groups that the route's entries belong to. To add groups that depend on the loaded data, call
   * {@link CoherentCache.dependsOn}.
   */
  readonly groups?: readonly string[] | ((params: RouteParams, query: RouteQuery) => readonly string[]);
  /**
   * The time after which an entry expires even if it was not invalidated. It ranges from 1 to 86,400,000, and is capped
   * by the module's `maxTtlMs`. Default: the module's `ttlMs`, or the shortest `ttlMs` of the
   * {@link CoherentCache.wrap} calls that the handler has used, if that is shorter.
   *
   * If the cache follows a database, setting this option also allows inputs other than tables, such as the current
   * time, to be stale for this long.
   */
  readonly ttlMs?: number;
  /**
   * The time after which a cached "not found" result expires, from 1 to 86,400,000. The module's `negative.ttlMs` is
   * both the default and the upper limit.
   */
  readonly negativeTtlMs?: number;
  /**
   * The time after expiry during which an entry is still served while one request reloads it, from 0 to 86,400,000.
   * That request waits for the new result, and receives the old one if the load fails. The option never applies to an
   * invalidated entry, to a client that requires a newer version, or while the cache has no valid lease. Default: 0.
   */
  readonly staleWhileRevalidateMs?: number;
  /**
   * The time after expiry during which an entry is still served if reloading it fails with a 5xx status or a non-HTTP
   * error, such as a timeout. It ranges from 0 to 86,400,000. It never applies to an invalidated entry, to a client
   * that requires a newer version, or while the cache has no valid lease. Default: 0.
   *
   * An interceptor after {@link CacheInterceptor} may turn an error into 403 or 404. On a route that has one, the option
   * therefore applies only to an `HttpException` of 5xx and to the end of `fillTimeoutMs`.
   *
   * While a followed database is unreachable, the route serves its last entry if the handler fails, and that entry may
   * be stale, because the cache cannot tell whether it is current.
   *
   * With this option and with `staleWhileRevalidateMs`, a request receives only an expired entry for its own headers.
   */
  readonly staleIfErrorMs?: number;
}

export const cachedMetadata = Symbol.for('@quorumkit/cache:cached');

type CachedHandler = (...parameters: never[]) => unknown;

/**
 * Caches the results of a GET route's method. {@link CacheInterceptor} must be bound to the route, to its controller or
 * globally, unless the cache follows a database. Its position among the method's decorators does not affect the key.
 *
 * A hit skips the method and the wrapping decorators below this one, and nothing else. A wrapper above it, such as a
 * permission check or a tracing span, runs for every request. Such a route runs uncached, with a warning, if the method
 * returns neither a promise nor an observable. Only the first call of the method in a request uses the cache.
 *
 * The key includes a digest of the method's arguments, with their types and classes. A request bypasses the cache if
 * an argument has a function, private state, a cycle or more than 2,000 values. An instance that has methods but no
 * properties counts as having private state.
 *
 * The key also includes the data of each `AsyncLocalStorage` whose store the method has ever fetched, if the store is a
 * primitive, a plain object, an array or a `Map`. Of an instance in that store, only the public fields that do not start
 * with `_` count. The cache skips functions, getters, event emitters, values that would be too large as an argument, the
 * claims `iat`, `exp`, `nbf` and `jti`, the ID and the transactions of nestjs-cls, and the store of `@nestjs/observe`.
 *
 * If the application owns the data, the handler may return any value. If another service owns it, the handler must
 * return the result of {@link versioned} or {@link absent}, and any other result fails the request.
 *
 * The decorator has no effect on a service, a GraphQL resolver or a route for a method such as POST, and the cache logs
 * a warning at startup if it finds one there. The application fails at startup with {@link UncacheableRouteError} if
 * the route uses `@Sse`, or `@Res()` or `@Next()` without `passthrough`.
 *
 * @throws {@link CacheOptionsError} when the class is defined, if the options are invalid or contradict each other.
 *
 * @example
 * ```ts
 * class ToysController {
 *   // The key of GET /toys/tux is toys/tux.
 *   @Get(':name')
 *   @Cached({ ttlMs: 10_000 })
 *   find(@Param('name') name: string) {
 *     return this.toys.find(name);
 *   }
 * }
 * ```
 */
export function Cached<R extends object = CachedRequest>(options: CachedOptions<R> = {}) {
  return <H extends CachedHandler>(
    target: object,
    propertyKey: string | symbol,
    descriptor: TypedPropertyDescriptor<H>,
  ): void => {
    const name = `${target.constructor.name}.${String(propertyKey)}`;
    const frozen = checked(options as unknown as CachedOptions, `@Cached of ${name}`);
    if (descriptor.value === undefined) return;
    descriptor.value = cachedMethod(descriptor.value, frozen, target, propertyKey);
    // The property is redefined here for callers that apply the decorator manually and then ignore the descriptor.
    Reflect.defineProperty(target, propertyKey, descriptor);
    // A later decorator may replace the function, so the options are recorded for the property.
    Reflect.defineMetadata(cachedMetadata, frozen, target, propertyKey);
    markHandler(target, propertyKey);
    rememberHandler(frozen, {
      methodName: propertyKey,
      controller: target.constructor,
      decorated: descriptor.value,
      get handler(): object {
        return Reflect.get(target, propertyKey) as object;
      },
    });
  };
}

/** If the method has `@Cached`, attaches the options to its current function, where Nest looks for metadata. */
export function markHandler(prototype: object, propertyKey: string | symbol): void {
  const options = Reflect.getOwnMetadata(cachedMetadata, prototype, propertyKey) as CachedOptions | undefined;
  if (options === undefined) return;
  Reflect.defineMetadata(cachedMetadata, options, Reflect.get(prototype, propertyKey) as object);
}

const dayMs = 86_400_000;
const fieldName = /^[A-Za-z][A-Za-z0-9-]{0,63}$/;

function checked(options: CachedOptions, where: string): CachedOptions {
  const check = new OptionChecks();
  const isPrivate = check.oneOf('scope', options.scope, ['shared', 'private'], 'shared') === 'private';
  const vary = options.vary?.map((name) => check.text('vary', name, fieldName, 'a list of header names').toLowerCase());
  for (const name of ['key', 'inputs'] as const)
    check.must(options[name] === undefined || typeof options[name] === 'function', `${name} must be a function`);
  check.must((vary?.length ?? 0) <= 8, 'vary must name at most 8 headers');
  check.must(
    isPrivate === (typeof options.user === 'function'),
    `user and scope: 'private' must be set together: only the user function identifies whose response is cached`,
  );
  check.must(!isPrivate || options.public !== true, `scope: 'private' and public: true contradict each other`);
  for (const name of ['ttlMs', 'negativeTtlMs'] as const)
    check.integer(name, options[name], { min: 1, max: dayMs, fallback: dayMs });
  for (const name of ['staleWhileRevalidateMs', 'staleIfErrorMs'] as const)
    check.integer(name, options[name], { min: 0, max: dayMs, fallback: 0 });
  for (const name of ['tables', 'ignoreTables', 'ignoreLocals'] as const) check.names(name, options[name]);
  check.integer('maxStalenessMs', options.maxStalenessMs, { min: 0, max: 60_000, fallback: 0 });
  const ignoreHeaders = check.names('ignoreHeaders', options.ignoreHeaders)?.map((name) => name.toLowerCase());
  const storeHeaders = check.names('storeHeaders', options.storeHeaders)?.map((name) => name.toLowerCase());
  check.must(!storeHeaders?.some((name) => name.includes('*')), 'storeHeaders must list whole names, without *');
  return check.result(where, {
    ...options,
    ...(vary && { vary: Object.freeze(vary) }),
    ...(ignoreHeaders && { ignoreHeaders: Object.freeze(ignoreHeaders) }),
    ...(storeHeaders && { storeHeaders: Object.freeze(storeHeaders) }),
  });
}
