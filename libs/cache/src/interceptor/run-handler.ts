import type { CallHandler } from '@nestjs/common';
import { lastValueFrom, map, type Observable } from 'rxjs';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import type { CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { UnshareableResponse, whyUnshareable } from '../serving/response/unshareable-response.js';
import type { ResponseRecord } from '../serving/response/cached-response.js';
import {
  isReadOnce,
  isStreamedBody,
  bufferStream,
  BufferedStream,
  destroyBody,
} from '../serving/response/streamed-body.js';
import type { LoadedResponse } from '../serving/load-result.js';
import { loadedFrom } from '../serving/loaded.js';
import type { CachedOptions } from './cached.decorator.js';
import { nodeRequestOf } from './node-request.js';
import { noteMiss } from './request-key.js';
import { learnVary } from './route-headers.js';
import { HandlerCall } from './unwrapped-handler.js';

export interface Exchange {
  readonly request: IncomingRequest;
  readonly response: unknown;
  readonly options: CachedOptions;
  readonly record: ResponseRecord;
  /** The `Cache-Control` value from the route's `@Header`. */
  readonly declaredCacheControl: string | undefined;
  /**
   * True if the request has already been served. The handler then runs only to refresh the entry, and has no response
   * on which to set a status or headers.
   */
  hasResponded: boolean;
}

/**
 * Runs the route handler to load the entry for `key`, and returns a result that can be shared with other requests.
 *
 * @throws UnshareableResponse if the response cannot be shared, or the error that the handler throws.
 */
export async function runHandler(
  runtime: CacheRuntime,
  exchange: Exchange,
  next: CallHandler,
  key: CacheKey,
): Promise<LoadedResponse> {
  const { record, options, response } = exchange;
  const request = nodeRequestOf(exchange.request);
  noteMiss(runtime, options, exchange.request, key);
  record.begin();
  const result: unknown = await lastValueFrom(handlerResult(exchange, next));
  const set = exchange.hasResponded ? undefined : record.changes();
  const because = exchange.hasResponded ? undefined : whyUnshareable(factsOf(exchange, set));
  if (because !== undefined) throw new UnshareableResponse(because, request, result, record.status);
  if (!exchange.hasResponded && !learnVary(runtime, { key, options, response, varyBefore: record.varyBefore, set }))
    throw new UnshareableResponse('vary', request, result);
  const loaded = loadedFrom(result);
  if (loaded.absent === true) return loaded;
  const { value } = loaded;
  if (!isReadOnce(value)) return { ...loaded, response: set };
  const body = isStreamedBody(value) ? await bufferStream(value, runtime.config.streamBytesMax) : value;
  if (body instanceof BufferedStream) return { ...loaded, value: body, response: set };
  if (exchange.hasResponded) destroyBody(body);
  throw new UnshareableResponse('body', request, body);
}

/**
 * Runs the handler through the inner interceptors. They see the plain value, so if the handler wrapped its result with
 * `versioned()` or `absent()`, that wrapper is restored afterwards.
 */
export function handlerResult({ options }: Exchange, next: CallHandler): Observable<unknown> {
  const call = new HandlerCall(options);
  return call.run(() => next.handle()).pipe(map((result: unknown) => call.rewrap(result)));
}

function factsOf({ record, options, declaredCacheControl }: Exchange, set: LoadedResponse['response']) {
  const cacheControl = set?.headers.get('cache-control');
  return {
    set,
    status: record.status,
    cacheControl: cacheControl === undefined ? declaredCacheControl : String(cacheControl),
    isPrivateEntry: options.scope === 'private',
  };
}
