import type { CachedResponse } from './cached-response.js';

/** The reason why a response must not be shared with other clients. */
export type UnshareableReason =
  'set-cookie' | 'cache-control' | 'vary' | 'status' | 'body' | 'uncopyable' | 'locals' | 'sent' | 'head' | 'header';

/** Describes each reason why a response must not be shared between clients, for logs and error messages. */
export const unshareableReasons = {
  'set-cookie': 'the handler sets a cookie or changes the session, which is meant for one client',
  'cache-control': 'the handler marks the response as private or no-store',
  vary: 'its Vary header is *, or names a header that was not yet part of the key',
  status: 'its status code is not cacheable',
  body: 'its body is a stream that failed, is longer than streamBytesMax, or cannot be read twice',
  uncopyable: 'it contains an object that cannot be copied',
  locals: 'the handler changes res.locals or the request, which a template or an outer interceptor may read',
  sent: 'the response was sent before the handler returned',
  head: 'the handler returned no body for HEAD, and GET may need one',
  header: 'the load sets a header that may belong to one caller',
} as const satisfies Record<UnshareableReason, string>;

/**
 * Carries a response that must not be shared. It is thrown like an error so that the cache stores nothing. The request
 * that ran the load receives the response, and each request that waited for the same load runs the handler itself.
 */
export class UnshareableResponse extends Error {
  override readonly name = 'UnshareableResponse';

  constructor(
    readonly because: UnshareableReason,
    /** The request that the response belongs to. */
    readonly request: object,
    readonly result: unknown,
    readonly status?: number,
  ) {
    super(`The response cannot be shared: ${unshareableReasons[because]}.`);
  }
}

export interface ResponseFacts {
  /** The status and headers that the handler set while it ran. */
  readonly set: CachedResponse | undefined;
  readonly status: number;
  /** The `Cache-Control` value from the handler or from the route's `@Header`. */
  readonly cacheControl: string | undefined;
  readonly isPrivateEntry: boolean;
}

/**
 * Returns the reason why the response must not be shared, or undefined if it may be stored and served to other clients.
 */
export function whyUnshareable({
  set,
  status,
  cacheControl,
  isPrivateEntry,
}: ResponseFacts): UnshareableReason | undefined {
  if (set?.headers.get('set-cookie') !== undefined) return 'set-cookie';
  if (directive(cacheControl, 'no-store') || (!isPrivateEntry && directive(cacheControl, 'private')))
    return 'cache-control';
  return isCacheableStatus(status) ? undefined : 'status';
}

/**
 * Checks whether the header contains a directive. Directives are case-insensitive and may have an argument (RFC 9111
 * §5.2).
 */
function directive(cacheControl: string | undefined, name: string): boolean {
  return cacheControl !== undefined && new RegExp(`(?:^|[\\s,])${name}(?:$|[\\s,=])`, 'i').test(cacheControl);
}

/**
 * Whether a response with this status is cacheable. A 206 depends on the range of one request, and a 304 on its
 * precondition. An error other than 404 and 410 may be gone by the next request.
 */
export function isCacheableStatus(status: number): boolean {
  if (status === 206 || status === 304) return false;
  return (status >= 200 && status < 400) || status === 404 || status === 410;
}
