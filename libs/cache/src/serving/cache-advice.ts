import { Logger } from '@nestjs/common';

import { collectionOf, isGroup, type CacheKey } from '../core/cache-key.js';
import { MissCauses, type MissCause, type MissedRequest } from './miss-causes.js';
import type { UncopyableError } from './response/copy.js';

/**
 * The maximum number of collections (key prefixes before the first `/`) to remember, and of warnings to log. So many
 * prefixes are probably generated from data, so the warning about writes to unknown collections is then turned off.
 */
const namesMax = 1000;

/** The `@Cached` options object of a route, which also identifies the route. */
interface Route {
  readonly vary?: readonly string[] | undefined;
}

/** Logs a warning for uses of the cache that are probably mistakes. Each warning is logged only once. */
export class CacheAdvice {
  /** Routes whose `key` function has not run yet, so that the prefixes of their cache keys are still unknown. */
  readonly unknownRoutes = new Set<object>();
  /** The names of the per-user routes that have not received a request yet, keyed by their `@Cached` options. */
  readonly routesAwaitingUser = new Map<object, string>();
  private readonly logger = new Logger('CoherentCache');
  private readonly collections = new Set<string>();
  private readonly given = new Set<string>();
  private readonly missCauses = new MissCauses();
  private bridgeCount = 0;

  cached(key: CacheKey): void {
    if (this.collections.size < namesMax) this.collections.add(collectionOf(key));
  }

  written(key: CacheKey): void {
    const { collections } = this;
    const collection = collectionOf(key);
    const canEvaluate = this.unknownRoutes.size === 0 && collections.size > 0 && collections.size < namesMax;
    if (!canEvaluate || isGroup(key) || collections.has(collection)) return;
    this.once(
      `written ${collection}`,
      `mutate names the collection ${JSON.stringify(collection)}, but no route caches it and nothing has been cached in it so far. ` +
        `If that is a misspelling, the write invalidates nothing. The cached collections are: ${[...collections].slice(0, 20).join(', ')}`,
    );
  }

  streamingHandler(route: string): void {
    this.once(
      `stream ${route}`,
      `A response of ${route} was not cached, because the method's observable did not complete immediately after one value. ` +
        'Reduce it to one value in the method, for example with first(), last() or toArray()',
    );
  }

  uncopyable(key: CacheKey, { message }: UncopyableError): void {
    const collection = collectionOf(key);
    this.once(
      `uncopyable ${collection}`,
      `A value in the collection ${JSON.stringify(collection)} is not cached, because callers would share its state: ${message}. ` +
        'Return plain data instead, for example with toJSON(), toObject() or a DTO',
    );
  }

  unkeyableArguments(route: string, problem: string): void {
    this.once(
      `arguments ${route}`,
      `A request for ${route} was not cached, because an argument ${problem}. Pass the method only the data that it needs, such as an ID`,
    );
  }

  unkeyableUser(route: string, problem: string): void {
    this.once(
      `caller ${route}`,
      `A request for ${route} was not cached, because the method can read request.user and the session, and one of them ${problem}. ` +
        'Return what the method reads there, such as a role, from the option inputs of @Cached',
    );
  }

  changedLocals(route: string, locals: readonly string[]): void {
    const names = quoted(locals);
    this.once(
      `local ${route}`,
      `A response of ${route} was not cached, because ${names} changed while the method ran. ` +
        'A hit would not repeat that change for a template or an interceptor. Put the value in the result, or set it in a middleware or a guard. ' +
        `If no response depends on it, set ignoreLocals: [${names}] in @Cached`,
    );
  }

  changedHeaders(route: string, headers: readonly string[]): void {
    const names = quoted(headers);
    this.once(
      `header ${route}`,
      `A response of ${route} was not cached, because ${names} changed while the method ran, and a hit would not repeat that. ` +
        'Set such a header with @Header, or in a middleware, a guard or an interceptor. ' +
        `If the method sets its whole value, and every caller who shares the entry may receive it, set storeHeaders: [${names}] in @Cached`,
    );
  }

  synchronousMethod(route: string): void {
    this.once(
      `wrapper ${route}`,
      `A request for ${route} was not cached, because a decorator above @Cached may not expect a promise from the method. Declare the method async. If hits may skip that decorator, move it below @Cached instead`,
    );
  }

