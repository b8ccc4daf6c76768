import type { CallHandler } from '@nestjs/common';
import { lastValueFrom, map, type Observable } from 'rxjs';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import type { CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import {
  UnshareableResponse,
  whyUnshareable,
  type UnshareableReason,
} from '../serving/response/unshareable-response.js';
import type { ResponseRecord } from '../serving/response/cached-response.js';
import {
  isReadOnce,
  isStreamedBody,
  bufferStream,
  BufferedStream,
  destroyBody,
} from '../serving/response/streamed-body.js';
import type { LoadedResponse } from '../serving/load-result.js';
import { loadedFrom, Versioned } from '../serving/loaded.js';
import type { CachedOptions } from './cached.decorator.js';
import { callerHeadersIn } from './caller-headers.js';
import { nodeRequestOf } from './node-request.js';
import { identityIn, noteMiss, routeNameOf } from './request-key.js';
import type { RequestState } from './request-state.js';
import { learnVary } from './route-headers.js';
import { HandlerCall, type CallingRequest } from './unwrapped-handler.js';

export interface Exchange extends CallingRequest {
  readonly request: IncomingRequest;
  readonly response: unknown;
  readonly options: CachedOptions;
  readonly record: ResponseRecord;
  /** The snapshot is taken on first access, and also applies if the handler runs again. */
  readonly state: RequestState;
  /** The `Cache-Control` value from the route's `@Header`. */
  readonly declaredCacheControl: string | undefined;
  /** True if the default of `Cache-Control` must wait for the route's interceptors, which may set their own lifetime. */
  readonly defersCacheControl: boolean;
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
  const { record, state, options, response } = exchange;
  const request = nodeRequestOf(exchange.request);
  // An outer timeout may have responded while this load waited for its turn.
  if (!exchange.hasResponded && record.isSent) throw new UnshareableResponse('sent', request, undefined);
  noteMiss(runtime, options, exchange.request, key);
  record.begin();
  const statusBefore = record.status;
  const identityBefore = identityIn(exchange.request, {});
  const result: unknown = await lastValueFrom(handlerResult(exchange, next));
  const set = exchange.hasResponded ? undefined : record.changes();
  const because = reasonNotToShare(exchange, { result, set, statusBefore }) ?? reasonInState(runtime, state, options);
  if (because !== undefined) {
    if (exchange.hasResponded) destroyBody(result);
    throw new UnshareableResponse(because, request, result, record.status);
  }
  if (!exchange.hasResponded && !learnVary(runtime, { key, options, response, varyBefore: record.varyBefore, set }))
    throw new UnshareableResponse('vary', request, result);
  // An inner interceptor may set `request.user`, or remove the credentials that it has used.
  const caller = (identityBefore ?? identityIn(exchange.request, {})) === undefined ? 'anonymous' : 'identified';
  const names = callerHeadersIn(set, options, caller);
  const callerHeaders = names.length === 0 ? undefined : { names, route: routeNameOf(options), result };
  const loaded = { ...loadedFrom(result), callerHeaders };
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
export function handlerResult(
  exchange: Exchange,
  next: CallHandler,
  call = new HandlerCall(exchange),
): Observable<unknown> {
  return call.run(() => next.handle()).pipe(map((result: unknown) => call.rewrap(result)));
}

interface HandlerOutcome {
  readonly result: unknown;
  readonly set: LoadedResponse['response'];
  readonly statusBefore: number;
}

function reasonNotToShare(
  { request, record, options, declaredCacheControl, hasResponded }: Exchange,
  { result, set, statusBefore }: HandlerOutcome,
): UnshareableReason | undefined {
  const { status } = record;
  if (request.method === 'HEAD' && isEmpty(result)) return 'head';
  // A background load cannot record a status, so it must not store the body that belongs to one. A 304 is the status of
  // the stale response.
  if (hasResponded) return status === statusBefore || status === 304 ? undefined : 'status';
  if (record.isSent) return 'sent';
  const cacheControl = set?.headers.get('cache-control')?.toString() ?? declaredCacheControl;
  return whyUnshareable({ set, status, cacheControl, isPrivateEntry: options.scope === 'private' });
}

function reasonInState(
  runtime: CacheRuntime,
  state: RequestState,
  options: CachedOptions,
): UnshareableReason | undefined {
  if (state.hasNewCookie()) return 'set-cookie';
  const locals = state.changedLocals(runtime);
  if (locals.length === 0) return undefined;
  runtime.advice.changedLocals(options, routeNameOf(options), locals);
  return 'locals';
}

function isEmpty(result: unknown): boolean {
  const value: unknown = result instanceof Versioned ? result.value : result;
  return value === undefined || value === null || (value as { readonly length?: unknown }).length === 0;
}
