export interface TransportCall {
  readonly method: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'DELETE';
  /** Path and query, percent-encoded, starting with `/`. */
  readonly path: string;
  /** Request headers with lower-case names. The caller sets `content-type`, and the transport sets `content-length`. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** The time limit for the whole call, including the response, in ms from now. Every call must have one. */
  readonly deadlineMs: number;
  /** Aborts the call before its deadline. */
  readonly signal?: AbortSignal;
  /** Whether the call repeats a late one. The services' transports then use a new connection. */
  readonly isRepeat?: boolean;
}

/** A complete response with any status. */
export interface TransportResponse {
  readonly status: number;
  /** Response headers with lower-case names. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Buffer;
}

/** The input of a `CallSigner`. `body` contains exactly the bytes that are sent. */
export interface CallToSign {
  method: string;
  path: string;
  receiver: string;
  body: Uint8Array;
  /** True if the transport signs the call again and retries it once after a 401 response. */
  isRepeatable?: boolean;
  /**
   * Set when the call is signed for a retry: the `WWW-Authenticate` header of the 401 response, or an empty string if
   * it had none.
   */
  refusedWith?: string;
}

/** Returns the headers that authenticate a call. It returns no headers if a retry would be rejected again. */
export type CallSigner = (call: CallToSign) => Record<string, string>;

/** The options that every transport has. A transport connects to exactly one peer. */
export interface TransportOptions {
  /** `http://host:port`, without a path. */
  readonly baseUrl: string;
  /** The peer's id. A signature is valid only for this receiver. */
  readonly receiver: string;
  /** Signs each call. Omit it if the peer does not require authentication. */
  readonly sign?: CallSigner;
  /** The maximum size of a response body in bytes. Default 16 MiB. */
  readonly answerBytesMax?: number;
}

/**
 * Sends requests to one peer over keep-alive connections.
 *
 * Use `UndiciTransport`, or in tests `MemoryTransport` from `./testing`. The store's services have transports of their
 * own, which use Nest's `HttpService`. All of them pass the same conformance suite, and give these guarantees:
 *
 * - `request` resolves for every HTTP status. Redirects are returned, not followed.
 * - `request` rejects with a `TransportError`, whose `definite` is true if the peer certainly did not execute the call.
 * - A call is never sent twice, with one exception. A signed call that is rejected with 401 had no effect, so the
 *   transport signs it again and retries it once.
 */
export interface HttpTransport {
  request(call: TransportCall): Promise<TransportResponse>;
  /** Closes the connections. Calls in flight fail with `definite: false`: the peer may have executed them. */
  close(): Promise<void>;
}
