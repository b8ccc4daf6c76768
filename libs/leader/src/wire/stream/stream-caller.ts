import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { outsideTrace } from '../../primitives/tracing.js';
import { afterPromises } from './after-promises.js';
import { FramedStream, prepareSocket } from './framed-stream.js';
import {
  callerHeader,
  isNonce,
  isProof,
  newNonce,
  keyHintHeader,
  keyHintOf,
  nonceHeader,
  proofHeader,
  sessionKeys,
  type StreamParties,
  streamProtocol,
} from './handshake.js';
import { upgradeRequest } from './upgrade-request.js';

export interface StreamCallerOptions {
  /** The origin of the server that is asked to upgrade the connection. */
  readonly baseUrl: string;
  readonly path: string;
  /** A local socket to connect to in place of the host and port of `baseUrl`. */
  readonly socketPath?: string | undefined;
  /** A secret that only the two sides know. */
  readonly secret: Uint8Array;
  readonly parties: StreamParties;
  /** Returns monotonic time in ms. */
  readonly now: () => number;
  /** The timeout of the upgrade request in ms. The default is 2000. */
  readonly openTimeoutMs?: number;
  /** The maximum size of one response. The default is 16 MiB. */
  readonly answerBytesMax?: number;
  /**
   * While more than this many bytes are waiting to be sent, the peer is not reading, and the stream accepts no calls.
   * The default is 8 MiB.
   */
  readonly backlogBytesMax?: number;
  /**
   * Set this if the caller does its own batching. By default, a call waits until the end of the event loop's turn, and
   * is sent together with the other calls of that turn.
   */
  readonly sendsAtOnce?: boolean | undefined;
  /** Called when an open stream has ended. */
  readonly onClosed?: () => void;
}

/** The callbacks of one call. Exactly one of them is called, once. */
export interface StreamReply {
  answered(head: string, body: Buffer): void;
  /** Called if the stream broke before the response arrived. The peer may have processed the call. */
  failed(error: Error): void;
}

/** The reason why a stream could not be opened. */
export interface StreamRejection {
  readonly why: string;
  /** The HTTP status, if the peer sent an ordinary response instead of upgrading. */
  readonly status?: number | undefined;
}

/**
 * The delay in ms before the next attempt to open a stream if the peer was unreachable. `rejectedPauseMs` applies
 * instead if the peer declined the upgrade.
 */
const retryPauseMs = 500;
const rejectedPauseMs = 10_000;
/**
 * A stream that ends sooner than this after opening is treated like a rejected HTTP upgrade. Whatever closed it so
 * early, such as a proxy or another `upgrade` listener, is likely to do so again.
 */
const steadyAfterMs = 1_000;
const openTimeoutMsDefault = 2_000;
const responseBytesMaxDefault = 16 * 1024 * 1024;
const backlogBytesMaxDefault = 8 * 1024 * 1024;
const idsMax = 2 ** 32;

/**
 * Sends calls to one other process over one stream. Responses may arrive in any order. While `isReady` is false, the
 * caller is expected to fall back to plain HTTP, and this class opens a stream in the background if the peer supports
 * it.
 */
export class StreamCaller {
  private readonly replies = new Map<number, StreamReply>();
  private stream: FramedStream | undefined;
  private opening: { destroy(): unknown } | undefined;
  private openedAt = 0;
  private openAgainAt = -Infinity;
  private isLeaving = false;
  private isClosed = false;
  private lastId = 0;

  constructor(private readonly options: StreamCallerOptions) {}

  /** Whether a call can be made now. If there is no stream, reading this property starts to open one. */
  get isReady(): boolean {
    const { stream, options } = this;
    if (this.isClosed) return false;
    if (stream === undefined) this.openWhenDue();
    else if (!this.isLeaving) return stream.backlogBytes <= (options.backlogBytesMax ?? backlogBytesMaxDefault);
    return false;
  }

  /**
   * Opens the stream explicitly, for a caller that has no HTTP fallback. Call it once, before any other method.
   * Resolves with undefined when the stream is open, and otherwise with the reason for the failure.
   */
  open(): Promise<StreamRejection | undefined> {
    return new Promise((resolve) => this.openWhenDue(resolve));
  }

  get inFlight(): number {
    return this.replies.size;
  }

  /** Sends a call, and returns its id for `cancel`. Use it only while `isReady` is true. */
  call(head: string, body: Uint8Array, reply: StreamReply): number {
    this.lastId = (this.lastId + 1) % idsMax;
    this.replies.set(this.lastId, reply);
    this.stream?.send('call', this.lastId, head, body);
    return this.lastId;
  }

