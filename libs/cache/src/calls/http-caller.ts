/** A request that an `HttpCaller` sends. */
export interface HttpCall {
  readonly method: 'DELETE' | 'POST' | 'PUT';
  /** The path and query, relative to the base URL. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON. */
  readonly body?: unknown;
  readonly timeoutMs: number;
}

/** The response to an `HttpCall`. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Buffer;
}

/**
 * A client for calls to another service. Production code uses a pool of keep-alive connections, and tests use an
 * in-memory implementation. `call` rejects if no response arrives in time.
 */
export interface HttpCaller {
  call(call: HttpCall): Promise<HttpResponse>;
  close(): Promise<void>;
}

export class ResponseTooLargeError extends Error {
  override readonly name = 'AnswerTooLargeError';
  readonly code = 'answer_too_large';
  readonly definite = false;
}

/** No complete response arrived before the timeout. The server may still have executed the request. */
export class CallTimeoutError extends Error {
  override readonly name = 'CallTimeoutError';
  readonly code = 'call_timeout';
  readonly definite = false;

  constructor({ method, path, timeoutMs }: HttpCall) {
    super(
      `${method} ${path} received no complete response within ${timeoutMs} ms. The request may have been executed.`,
    );
  }
}
