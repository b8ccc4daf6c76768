import type { Duplex } from 'node:stream';
import { afterPromises } from './after-promises.js';
import { FramedStream } from './framed-stream.js';
import type { SessionKeys } from './handshake.js';

/** The handler and settings for one kind of stream. */
export interface StreamService {
  /** Must equal the callers' `StreamParties.purpose`. */
  readonly purpose: string;
  /** The id of this process. */
  readonly host: string;
  readonly secret: Uint8Array;
  /** A second secret that is also accepted during a rotation. */
  readonly secondSecret?: Uint8Array | undefined;
  /** The maximum size of one call. The default is 16 MiB. */
  readonly callBytesMax?: number;
  /**
   * The maximum number of concurrent calls on one stream. At this limit, the host stops reading from the stream. The
   * default is 4096.
   */
  readonly callsMax?: number;
  /** Handles a call, and must respond to it exactly once, either immediately or later. It must not throw. */
  serve(call: HostedCall): void;
}

export interface HostedCall {
  /** The authenticated id of the caller. */
  readonly caller: string;
  readonly connection: Duplex;
  readonly head: string;
  /** A view into the receive buffer. Copy any data that is retained for long. */
  readonly body: Buffer;
  /** Sends the response. It does nothing if the caller has cancelled the call or disconnected. */
  answer(head: string, body?: Uint8Array): void;
}

const callBytesMaxDefault = 16 * 1024 * 1024;
const callsMaxDefault = 4096;
/** If more than this many bytes of responses are waiting to be sent, the host stops reading from the stream. */
const backlogBytesMax = 8 * 1024 * 1024;
/** The time within which a caller must authenticate, in ms. */
const proofTimeoutMs = 5_000;

export class HostedStream {
  private readonly stream: FramedStream;
  private readonly socket: Duplex;
  private readonly open = new Set<number>();
  private readonly unproven: NodeJS.Timeout;
  private readonly ended = Promise.withResolvers<void>();
  private isPaused = false;

  constructor(
    private readonly service: StreamService,
    private readonly caller: string,
    { socket, early, keys }: { readonly socket: Duplex; readonly early: Buffer; readonly keys: SessionKeys },
    onClosed: () => void,
  ) {
    this.socket = socket;
    this.unproven = setTimeout(() => socket.destroy(), proofTimeoutMs);
    this.stream = new FramedStream({
      socket,
      early,
      sendKey: keys.toCaller,
      receiveKey: keys.toHost,
      frameBytesMax: service.callBytesMax ?? callBytesMaxDefault,
      schedule: afterPromises,
      frame: ({ kind, id, head, body }) => {
        clearTimeout(this.unproven);
        if (kind === 'call') this.called(id, head, body as Buffer);
        else if (kind === 'cancel') this.done(id);
      },
      closed: () => {
        clearTimeout(this.unproven);
        this.open.clear();
        onClosed();
        this.ended.resolve();
      },
    });
    socket.on('drain', () => this.readOrWait());
    this.stream.greet();
  }

  /**
   * Asks the caller to send no new calls. Resolves when the caller has closed the stream, which it does as soon as it
   * has received its outstanding responses.
   */
  leave(): Promise<void> {
    this.stream.send('leaving', 0);
    return this.ended.promise;
  }

  destroy(): void {
    this.stream.destroy();
  }

  private called(id: number, head: string, body: Buffer): void {
    this.open.add(id);
    this.readOrWait();
    this.service.serve({
      caller: this.caller,
      connection: this.socket,
      head,
      body,
      answer: (responseHead, responseBody) => {
        if (!this.done(id)) return;
        this.stream.send('answer', id, responseHead, responseBody);
        this.readOrWait();
      },
    });
  }

  private done(id: number): boolean {
    const isOpen = this.open.delete(id);
    this.readOrWait();
    return isOpen;
  }

  private readOrWait(): void {
    const isFull =
      this.open.size >= (this.service.callsMax ?? callsMaxDefault) || this.stream.backlogBytes > backlogBytesMax;
    if (isFull === this.isPaused) return;
    this.isPaused = isFull;
    if (isFull) this.socket.pause();
    else this.socket.resume();
  }
}