  bridgeCreated(): void {
    if (++this.bridgeCount === 2)
      this.logger.warn(
        'Two CacheModules or Keyv instances use the same CoherentCache. They share all keys, whatever their namespace, so one can return the values of the other. ' +
          'Register one CacheModule with isGlobal: true, and give the keys of each feature their own prefix',
      );
  }

  reservedCollection(route: string): void {
    this.once(
      `reserved ${route}`,
      `${route} is not cached, because its key would be in the collection "groups", which is reserved for cacheGroup. ` +
        'Give @Cached a key in another collection, such as "user-groups", and pass that key to mutate',
    );
  }

  uncacheableMethod(route: string, method: string): void {
    this.once(
      `method ${route}`,
      `@Cached on ${route} has no effect, because the route handles ${method}, and only GET and HEAD are cached. ` +
        'If the handler only reads, call CoherentCache.wrap in it, with a key that contains everything that the result depends on',
    );
  }

  /** Warns if the first request for a `scope: 'private'` route identifies no user. Later requests never warn. */
  privateRequest(options: object, user: string | undefined): void {
    const route = this.routesAwaitingUser.get(options);
    if (route === undefined) return;
    this.routesAwaitingUser.delete(options);
    if (user !== undefined) return;
    this.once(
      `user ${route}`,
      `A request for the private route ${route} was not cached, because the route's user function returned no valid ID. ` +
        'Check that the function reads the property that your guard sets, such as request.user.sub. ' +
        'If login is optional, return a fixed ID for requests without credentials: see "One entry per user" in docs/cache/users.md',
    );
  }

  bypassedForCookie(route: Route, name: string): void {
    this.explainMisses(route, name, this.missCauses.bypassedForCookie(route));
  }

  missed(route: Route, name: string, request: MissedRequest, isFresh: (key: CacheKey) => boolean): void {
    this.explainMisses(route, name, this.missCauses.missed(route, request, isFresh));
  }

  /** Returns the request headers that have caused most of the route's recent misses, if there are any. */
  headersBehindMisses(route: object | undefined): readonly string[] {
    return (route && this.missCauses.of(route)?.headers) ?? [];
  }

  private explainMisses({ vary }: Route, name: string, cause: MissCause | undefined): void {
    if (cause === undefined) return;
    if (cause.isCookie)
      this.once(
        `cookie ${name}`,
        `Most misses of ${name} are requests that bypass the cache because they have a Cookie header, which may be only an analytics cookie. ` +
          `If the response is the same for all users, set public: true in @Cached. Otherwise, set scope: 'private' and user`,
      );
    if (cause.inputs.length > 0) this.once(`inputs ${name}`, adviceOnInputs(name, cause.inputs));
    const undeclared = cause.headers.filter((header) => vary?.includes(header) !== true);
    if (undeclared.length > 0)
      this.once(
        `headers ${name}`,
        `Most misses of ${name} differ from a stored entry only by these request headers: ${undeclared.join(', ')}. ` +
          'If the response does not depend on a header, name it in ignoreHeaders, and leave it out of Vary. ' +
          'If it does, name it in the vary option of @Cached, which turns off this warning',
      );
  }

  private once(topic: string, text: string): void {
    if (this.given.has(topic) || this.given.size >= namesMax) return;
    this.given.add(topic);
    this.logger.warn(text);
  }
}

function adviceOnInputs(route: string, names: readonly string[]): string {
  const inStores = names.filter((name) => !/^(arguments|inputs|request)\b/.test(name));
  return (
    `${route} has almost no hits, because these inputs differ between its requests: ${quoted(names)}` +
    (inStores.length < names.length
      ? ". Give the method only the data that it needs, as with @Headers('accept-language'), or return only that from the option inputs of @Cached"
      : '') +
    (inStores.length > 0
      ? `. If no response depends on them, set ignoreLocals: [${quoted(inStores)}] in @Cached. Never list a tenant or a user, because others would receive its responses`
      : '')
  );
}

function quoted(names: readonly string[]): string {
  return names
    .slice(0, 10)
    .map((name) => JSON.stringify(name.slice(0, 100)))
    .join(', ');
}
