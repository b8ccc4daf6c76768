import { AdaptiveTimeout, StreamCaller } from '@quorumkit/leader/internal';
import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportResponse,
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

/** The time within which a live process is expected to respond to at least one call. */
const silenceRange = { minMs: 1_000, maxMs: 4_000 };

const deadlines = new Deadlines();
const nothing = Buffer.alloc(0);

/** Multiplexes calls to one process on a persistent connection, with the same responses and errors as over HTTP. */
export class StreamTransport implements HttpTransport {
  private readonly stream: StreamCaller;
  private readonly silence = new AdaptiveTimeout(silenceRange);
  /** Since when calls have been waiting on the stream without any response. */
  private silentSince = 0;
  private respondedAt = -Infinity;
  /** How long abandoned calls have waited since the last response. Each alone may be too short to reveal a dead stream. */
  private abandonedMs = 0;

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

  request(call: TransportCall): Promise<TransportResponse> {
    return isTracing ? traceCall(call, this.options.receiver, (traced) => this.route(traced)) : this.route(call);
  }

  private route(call: TransportCall): Promise<TransportResponse> {
    const { takes, http } = this.options;
    // A stream that keeps responding is alive, and its peer is only busy. A new connection would add to that load.
    const isSuspect = call.isRepeat === true && performance.now() - this.respondedAt >= silenceRange.minMs;
    const isStreamed =
      takes(call) &&
      !isSuspect &&
      call.deadlineMs > 0 &&
      call.signal?.aborted !== true &&
      this.isReady &&
      !this.isSilent;
    return isStreamed ? this.send(call) : http.request(call);
  }

  /** Whether the persistent connection is open. If it is not, reading this property starts to open it. */
  get isReady(): boolean {
    return this.stream.isReady;
  }

  /** @internal Closes the stream unless a call is waiting on it. The next call opens a new one. */
  closeIfIdle(): void {
    if (this.stream.inFlight === 0) this.stream.giveUp(new Error('another connection to the peer has failed'));
  }

  async close(): Promise<void> {
    this.stream.close();
    await this.options.http.close();
  }

  private send(call: TransportCall): Promise<TransportResponse> {
    const { method, path, headers = {}, body = nothing, deadlineMs, signal } = call;
    const target = { method, path, receiver: this.options.receiver };
    const startedAt = performance.now();
    if (this.stream.inFlight === 0) this.silentSince = startedAt - this.abandonedMs;
    return new Promise((resolve, reject) => {
      const settled = (): void => {
        forget();
        signal?.removeEventListener('abort', abort);
      };
      const giveUp = (error: Error): void => {
        settled();
        const { isSilent } = this;
        this.stream.cancel(id);
        reject(error);
        this.abandonedMs = isSilent ? 0 : performance.now() - this.silentSince;
        if (isSilent) this.stream.giveUp(error);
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
          this.silentSince = this.respondedAt = performance.now();
          this.abandonedMs = 0;
          this.silence.responded(this.silentSince - startedAt);
          const [status, responseHeaders] = JSON.parse(head) as [number, TransportResponse['headers']];
          resolve({ status, headers: responseHeaders, body: response });
        },
        failed: (cause) => {
          settled();
          reject(new ConnectionFailedError(target, { definite: false, cause }));
        },
      });
    });
  }

  /**
   * A peer can disappear without closing the connection, for example when its machine loses power or a firewall drops
   * the connection's state, and the operating system takes minutes to notice. While the stream is silent, new calls use
   * HTTP. The stream is closed only when one of its calls is abandoned, because the peer may only be slow.
   */
  private get isSilent(): boolean {
    return this.stream.inFlight > 0 && performance.now() - this.silentSince >= this.silence.ms;
  }
}
