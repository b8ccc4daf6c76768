import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';
import { StreamCaller, type StreamCallerOptions } from '../stream/stream-caller.js';
import { type LaneOptions, type LaneReply, PeerLane } from './peer-lane.js';
import { readResponseHead } from './peer-stream.js';

export interface PeerCall {
  readonly body: Buffer;
  /** The head of the stream frame, which identifies the sender. It is used only if the message is sent on a stream. */
  readonly head: string;
  /**
   * Returns the sender's identity and the signature for a plain HTTP request. It is called only in that case, because
   * signing costs more than sending the message.
   */
  readonly headers: () => Record<string, string>;
}

const timeoutGrowthMax = 4;
const roundTripsRemembered = 8;

/**
 * An ordered channel to one peer for one kind of message. It uses a stream if the peer supports that, and plain HTTP
 * requests otherwise. It switches to the stream only while no HTTP request is in flight, so that no append overtakes
 * another.
 */
export class PeerChannel {
  private readonly lane: PeerLane;
  private readonly stream: StreamCaller | undefined;
  /** When each call in flight on the stream was sent, oldest first. */
  private readonly sentAt = new Set<{ readonly at: number }>();
  private readonly timeout: AdaptiveTimeout;
  private readonly roundTripsMs: number[] = [];

  /** @param stream - Options for the upgraded HTTP connection, or undefined if no secret can authenticate one. */
  constructor(
    private readonly options: LaneOptions,
    stream: Omit<StreamCallerOptions, 'now' | 'baseUrl' | 'answerBytesMax'> | undefined,
  ) {
    const { baseUrl, now, answerBytesMax: responseBytesMax } = options;
    this.timeout = new AdaptiveTimeout({
      minMs: options.requestTimeoutMs,
      maxMs: timeoutGrowthMax * options.requestTimeoutMs,
    });
    this.lane = new PeerLane(options);
    this.stream =
      stream && new StreamCaller({ ...stream, baseUrl, now, answerBytesMax: responseBytesMax, sendsAtOnce: true });
  }

  get inFlight(): number {
    return this.lane.inFlight + this.sentAt.size;
  }

  /** The shortest of the recent round trips, so that a short stall does not count. Undefined after a failure. */
  get roundTripMs(): number | undefined {
    return this.roundTripsMs.length < roundTripsRemembered ? undefined : Math.min(...this.roundTripsMs);
  }

  get isFull(): boolean {
    return this.inFlight >= this.options.inFlightMax;
  }

  /** Sends a message. Call this only while `isFull` is false. `reply` receives exactly one result. */
  post({ body, head, headers }: PeerCall, given: LaneReply): void {
    const { stream } = this;
    const sent = { at: this.options.now() };
    const reply = this.measured(given, sent.at);
    if (stream?.isReady !== true || this.lane.inFlight > 0) {
      this.lane.post(body, headers(), reply);
      return;
    }
    this.sentAt.add(sent);
    stream.call(head, body, {
      answered: (responseHead, response) => {
        this.sentAt.delete(sent);
        const { status, headers: responseHeaders } = readResponseHead(responseHead);
        reply.answered(status, response, responseHeaders);
      },
      failed: (error) => {
        this.sentAt.delete(sent);
        reply.failed(error);
      },
    });
  }

  /** Abandons the HTTP connection or the stream if its oldest request has timed out. Returns whether it did. */
  giveUpWhenStuck(): boolean {
    const timeoutMs = this.timeout.ms;
    const [oldest] = this.sentAt;
    const isStreamStuck = oldest !== undefined && this.options.now() - oldest.at >= timeoutMs;
    if (!this.lane.giveUpWhenStuck(timeoutMs) && !isStreamStuck) return false;
    this.timeout.expired(timeoutMs);
    if (!isStreamStuck) return true;
    const why = new Error(`no response within ${timeoutMs} ms`);
    // The next message falls back to the HTTP connection, which is at least as old as the stream.
    this.lane.reconnect(why);
    this.stream?.giveUp(why);
    return true;
  }

  /** Replaces the connections unless they are in use, because another connection to the same peer was dead. */
  reconnectIfIdle(): void {
    if (this.inFlight > 0) return;
    const why = new Error('another connection to the peer timed out');
    this.lane.reconnect(why);
    this.stream?.giveUp(why);
  }

  async close(): Promise<void> {
    this.stream?.close();
    await this.lane.close();
  }

  private measured(reply: LaneReply, sentAt: number): LaneReply {
    return {
      refused: (response) => reply.refused?.(response),
      answered: (status, body, headers) => {
        const elapsedMs = this.options.now() - sentAt;
        this.timeout.responded(elapsedMs);
        if (this.roundTripsMs.push(elapsedMs) > roundTripsRemembered) this.roundTripsMs.shift();
        reply.answered(status, body, headers);
      },
      failed: (error) => {
        this.roundTripsMs.length = 0;
        reply.failed(error);
      },
    };
  }
}