  /**
   * Cancels a call whose response is no longer needed. Its `reply` is not called. The peer may have processed the call
   * already.
   */
  cancel(id: number): void {
    if (!this.replies.delete(id)) return;
    this.stream?.send('cancel', id);
    this.endWhenLeft();
  }

  /**
   * Destroys the stream and fails all its calls. The next read of `isReady` starts to open a new stream without delay.
   */
  giveUp(error: Error): void {
    this.stream?.destroy(error);
    this.ended(error);
    this.openAgainAt = -Infinity;
  }

  close(): void {
    this.isClosed = true;
    this.opening?.destroy();
    this.stream?.destroy();
  }

  private openWhenDue(report?: (rejection: StreamRejection | undefined) => void): void {
    const { now, baseUrl, path, socketPath, parties, openTimeoutMs = openTimeoutMsDefault } = this.options;
    if (this.opening !== undefined || now() < this.openAgainAt) return;
    const callerNonce = newNonce();
    const request = upgradeRequest(new URL(path, baseUrl), {
      socketPath,
      headers: {
        connection: 'Upgrade',
        upgrade: streamProtocol,
        [callerHeader]: parties.caller,
        [nonceHeader]: callerNonce,
        [keyHintHeader]: keyHintOf(this.options.secret, callerNonce),
      },
    });
    this.opening = request;
    const failed = (pauseMs: number, rejection: StreamRejection): void => {
      report?.(rejection);
      this.opening = undefined;
      this.openAgainAt = now() + pauseMs;
      request.destroy();
    };
    request.setTimeout(openTimeoutMs, () => request.destroy(new Error('no response')));
    request.on('error', ({ message }) => failed(retryPauseMs, { why: message }));
    // An ordinary response means that the peer does not support streams, or that a proxy in front of it blocks the
    // upgrade.
    request.on('response', ({ statusCode: status }) =>
      failed(rejectedPauseMs, { why: `it responded with ${status}`, status }),
    );
    request.on('upgrade', (response, socket, early) => {
      if (!this.opened(callerNonce, response, socket, early)) {
        socket.destroy();
        failed(rejectedPauseMs, { why: 'it has a different secret' });
      } else report?.(undefined);
    });
    request.end();
  }

  private opened(callerNonce: string, { headers }: IncomingMessage, socket: Duplex, early: Buffer): boolean {
    const {
      secret,
      parties,
      answerBytesMax: responseBytesMax = responseBytesMaxDefault,
      sendsAtOnce = false,
    } = this.options;
    const hostNonce = headers[nonceHeader];
    if (!isNonce(hostNonce)) return false;
    const keys = sessionKeys(secret, parties, { callerNonce, hostNonce });
    if (!isProof(headers[proofHeader], keys) || this.isClosed) return false;
    prepareSocket(socket);
    const stream = new FramedStream({
      socket,
      early,
      sendKey: keys.toHost,
      receiveKey: keys.toCaller,
      frameBytesMax: responseBytesMax,
      schedule: sendsAtOnce ? afterPromises : (write) => setImmediate(write),
      frame: ({ kind, id, head, body }) => {
        // The connection was opened with tracing suppressed. Response callbacks must not inherit that suppression.
        if (kind === 'answer') outsideTrace(() => this.responded(id, head, body as Buffer));
        else if (kind === 'leaving') this.left();
      },
      closed: (error) => {
        if (this.stream !== stream) return;
        outsideTrace(() => this.ended(error ?? new Error('the peer closed the connection')));
      },
    });
    this.opening = undefined;
    this.openedAt = this.options.now();
    this.isLeaving = false;
    this.stream = stream;
    stream.greet();
    return true;
  }

  private responded(id: number, head: string, body: Buffer): void {
    const reply = this.replies.get(id);
    // The call was cancelled while its response was in flight.
    if (reply === undefined) return;
    this.replies.delete(id);
    reply.answered(head, body);
    this.endWhenLeft();
  }

  /** Called when the peer is about to shut down. Calls in flight are awaited, and new calls must take another route. */
  private left(): void {
    this.isLeaving = true;
    this.endWhenLeft();
  }

  private endWhenLeft(): void {
    if (this.isLeaving && this.replies.size === 0) this.stream?.end();
  }

  private ended(error: Error): void {
    if (this.stream === undefined) return;
    const { now, onClosed } = this.options;
    const wasSteady = this.isLeaving || now() - this.openedAt >= steadyAfterMs;
    this.stream = undefined;
    this.openAgainAt = now() + (wasSteady ? retryPauseMs : rejectedPauseMs);
    const replies = [...this.replies.values()];
    this.replies.clear();
    for (const reply of replies) reply.failed(error);
    if (!this.isClosed) onClosed?.();
  }
}
