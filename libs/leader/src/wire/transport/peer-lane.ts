import { Client, type Dispatcher } from '../../primitives/undici.js';
import type { CallHeaders } from '../signing/call-authenticator.js';
import { lookUpHost } from '../../primitives/host-lookup.js';
import { keepAliveDelayMs } from '../../primitives/keep-alive.js';
import { sendInBackground } from '../../primitives/tracing.js';
import { wrongReceiverStatuses } from './member-rejections.js';

export interface LaneOptions {
  readonly baseUrl: string;
  readonly path: string;
  /** The maximum number of pipelined requests in flight on the connection. */
  readonly inFlightMax: number;
  /** The connection is abandoned if its oldest request has had no response for this long, by default. */
  readonly requestTimeoutMs: number;
  readonly connectTimeoutMs: number;
  /** The maximum size of a response. A larger one fails the request. */
  readonly answerBytesMax: number;
  now(): number;
}

export interface LaneReply {
  answered(status: number, body: Buffer, headers: CallHeaders): void;
  failed(error: Error): void;
  /**
   * Called after a 401 response. Returns the headers with which to resend the request once, or undefined to accept the
   * 401 as the result.
   */
  refused?(response: CallHeaders): Record<string, string> | undefined;
}

interface LaneRequest {
  /** The request's sequence number, in the order of the calls to `post`. */
  readonly number: number;
  readonly body: Buffer;
  readonly headers: Record<string, string>;
  readonly reply: LaneReply;
  readonly isRepeated: boolean;
}

/**
 * One keep-alive connection to one peer, on which requests are sent and responses are received in order (HTTP/1.1
 * pipelining). A connection pool would not do, because two append requests in flight must not overtake each other.
 *
 * Each request is sent only once. The exception is a request that was rejected with 401, and therefore had no effect.
 * It is sent a second time, unless a later request has overtaken it.
 */
export class PeerLane {
  private client: Client;
  /** When each request in flight was sent, oldest first. */
  private sentAt: number[] = [];
  private posts = 0;
  /** The number of the latest request that was sent since a 401 response, or 0 if the last response was not a 401. */
  private latestSinceRejection = 0;

  constructor(private readonly options: LaneOptions) {
    this.client = this.connect();
  }

  get inFlight(): number {
    return this.sentAt.length;
  }

  /** Sends a request. Call it only with fewer than `inFlightMax` in flight. `reply` receives exactly one result. */
  post(body: Buffer, headers: Record<string, string>, reply: LaneReply): void {
    this.posts += 1;
    if (this.latestSinceRejection > 0) this.latestSinceRejection = this.posts;
    this.send({ number: this.posts, body, headers, reply, isRepeated: false });
  }

  async close(): Promise<void> {
    await this.client.destroy();
  }

  /**
   * Abandons the connection if its oldest request has timed out. The next `post` opens a new one. Call this method
   * whenever there is something to send. Heartbeats are frequent enough that requests need no timers of their own.
   *
   * @returns Whether the connection was abandoned.
   */
  giveUpWhenStuck(timeoutMs: number = this.options.requestTimeoutMs): boolean {
    const oldest = this.sentAt[0];
    if (oldest === undefined || this.options.now() - oldest < timeoutMs) return false;
    this.reconnect(new Error(`no response within ${timeoutMs} ms`));
    return true;
  }

  /** Fails the requests in flight. The next `post` opens a new connection, and resolves the peer's name again. */
  reconnect(why: Error): void {
    const abandoned = this.client;
    this.client = this.connect();
    this.sentAt = [];
    // undici may still be handling a response.
    queueMicrotask(() => void abandoned.destroy(why).catch(ignoreClosing));
  }

  private send(request: LaneRequest): void {
    const { client } = this;
    const { body, headers, reply } = request;
    this.sentAt.push(this.options.now());
    // A timed-out undici client fails its remaining requests, which must not alter its replacement's in-flight count.
    const markCompleted = (): void => {
      if (client === this.client) this.sentAt.shift();
    };
    const onResponse = (status: number, response: CallHeaders, bytes: Buffer): void => {
      markCompleted();
      if (status !== 401) this.latestSinceRejection = 0;
      else if (this.resend(request, response)) return;
      // A 401 for a request that was overtaken is only the peer's challenge.
      const isChallenge = status === 401 && !request.isRepeated && request.number < this.latestSinceRejection;
      if (wrongReceiverStatuses.has(status) && !isChallenge && client === this.client)
        this.reconnect(new Error(`an earlier request received ${status}`));
      reply.answered(status, bytes, response);
    };
    const failed = (error: Error): void => {
      markCompleted();
      reply.failed(error);
    };
    const { path } = this.options;
    sendInBackground((trace) =>
      client.dispatch(
        { path, method: 'POST', headers: { ...headers, ...trace }, body, idempotent: true, blocking: false },
        new ReplyCollector(onResponse, failed),
      ),
    );
  }

  private resend(request: LaneRequest, rejection: CallHeaders): boolean {
    if (request.isRepeated || request.number < this.latestSinceRejection) return false;
    const headers = request.reply.refused?.(rejection);
    if (headers === undefined) return false;
    this.latestSinceRejection = request.number;
    this.send({ ...request, headers, isRepeated: true });
    return true;
  }

  private connect(): Client {
    const { baseUrl, inFlightMax, connectTimeoutMs, answerBytesMax: responseBytesMax } = this.options;
    return new Client(baseUrl, {
      allowH2: false,
      pipelining: inFlightMax,
      connectTimeout: connectTimeoutMs,
      connect: { lookup: lookUpHost, keepAliveInitialDelay: keepAliveDelayMs },
      headersTimeout: 0,
      bodyTimeout: 0,
      keepAliveTimeout: 60_000,
      maxResponseSize: responseBytesMax,
    });
  }
}

/**
 * Ignores an error from destroying a connection. Each of its requests reports its own failure, so there is nothing more
 * to report.
 */
function ignoreClosing(): void {}

class ReplyCollector implements Dispatcher.DispatchHandler {
  private isSent = false;
  private status = 0;
  private headers: CallHeaders = {};
  private first: Buffer | undefined;
  private rest: Buffer[] | undefined;

  constructor(
    private readonly onResponse: (status: number, headers: CallHeaders, body: Buffer) => void,
    private readonly failed: (error: Error) => void,
  ) {}

  // When a connection breaks, undici fails the oldest request on it and resends the others on the next connection.
  // Those requests may already have arrived, so they must not be resent. An error thrown here makes undici fail only
  // this request.
  onRequestStart(): void {
    if (this.isSent) throw new Error('the connection broke');
    this.isSent = true;
  }

  onResponseStart(_controller: Dispatcher.DispatchController, status: number, headers: CallHeaders): void {
    this.status = status;
    this.headers = headers;
  }

  onResponseData(_controller: Dispatcher.DispatchController, chunk: Buffer): void {
    if (this.first === undefined) this.first = chunk;
    else (this.rest ??= []).push(chunk);
  }

  onResponseEnd(): void {
    const first = this.first ?? Buffer.alloc(0);
    this.onResponse(this.status, this.headers, this.rest === undefined ? first : Buffer.concat([first, ...this.rest]));
  }

  // The callback is deferred, because undici is in the middle of failing a whole queue, and the callback may send again
  // on the same connection.
  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    queueMicrotask(() => this.failed(error));
  }
}
