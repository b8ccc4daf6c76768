import type { IncomingMessage, ServerResponse } from 'node:http';

import type { CallAuthenticator } from '../calls/call-authenticator.js';
import { sessionOf } from '../core/lease.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { hasValidCapability } from './capability.js';
import { invalidationHeaders, parseInvalidation, type InvalidationRequest } from './invalidation-request.js';

/** The options of `createRawInvalidation`. */
export interface RawInvalidationOptions {
  /**
   * Throws if a call is not authentic. Pass the function that verifies every call on this listener: `auth.verify`, or
   * the check that the application's own guard uses. With `'none'`, the request must carry the capability: the
   * secret token that this cache shares with the owner of its data.
   *
   * A call that this function accepts is not verified again. A call that it rejects goes to the framework, which
   * verifies it a second time.
   */
  readonly verify: NonNullable<CallAuthenticator['verify']> | 'none';
  /** Called after each response. Use it for logging, because the framework's hooks do not see these requests. */
  readonly answered?: (request: IncomingMessage, response: ServerResponse, written: { readonly status: 204 }) => void;
}

/**
 * Creates a function that handles the owner's DELETE requests in front of the framework. Each write waits for these
 * requests, and the framework roughly doubles their latency.
 *
 * Call the function in the `request` handler of the internal listener's HTTP server, for example in a Fastify
 * `serverFactory`. It has the same effect and sends the same response as {@link CacheInvalidationModule}, which must
 * still be mounted behind it.
 *
 * The function handles only a DELETE request for one key that has its version in the query, has no body, and passes
 * `verify`. It leaves all other requests to the framework, including those that must be rejected, so that error
 * responses come from one place. It handles nothing for a cache that uses `acrossInstances`.
 *
 * @returns A function that returns `true` if it has responded. If it returns `false`, pass the request to the
 * framework.
 */
export function createRawInvalidation(
  cache: CoherentCache,
  { verify, answered }: RawInvalidationOptions,
): (request: IncomingMessage, response: ServerResponse) => boolean {
  return (request, response) => {
    // If the cache spans several application instances, an invalidation must wait for all of them and may fail, so
    // leave it to the Nest controller.
    if (cache.runtime.instances !== undefined) return false;
    const invalidation = readInvalidation(request);
    if (invalidation === undefined) return false;
    // Check the cache's secret token (`capability`) before `verify`. A call that `verify` has accepted cannot be passed
    // on to the framework, because a second verification would reject it as a replay.
    const capability = request.headers[invalidationHeaders.capability];
    if (verify === 'none' && capability === undefined) return false;
    if (!hasValidCapability(cache.runtime, capability)) return false;
    if (verify !== 'none' && !isAuthorized(verify, request)) return false;
    const applied = cache.invalidate(invalidation.key, invalidation.version);
    const session = sessionOf(cache.runtime.state.lease) ?? 'none';
    response.writeHead(204, [invalidationHeaders.applied, applied, invalidationHeaders.session, session]);
    response.end();
    answered?.(request, response, { status: 204 });
    return true;
  };
}

/**
 * Matches an invalidation's path exactly as `invalidationPath` formats it. The pattern allows no character that needs
 * decoding, so no router can interpret a matching path differently.
 */
const target = /^\/cache\/([\w.~!*'()-]+)\/([\w.~!*'()-]+)\?epoch=(\d+)&sequence=(\d+)$/;

function readInvalidation({ method, url = '', headers }: IncomingMessage): InvalidationRequest | undefined {
  if (method !== 'DELETE') return undefined;
  if (headers['content-length'] !== undefined || headers['transfer-encoding'] !== undefined) return undefined;
  const match = target.exec(url);
  if (match === null) return undefined;
  const [, collection = '', name = '', epoch = '', sequence = ''] = match;
  const parsed = parseInvalidation({
    method,
    url,
    headers,
    params: { collection, name },
    query: { epoch, sequence },
  });
  return parsed.ok ? parsed.value : undefined;
}

const noBody = new Uint8Array(0);

function isAuthorized(verify: NonNullable<CallAuthenticator['verify']>, request: IncomingMessage): boolean {
  const { method = '', url = '', headers } = request;
  try {
    verify({ method, path: url, headers, body: noBody });
    return true;
  } catch {
    // Authentication failed. Pass the request on to Nest, which also rejects it, logs it and runs exception filters.
    return false;
  }
}
