import { StreamCaller } from '@quorumkit/leader/internal';
import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportAnswer,
  type TransportCall,
} from '@toystore/contracts';
import { isTracing } from '@toystore/domain/tracing';
import { traceCall } from '../tracing/call-spans.js';
import { Deadlines } from './deadlines.js';

/** A label in the stream's authentication handshake, so that the key for one kind of stream cannot open another. */
export const callStreamPurpose = 'calls of the store';
export const callStreamPath = '/calls/stream';

export interface StreamTransportOptions {
  readonly baseUrl: string;
  /** The id of the process that is called. */
  readonly receiver: string;
  /** The id of this process. */
  readonly self: string;
  /** Derives a key for the given purpose from the cluster secret. */
  readonly deriveKey: (purpose: string) => Uint8Array;
  /** Returns true for calls to send over the persistent connection. The others are sent as HTTP requests. */
  readonly takes: (call: Pick<TransportCall, 'method' | 'path'>) => boolean;
  /** If true, each call is sent immediately, instead of together with the other calls of the same event loop turn. */
  readonly sendsAtOnce?: boolean;
  /** The fallback, used if `takes` returns false or the persistent connection is not open. `close` closes it too. */
  readonly http: HttpTransport;
}

/** The time within which a live process is expected to respond to at least one call, in ms. */
const silentMs = 1_000;

const deadlines = new Deadlines();
const nothing = Buffer.alloc(0);
/**
 * The status with which a process of another release reports that it does not serve this call on streams. The call is
 * then sent over HTTP.
 */
const notServed = 0;

/** Multiplexes calls to one process on a persistent connection, with the same responses and errors as over HTTP. */
export class StreamTransport implements HttpTransport {
  private readonly stream: StreamCaller;
  private respondedAt = -Infinity;

  constructor(private readonly options: StreamTransportOptions) {
    const { baseUrl, receiver, self, deriveKey, sendsAtOnce } = options;
    this.stream = new StreamCaller({
      baseUrl,
      path: callStreamPath,
      secret: deriveKey(callStreamPurpose),
      parties: { purpose: callStreamPurpose, caller: self, host: receiver },
      now: () => performance.now(),
      sendsAtOnce,
    });
  }

  request(call: TransportCall): Promise<TransportAnswer> {
    return isTracing ? traceCall(call, this.options.receiver, (traced) => this.route(traced)) : this.route(call);
  }

  private route(call: TransportCall): Promise<TransportAnswer> {
    const { takes, http } = this.options;
    const isStreamed = takes(call) && call.deadlineMs > 0 && call.signal?.aborted !== true && this.isReady;
    return isStreamed ? this.send(call) : http.request(call);
  }

  /** Whether the persistent connection is open. If it is not, reading this property starts to open it. */
  get isReady(): boolean {
    return this.stream.isReady;
  }

  async close(): Promise<void> {
    this.stream.close();
    await this.options.http.close();
  }

  private send(call: TransportCall): Promise<TransportAnswer> {
    const { method, path, headers = {}, body = nothing, deadlineMs, signal } = call;
    const { http, receiver } = this.options;
    const target = { method, path, receiver };
    const startedAt = performance.now();
    return new Promise((resolve, reject) => {
      const settled = (): void => {
        forget();
        signal?.removeEventListener('abort', abort);
      };
      const giveUp = (error: Error): void => {
        settled();
        this.stream.cancel(id);
        reject(error);
        this.closeIfUnresponsive(startedAt, error);
      };
      const abort = (): void => giveUp(new CallAbortedError(target, { definite: false, cause: signal?.reason }));
      const forget = deadlines.after(deadlineMs, () =>
        giveUp(new DeadlineExceededError(target, { deadlineMs, definite: false })),
      );
      signal?.addEventListener('abort', abort, { once: true });
      const bytes = typeof body === 'string' ? Buffer.from(body) : body;
      const id = this.stream.call(JSON.stringify([method, path, headers]), bytes, {
        answered: (head, response) => {
          settled();
          this.respondedAt = performance.now();
          const [status, responseHeaders] = JSON.parse(head) as [number, TransportAnswer['headers']];
          if (status !== notServed) resolve({ status, headers: responseHeaders, body: response });
          else resolve(http.request({ ...call, deadlineMs: deadlineMs - (performance.now() - startedAt) }));
        },
        failed: (cause) => {
          settled();
          reject(new ConnectionFailedError(target, { definite: false, cause }));
        },
      });
    });
  }

  /**
   * Closes the stream if a call was abandoned after at least `silentMs` without any response on the stream. A peer can
   * disappear without closing the connection, for example when its machine loses power or a firewall drops the
   * connection's state. The operating system takes minutes to notice, and every call would time out until then. Later
   * calls use HTTP until a new stream is open.
   */
  private closeIfUnresponsive(since: number, why: Error): void {
    if (this.respondedAt < since && performance.now() - since >= silentMs) this.stream.giveUp(why);
  }
}
