import type { HttpTransport, TransportResponse, TransportCall, TransportOptions } from './http-transport.js';
import {
  errorBeforeSending,
  longestTimerMs,
  originOf,
  prepareCall,
  type PreparedCall,
  prepareRetry,
  responseBytesMaxDefault,
} from './prepare-call.js';
import {
  CallAbortedError,
  type CallTarget,
  ConnectionFailedError,
  DeadlineExceededError,
  type TransportError,
  UnexpectedAnswerError,
} from './transport-error.js';
import { type Dispatcher, Pool } from './undici.js';

export interface UndiciTransportOptions extends TransportOptions {
  /**
   * The maximum number of connections to the peer. Further calls are queued, and their deadlines keep running. Default
   * 128.
   */
  readonly connections?: number;
}

/** How long an idle connection stays open. It is shorter than the store's keep-alive timeout of 75 s. */
const keepAliveMs = 60_000;

/**
 * An `HttpTransport` for hot paths. It uses an undici pool of keep-alive connections, with one request at a time on
 * each.
 *
 * A failed request is known not to have reached the server only if undici had not yet assigned it a connection. After
 * that, bytes may have been sent, even if the socket was already dead.
 */
export class UndiciTransport implements HttpTransport {
  private readonly pool: Pool;

  constructor(private readonly options: UndiciTransportOptions) {
    this.pool = new Pool(originOf(options.baseUrl), {
      connections: options.connections ?? 128,
      allowH2: false,
      // Pipelining is off. When a connection breaks, undici resends the pipelined requests after the first one, even if
      // they are not idempotent.
      pipelining: 1,
      keepAliveTimeout: keepAliveMs,
      keepAliveMaxTimeout: keepAliveMs,
      // Each call has its own deadline timer, so undici's per-phase timers would only add overhead.
      headersTimeout: 0,
      bodyTimeout: 0,
    });
  }

  request(call: TransportCall): Promise<TransportResponse> {
    const target: CallTarget = { method: call.method, path: call.path, receiver: this.options.receiver };
    const error = errorBeforeSending(call, target);
    if (error !== undefined) return Promise.reject(error);
    const prepared = prepareCall(call, this.options);
    return new Promise((resolve, reject) => {
      const bytesMax = this.options.answerBytesMax ?? responseBytesMaxDefault;
      const exchange = new Exchange(target, call, bytesMax, resolve, reject, (rejection) => {
        const retry = prepareRetry(call, this.options, rejection);
        if (retry !== undefined) this.send(call, retry, exchange);
        return retry !== undefined;
      });
      this.send(call, prepared, exchange);
    });
  }

  close(): Promise<void> {
    return this.pool.destroy();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private send({ method, path }: TransportCall, { headers, body }: PreparedCall, exchange: Exchange): void {
    this.pool.dispatch({ method, path, headers, body: body ?? null }, exchange);
  }
}

/** Tracks one call from its dispatch until its promise settles, which happens exactly once. */
class Exchange implements Dispatcher.DispatchHandler {
  private readonly timer: NodeJS.Timeout;
  private readonly chunks: Buffer[] = [];
  private controller: Dispatcher.DispatchController | undefined;
  private status = 0;
  private headers: TransportResponse['headers'] = {};
  private bytes = 0;
  private settled = false;
  private isRepeated = false;

  constructor(
    private readonly target: CallTarget,
    private readonly call: TransportCall,
    private readonly bytesMax: number,
    private readonly resolve: (response: TransportResponse) => void,
    private readonly reject: (error: TransportError) => void,
    /**
     * After a 401, re-signs the call for its `WWW-Authenticate` challenge and resends it. False if that cannot help.
     */
    private readonly resend: (rejection: TransportResponse['headers']) => boolean,
  ) {
    this.timer = setTimeout(this.onDeadline, Math.min(call.deadlineMs, longestTimerMs));
    call.signal?.addEventListener('abort', this.onAbort, { once: true });
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    // A call that timed out or was aborted while it waited for a connection must not be sent.
    if (this.settled) controller.abort(new Error('aborted before it was sent'));
    else this.controller = controller;
  }

  onResponseStart(
    _controller: Dispatcher.DispatchController,
    status: number,
    headers: TransportResponse['headers'],
  ): void {
    this.status = status;
    this.headers = headers;
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.bytes += chunk.length;
    if (this.bytes > this.bytesMax) {
      const reason = `its body is longer than ${this.bytesMax} bytes`;
      this.fail(new UnexpectedAnswerError(this.target, { status: this.status, reason, definite: false }));
      controller.abort(new Error(reason));
      return;
    }
    this.chunks.push(chunk);
  }

  onResponseEnd(): void {
    if (this.status === 401 && this.isResent()) return;
    // undici does not call this method for an informational (1xx) response. It waits for the final response.
    if (!this.settle()) return;
    const [first] = this.chunks;
    const body = this.chunks.length === 1 && first !== undefined ? first : Buffer.concat(this.chunks);
    this.resolve({ status: this.status, headers: this.headers, body });
  }

  onResponseError(_controller: Dispatcher.DispatchController | undefined, cause: Error): void {
    this.fail(new ConnectionFailedError(this.target, { definite: this.controller === undefined, cause }));
  }

  private readonly onDeadline = (): void => {
    const definite = this.controller === undefined;
    this.fail(new DeadlineExceededError(this.target, { deadlineMs: this.call.deadlineMs, definite }));
    this.controller?.abort(new Error('deadline exceeded'));
  };

  private readonly onAbort = (): void => {
    const definite = this.controller === undefined;
    this.fail(new CallAbortedError(this.target, { definite, cause: this.call.signal?.reason }));
    this.controller?.abort(new Error('aborted by the caller'));
  };

  private isResent(): boolean {
    if (this.settled || this.isRepeated) return false;
    const { controller } = this;
    this.isRepeated = true;
    // The request that got the 401 had no effect, so a failure counts as "not executed" until the retry is sent.
    this.controller = undefined;
    if (this.resend(this.headers)) {
      this.chunks.length = 0;
      this.bytes = 0;
      return true;
    }
    this.controller = controller;
    return false;
  }

  private fail(error: TransportError): void {
    if (this.settle()) this.reject(error);
  }

  private settle(): boolean {
    if (this.settled) return false;
    this.settled = true;
    clearTimeout(this.timer);
    this.call.signal?.removeEventListener('abort', this.onAbort);
    return true;
  }
}
