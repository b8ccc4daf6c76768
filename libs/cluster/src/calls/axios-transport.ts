import * as http from 'node:http';
import * as https from 'node:https';
import type { LookupFunction } from 'node:net';
import type { HttpService } from '@nestjs/axios';
import {
  CallAbortedError,
  type CallTarget,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportCall,
  type TransportError,
  type TransportOptions,
  type TransportResponse,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import {
  errorBeforeSending,
  longestTimerMs,
  originOf,
  prepareCall,
  type PreparedCall,
  prepareRetry,
  responseBytesMaxDefault,
} from '@toystore/contracts/prepare-call';
import type { AxiosRequestConfig } from 'axios';

export interface AxiosTransportOptions extends TransportOptions {
  /** The maximum number of connections to the peer. Default 16. */
  readonly connections?: number;
  /** Resolves the peer's host name. Default: `dns.lookup`. */
  readonly lookup?: LookupFunction;
  /** Called when the idle connections are closed, because they may be dead. */
  readonly onStale?: () => void;
}

type AbortReason = 'deadline' | 'caller';

/** The state of one call, which is shared by its first request and its retry after a 401 response. */
interface Exchange {
  readonly signal: AbortSignal;
  /** Whether the current request is known to be waiting for a connection, so that the peer cannot have received it. */
  isUnsent: boolean;
}

/** An idle connection is closed after this time, in ms, which is before the store's servers close it (75 s). */
const keepAliveMs = 60_000;

/**
 * An `HttpTransport` that uses Nest's `HttpService`, so that the interceptors of its axios instance see every call. It
 * has its own pool of keep-alive connections, and uses about three times the CPU time of `UndiciTransport`.
 */
export class AxiosTransport implements HttpTransport {
  private readonly protocol: typeof http | typeof https;
  private readonly agent: http.Agent;
  /** Opens a connection for each call. The dead connections of `agent` may occupy all its places. */
  private readonly repeatAgent: http.Agent;
  private readonly origin: string;
  private readonly answerBytesMax: number;
  private readonly inFlight = new Set<AbortController>();
  private isClosed = false;

  constructor(
    private readonly httpService: HttpService,
    private readonly options: AxiosTransportOptions,
  ) {
    this.origin = originOf(options.baseUrl);
    this.answerBytesMax = options.answerBytesMax ?? responseBytesMaxDefault;
    this.protocol = this.origin.startsWith('https:') ? https : http;
    const pool = { maxSockets: options.connections ?? 16, ...(options.lookup && { lookup: options.lookup }) };
    this.agent = new this.protocol.Agent({ ...pool, keepAlive: true, timeout: keepAliveMs });
    this.repeatAgent = new this.protocol.Agent(pool);
  }

  async request(call: TransportCall): Promise<TransportResponse> {
    const target: CallTarget = { method: call.method, path: call.path, receiver: this.options.receiver };
    const error = errorBeforeSending(call, target, { isClosed: this.isClosed });
    if (error !== undefined) throw error;

    const abort = new AbortController();
    let reason: AbortReason | undefined;
    const giveUp = (why: AbortReason) => (): void => {
      reason ??= why;
      abort.abort();
    };
    const timer = setTimeout(giveUp('deadline'), Math.min(call.deadlineMs, longestTimerMs));
    const onAbort = giveUp('caller');
    call.signal?.addEventListener('abort', onAbort, { once: true });
    this.inFlight.add(abort);
    const exchange: Exchange = { signal: abort.signal, isUnsent: false };
    if (call.isRepeat === true) this.closeIdleConnections();
    try {
      const reply = await this.send(call, prepareCall(call, this.options), exchange);
      const retry = reply.status === 401 ? prepareRetry(call, this.options, reply.headers) : undefined;
      const last = retry === undefined ? reply : await this.send(call, retry, exchange);
      // Signatures name their receiver, so this is how another process at the peer's address responds.
      if (last.status === 401) this.closeIdleConnections();
      return last;
    } catch (cause) {
      if (reason === 'deadline') this.closeIdleConnections();
      throw this.errorOf(target, call, reason, { definite: exchange.isUnsent, cause });
    } finally {
      this.inFlight.delete(abort);
      clearTimeout(timer);
      call.signal?.removeEventListener('abort', onAbort);
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    for (const abort of this.inFlight) abort.abort();
    this.agent.destroy();
    this.repeatAgent.destroy();
  }

  /** If one connection is dead or leads to another process, the others probably do the same. */
  closeIdleConnections(): void {
    for (const socket of Object.values(this.agent.freeSockets).flat()) socket?.destroy();
    this.options.onStale?.();
  }

  private async send(call: TransportCall, prepared: PreparedCall, exchange: Exchange): Promise<TransportResponse> {
    const reply = await this.httpService.axiosRef.request<Buffer>(this.configOf(call, prepared, exchange));
    return { status: reply.status, headers: reply.headers as TransportResponse['headers'], body: reply.data };
  }

  private errorOf(
    target: CallTarget,
    call: TransportCall,
    reason: AbortReason | undefined,
    { definite, cause }: { readonly definite: boolean; readonly cause: unknown },
  ): TransportError {
    if (reason === 'caller') return new CallAbortedError(target, { definite, cause });
    if (reason === 'deadline')
      return new DeadlineExceededError(target, { deadlineMs: call.deadlineMs, definite, cause });
    const { code, message } = cause as { code?: unknown; message?: unknown };
    if (code === 'ERR_BAD_RESPONSE' && String(message).startsWith('maxContentLength')) {
      const tooLong = `its body is longer than ${this.answerBytesMax} bytes`;
      return new UnexpectedAnswerError(target, { status: 200, reason: tooLong, definite: false, cause });
    }
    return new ConnectionFailedError(target, { definite: definite || failedBeforeConnection(cause), cause });
  }

  private configOf(call: TransportCall, { body, headers }: PreparedCall, exchange: Exchange): AxiosRequestConfig {
    const agent = call.isRepeat === true ? this.repeatAgent : this.agent;
    return {
      method: call.method,
      url: this.origin + call.path,
      // Without these defaults, axios would label a binary body as a form, and would request compressed responses,
      // which this transport does not decompress.
      headers: { 'content-type': false, accept: '*/*', 'accept-encoding': 'identity', ...headers },
      data: body === undefined ? undefined : Buffer.from(body.buffer, body.byteOffset, body.byteLength),
      signal: exchange.signal,
      responseType: 'arraybuffer',
      validateStatus: () => true,
      transformRequest: [(data: unknown) => data],
      transformResponse: [(data: unknown) => data],
      maxRedirects: 0,
      maxContentLength: this.answerBytesMax,
      maxBodyLength: Infinity,
      decompress: false,
      proxy: false,
      httpAgent: agent,
      httpsAgent: agent,
      transport: {
        request: (options: http.RequestOptions, onResponse: (response: http.IncomingMessage) => void) =>
          noteConnection(this.protocol.request(options, onResponse), exchange),
      },
    };
  }
}

/**
 * Sets `exchange.isUnsent` until the request has a connection. A call that times out before then has certainly not been
 * sent, but the error code does not show that.
 */
function noteConnection(request: http.ClientRequest, exchange: Exchange): http.ClientRequest {
  exchange.isUnsent = true;
  const connected = (): void => void (exchange.isUnsent = false);
  return request.once('socket', (socket) =>
    socket.pending ? socket.prependOnceListener('connect', connected) : connected(),
  );
}

/**
 * Whether the error occurred while connecting. The error code alone does not show this, because an established
 * connection can also fail with EHOSTUNREACH or ETIMEDOUT, long after the peer received the call.
 */
function failedBeforeConnection(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false;
  const { syscall, errors, cause } = error as { syscall?: unknown; errors?: unknown; cause?: unknown };
  if (syscall !== undefined) return syscall === 'connect' || syscall === 'getaddrinfo';
  // If the host has several addresses, `errors` contains one error per address.
  if (Array.isArray(errors) && errors.length > 0) return errors.every(failedBeforeConnection);
  return failedBeforeConnection(cause);
}
