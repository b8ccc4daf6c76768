import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import { rawProblem, type Rejection } from './request-gate.js';

/** Both timeouts start at the request's first byte, or when the earlier responses have been sent if that is later. */
export interface ArrivalLimits {
  /** Time until the end of the headers, in ms. For a connection's first request, it also limits the initial silence. */
  readonly headersTimeoutMs: number;
  /** Time until the end of the body, in ms. */
  readonly requestTimeoutMs: number;
}

/**
 * How much a connection may still send after a malformed request. These bytes are read and discarded, because closing
 * a socket with unread data resets it, which can cut off the earlier responses.
 */
const discardedBytesMax = 1024 * 1024;

const tooSlow: Rejection = { code: 'request-timeout', detail: 'The request did not arrive in time.' };

/**
 * Makes the parser errors and timeouts of one connection wait for their turn. A client matches responses to requests
 * only by their order, but Node.js reports these errors immediately, even while earlier requests have no response.
 *
 * Both kinds concern the _arriving_ request, which is the first one that has not been read completely. Its turn begins
 * when all earlier responses have been sent.
 */
export class RequestTurns {
  private receivedCount = 0;
  private respondedCount = 0;
  private turnBeganAtMs = -Infinity;
  /** The response to the latest request, until both are complete. */
  private latest: ServerResponse | undefined;
  private failure: { readonly rejection: Rejection; readonly bytesRead: number } | undefined;
  /** The position of the request that Node.js has reported as too slow. It reports each request only once. */
  private overdueOffset: number | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly socket: Socket,
    private readonly limits: ArrivalLimits,
  ) {
    socket.once('close', () => clearTimeout(this.timer));
  }

  /** Call this for every request whose headers have been read. */
  add(response: ServerResponse): void {
    this.receivedCount += 1;
    this.latest = response;
    response.on('finish', () => {
      this.respondedCount += 1;
      if (response.req.complete) {
        this.turnBeganAtMs = performance.now();
        if (this.latest === response) this.latest = undefined;
      }
      this.proceed();
    });
  }

  /** Rejects the arriving request, after which the connection cannot be parsed. The parser repeats its error for all further data. */
  reject(rejection: Rejection): void {
    const { bytesRead } = this.socket;
    this.failure ??= { rejection, bytesRead };
    if (bytesRead - this.failure.bytesRead > discardedBytesMax) this.stopReading();
    this.proceed();
  }

  /** Rejects the arriving request, unless it is completed within the time that it has lost by waiting. */
  timeOut(): void {
    this.overdueOffset = this.arrivingOffset;
    this.proceed();
  }

  /** The response to the arriving request. It exists once that request's headers have been read. */
  private get arriving(): ServerResponse | undefined {
    return this.latest?.req.complete === false ? this.latest : undefined;
  }

  private get arrivingOffset(): number {
    return this.receivedCount - (this.arriving === undefined ? 0 : 1);
  }

  private get isItsTurn(): boolean {
    return this.respondedCount >= this.arrivingOffset;
  }

  private get isOverdue(): boolean {
    return this.overdueOffset === this.arrivingOffset;
  }

  private get remainingMs(): number {
    const { headersTimeoutMs, requestTimeoutMs } = this.limits;
    return this.turnBeganAtMs + (this.arriving === undefined ? headersTimeoutMs : requestTimeoutMs) - performance.now();
  }

  private proceed(): void {
    if (!this.isItsTurn || !this.socket.writable) return;
    if (this.failure !== undefined) return this.closeWith(this.failure.rejection);
    if (!this.isOverdue) return;
    clearTimeout(this.timer);
    const { bytesWritten } = this.socket;
    // The immediate runs after the next read. If this process was stalled, the request may be waiting in the kernel.
    this.timer = setTimeout(() => setImmediate(() => this.expire(bytesWritten)), Math.max(0, this.remainingMs));
  }

  private expire(bytesWrittenBefore: number): void {
    // An upgrade request is never added. It shows only in the response that its listener has written to the socket.
    if (this.arriving === undefined && this.isOverdue && this.socket.bytesWritten > bytesWrittenBefore) return;
    if (!this.isOverdue || !this.isItsTurn || this.remainingMs > 0) return this.proceed();
    // The rest of the body must not reach a handler that is waiting for it.
    this.stopReading();
    this.reject(tooSlow);
  }

  private closeWith(rejection: Rejection): void {
    // A request can have a response before its body ends. A second response would be taken for the next request's.
    if (this.arriving?.headersSent !== true) this.socket.write(rawProblem(rejection));
    this.socket.destroySoon();
  }

  private stopReading(): void {
    this.socket.pause().on('resume', () => this.socket.pause());
  }
}
