/** The reason why a result must not be shared with other clients. */
export type UnshareableReason = keyof typeof unshareableReasons;

/** Describes each reason why a result must not be shared between clients, for logs and error messages. */
export const unshareableReasons = {
  'set-cookie': 'the response sets a cookie or changes the session, which is meant for one client',
  'cache-control': 'the response is marked as private or no-store',
  vary: 'its Vary header is *, or names a header that was not yet part of the key',
  store: 'the method reads an async store that was not yet part of the key',
  status: 'the method changes the status',
  header: 'the method changes a header that storeHeaders does not list',
  locals: 'the method changes the request, res.locals, an argument or an async store, which other code may read',
  body: 'it is a stream that failed, is longer than streamBytesMax, or cannot be copied or read twice',
  uncopyable: 'it contains an object that cannot be copied',
  ended: 'the request ended before the method returned',
  head: 'the method returned no body for HEAD, and GET may need one',
  unapproved: 'a later step of the request that loaded it failed, or kept it from other clients',
} as const;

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
