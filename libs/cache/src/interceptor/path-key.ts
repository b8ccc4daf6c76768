import { HOST_METADATA, PATH_METADATA } from '@nestjs/common/constants.js';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import { cacheKey, variantOf, type CacheKey } from '../core/cache-key.js';
import type { RouteOptions } from '../serving/look-up-terms.js';

/** The second segment of the cache key for a path with only one segment: `/toys` has the key `toys/index`. */
const indexName = 'index';

const urlLengthMax = 1_024;

type Part = { readonly text: string } | { readonly parameter: string };

/** The path and the host that a handler's decorators declare. */
interface DeclaredRoute {
  readonly parts: readonly Part[];
  readonly isForHost: boolean;
}

interface Handler {
  readonly methodName: string | symbol;
  readonly controller: object;
  /** The method's current function, which includes the wrappers of decorators above `@Cached`. */
  readonly handler: object;
  /** The method's function as `@Cached` left it. */
  readonly decorated: object;
  place?: DeclaredRoute | 'unusable';
}

const handlers = new WeakMap<RouteOptions, Handler>();

/**
 * Records the handler of a `@Cached` route. The route's path is read later, because a `@Get` above `@Cached` has not
 * been applied yet.
 */
export function rememberHandler(options: RouteOptions, handler: Omit<Handler, 'place'>): void {
  handlers.set(options, handler);
}

export function handlerOf(options: RouteOptions): Omit<Handler, 'place'> | undefined {
  return handlers.get(options);
}

/**
 * Whether the route's path can be used as its key. It cannot if it contains anything but literal segments and whole
 * parameters, if it starts with a parameter, or if the controller inherits the handler.
 */
export function hasPathKey(options: RouteOptions, controller: object): boolean {
  return handlers.get(options)?.controller === controller && placeOf(options) !== undefined;
}

/**
 * Returns the key of a route without the `key` option. This is the path that the controller and the handler declare,
 * with the parameters filled in, such as `toys/tux`. The application's prefixes are not included.
 *
 * Each URL is stored as its own variant of that key.
 */
export function pathKey(
  options: RouteOptions,
  { params, headers, originalUrl, url }: Pick<IncomingRequest, 'params' | 'headers' | 'originalUrl' | 'url'>,
): CacheKey | undefined {
  const place = placeOf(options);
  const requested = originalUrl ?? url;
  if (place === undefined || requested.length > urlLengthMax) return undefined;
  const { parts } = place;
  let name = parts.length < 2 ? indexName : textOf(parts[1] as Part, params);
  for (let offset = 2; offset < parts.length; offset++) name += `/${textOf(parts[offset] as Part, params)}`;
  const host = place.isForHost ? `//${String(headers['host'])}` : '';
  const key = cacheKey(parts[0] === undefined ? indexName : textOf(parts[0], params), name);
  return key.includes('\n') ? undefined : variantOf(key, `${host}${requested}`);
}

function textOf(part: Part, params: IncomingRequest['params']): string {
  return 'text' in part ? part.text : (params[part.parameter] ?? '');
}

/** Returns the collection (the first key segment) of a route without the `key` option. */
export function pathCollection(options: RouteOptions): string | undefined {
  const parts = placeOf(options)?.parts;
  return parts && (parts[0] !== undefined && 'text' in parts[0] ? parts[0].text : indexName);
}

function placeOf(options: RouteOptions): DeclaredRoute | undefined {
  const found = handlers.get(options);
  if (found === undefined) return undefined;
  found.place ??= readPlace(found) ?? 'unusable';
  return found.place === 'unusable' ? undefined : found.place;
}

const wholeParameter = /^:([A-Za-z_]\w*)$/;
const plainText = /^[\w.~@-]+$/;

function readPlace({ controller, handler }: Handler): DeclaredRoute | undefined {
  const parts: Part[] = [];
  for (const target of [controller, handler]) {
    const path: unknown = Reflect.getMetadata(PATH_METADATA, target) ?? '';
    if (typeof path !== 'string') return undefined;
    for (const text of path.split('/').filter((each) => each !== '')) {
      const parameter = wholeParameter.exec(text)?.[1];
      if (parameter === undefined && !plainText.test(text)) return undefined;
      parts.push(parameter === undefined ? { text } : { parameter });
    }
  }
  // The first path segment becomes the key's collection. It must be a literal, so that a write can invalidate the whole
  // collection.
  if (parts[0] !== undefined && 'parameter' in parts[0]) return undefined;
  return { parts, isForHost: Reflect.getMetadata(HOST_METADATA, controller) !== undefined };
}
