import type { CallAuthentication } from './call-authenticator.js';
import {
  ResponseTooLargeError,
  CallTimeoutError,
  type HttpResponse,
  type HttpCall,
  type HttpCaller,
} from './http-caller.js';
import { type Dispatcher, Pool } from './undici.js';

const responseBytesMax = 1024 * 1024;
const noBytes = Buffer.alloc(0);

export interface PoolCallerOptions {
  readonly baseUrl: string;
  /** The name of the receiving service, which is passed to `auth.sign`. */
  readonly receiver: string;
  readonly connections: number;
  readonly auth: CallAuthentication;
}

/**
 * An HTTP client with its own connection pool. Because pools are not shared, an invalidation or a heartbeat never
 * queues behind a request that is waiting for it.
 *
 * Writes wait for these calls, so each call uses only one `dispatch` and one timer. undici's `request` would create a
 * stream for every response, and `AbortSignal.timeout` would leave its timer running after the response has arrived.
 */
export class PoolCaller implements HttpCaller {
  private readonly pool: Pool;
  private readonly basePath: string;

  constructor(private readonly options: PoolCallerOptions) {
    const url = new URL(options.baseUrl);
    this.basePath = url.pathname.replace(/\/+$/, '');
    this.pool = new Pool(url.origin, {
      connections: options.connections,
      allowH2: false,
      pipelining: 1,
      // Disable undici's timeouts, because each call has one timeout for the whole exchange.
      headersTimeout: 0,
      bodyTimeout: 0,
    });
  }

  call(call: HttpCall): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      const path = this.basePath + call.path;
      const body = call.body === undefined ? noBytes : Buffer.from(JSON.stringify(call.body));
      const { auth, receiver } = this.options;
      const contentType = call.body === undefined ? undefined : { 'content-type': 'application/json' };
      const toSign = { method: call.method, path, receiver, body, isRepeatable: true };
      const send = (signature: Record<string, string> | undefined): void => {
        const headers = { ...contentType, ...call.headers, ...signature };
        this.pool.dispatch(
          { method: call.method, path, headers, body: call.body === undefined ? null : body },
          exchange,
        );
      };
      const exchange = new Exchange(call, resolve, reject, (rejection) => {
        if (auth === 'none') return false;
        const refusedWith = [rejection['www-authenticate'] ?? ''].flat().join(', ');
        const signature = auth.sign({ ...toSign, refusedWith });
        if (Object.keys(signature).length === 0) return false;
        send(signature);
        return true;
      });
      send(auth === 'none' ? undefined : auth.sign(toSign));
    });
  }

  async close(): Promise<void> {
    await this.pool.destroy();
  }
}

/** Tracks one call from its dispatch until it settles, and ensures that it settles only once. */
class Exchange implements Dispatcher.DispatchHandler {
  private readonly timer: NodeJS.Timeout;
  private readonly chunks: Buffer[] = [];
  private controller: Dispatcher.DispatchController | undefined;
  private status = 0;
  private headers: HttpResponse['headers'] = {};
  private bytes = 0;
  private isSettled = false;
  private isRepeated = false;

  constructor(
    call: HttpCall,
    private readonly resolve: (response: HttpResponse) => void,
    private readonly reject: (error: Error) => void,
    /** Signs the call again according to the 401 response, and resends it. Returns false if a retry would not help. */
    private readonly resend: (rejection: HttpResponse['headers']) => boolean,
  ) {
    this.timer = setTimeout(() => this.giveUp(new CallTimeoutError(call)), call.timeoutMs);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.controller = controller;
    // A call that timed out while it was waiting for a connection must not be sent.
    if (this.isSettled) controller.abort(new Error('the request was aborted before it was sent'));
  }

  onResponseStart(_controller: Dispatcher.DispatchController, status: number, headers: HttpResponse['headers']): void {
    this.status = status;
    this.headers = headers;
  }

  onResponseData(_controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.bytes += chunk.length;
    if (this.bytes <= responseBytesMax) this.chunks.push(chunk);
    else
      this.giveUp(
        new ResponseTooLargeError(`The response is larger than ${responseBytesMax} bytes; the rest was not read.`),
      );
  }

  onResponseEnd(): void {
    if (this.status === 401 && !this.isSettled && !this.isRepeated) {
      this.isRepeated = true;
      if (this.resend(this.headers)) {
        this.chunks.length = 0;
        this.bytes = 0;
        return;
      }
    }
    if (!this.settle()) return;
    const [first = noBytes] = this.chunks;
    const body = this.chunks.length > 1 ? Buffer.concat(this.chunks) : first;
    this.resolve({ status: this.status, headers: this.headers, body });
  }

  onResponseError(_controller: Dispatcher.DispatchController | undefined, error: Error): void {
    if (this.settle()) this.reject(error);
  }

  private giveUp(error: Error): void {
    if (!this.settle()) return;
    this.reject(error);
    this.controller?.abort(error);
  }

  private settle(): boolean {
    if (this.isSettled) return false;
    this.isSettled = true;
    clearTimeout(this.timer);
    return true;
  }
}
