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

  /** @param stream - Options for the upgraded HTTP connection, or undefined if no secret can authenticate one. */
  constructor(
    private readonly options: LaneOptions,
    stream: Omit<StreamCallerOptions, 'now' | 'baseUrl' | 'answerBytesMax'> | undefined,
  ) {
    const { baseUrl, now, answerBytesMax: responseBytesMax } = options;
    this.lane = new PeerLane(options);
    this.stream =
      stream && new StreamCaller({ ...stream, baseUrl, now, answerBytesMax: responseBytesMax, sendsAtOnce: true });
  }

  get inFlight(): number {
    return this.lane.inFlight + this.sentAt.size;
  }

  get isFull(): boolean {
    return this.inFlight >= this.options.inFlightMax;
  }

  /** Sends a message. Call this only while `isFull` is false. `reply` receives exactly one result. */
  post({ body, head, headers }: PeerCall, reply: LaneReply): void {
    const { stream } = this;
    if (stream?.isReady !== true || this.lane.inFlight > 0) {
      this.lane.post(body, headers(), reply);
      return;
    }
    const sent = { at: this.options.now() };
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

  /** Abandons the HTTP connection or the stream if its oldest request has timed out. */
  giveUpWhenStuck(): void {
    this.lane.giveUpWhenStuck();
    const [oldest] = this.sentAt;
    const { now, requestTimeoutMs } = this.options;
    if (oldest !== undefined && now() - oldest.at >= requestTimeoutMs)
      this.stream?.giveUp(new Error(`no response within ${requestTimeoutMs} ms`));
  }

  async close(): Promise<void> {
    this.stream?.close();
    await this.lane.close();
  }
}
