import type { Duplex } from 'node:stream';
import { keepAliveDelayMs } from '../../primitives/keep-alive.js';
import type { Socket } from 'node:net';
import { BatchReader, encodeBatch, type Frame, frameSize, StreamBrokenError } from './frame-batch.js';
import { FrameMac } from './frame-mac.js';

export interface FramedStreamOptions {
  readonly socket: Duplex;
  /** The bytes that followed the handshake and were received together with it. */
  readonly early: Buffer;
  readonly sendKey: Buffer;
  readonly receiveKey: Buffer;
  /** The maximum size of a frame. It applies once the peer's first frame has been authenticated. */
  readonly frameBytesMax: number;
  /** Schedules `write`, which flushes all frames that have been queued by the time it runs. */
  schedule(write: () => void): void;
  frame(frame: Frame): void;
  /** Called exactly once when the stream has ended, for whatever reason. */
  closed(error: Error | undefined): void;
}

const nothing = Buffer.alloc(0);
/** If more than this is queued in one turn of the event loop, it is sent in several batches. */
const batchBytesMax = 1024 * 1024;
/** The maximum size of the first batch of frames, which authenticates the peer (`hello`) and may add small calls. */
const unauthenticatedBytesMax = 64 * 1024;

/** Sends and receives frames over one connection. Frames that are queued together are sent in one write. */
export class FramedStream {
  private readonly sendMac: FrameMac;
  private readonly reader: BatchReader;
  private waiting: Frame[] = [];
  private waitingBytes = 0;
  private isProven = false;
  private failure: Error | undefined;

  constructor(private readonly options: FramedStreamOptions) {
    const { socket, sendKey, receiveKey, frameBytesMax } = options;
    this.sendMac = new FrameMac(sendKey);
    this.reader = new BatchReader(new FrameMac(receiveKey), () =>
      this.isProven ? frameBytesMax + batchBytesMax : unauthenticatedBytesMax,
    );
    socket.on('data', (chunk: Buffer) => this.read(chunk));
    socket.on('error', (error) => (this.failure ??= error));
    // A half-open stream is of no use, so close the connection as soon as the peer ends its side.
    socket.on('end', () => socket.destroy());
    socket.once('close', () => options.closed(this.failure));
    if (options.early.length > 0) queueMicrotask(() => this.read(options.early));
  }

  /** The number of bytes that are queued and not yet written to the network. */
  get backlogBytes(): number {
    return this.waitingBytes + this.options.socket.writableLength;
  }

  send(kind: Frame['kind'], id: number, head = '', body: Uint8Array = nothing): void {
    const frame = { kind, id, head, body };
    const bytes = frameSize(frame);
    if (this.waitingBytes + bytes > batchBytesMax) this.flush();
    if (this.waiting.push(frame) === 1) this.options.schedule(this.flush);
    this.waitingBytes += bytes;
  }

  /**
   * Sends the `hello` frame in a batch of its own, so that the peer can authenticate this side with a small memory
   * limit.
   */
  greet(): void {
    this.send('hello', 0);
    this.flush();
  }

  /** Flushes the queued frames and closes the stream gracefully. */
  end(): void {
    this.flush();
    this.options.socket.end();
  }

  destroy(error?: Error): void {
    this.failure ??= error;
    this.options.socket.destroy();
  }

  private readonly flush = (): void => {
    const { socket } = this.options;
    if (this.waiting.length === 0) return;
    const batch = encodeBatch(this.waiting, this.waitingBytes, this.sendMac);
    this.waiting = [];
    this.waitingBytes = 0;
    if (socket.writable) socket.write(batch);
  };

  private read(chunk: Buffer): void {
    const { socket } = this.options;
    try {
      for (const frame of this.reader.read(chunk)) {
        if (socket.destroyed) return;
        this.isProven = true;
        this.options.frame(frame);
      }
    } catch (error) {
      this.destroy(error as Error);
      if (!(error instanceof StreamBrokenError)) throw error;
    }
  }
}

/**
 * Configures a socket for a stream. A connection that was upgraded from HTTP still has HTTP's timeouts, which do not
 * suit a stream.
 */
export function prepareSocket(socket: Duplex): void {
  const { setTimeout, setNoDelay, setKeepAlive } = socket as Partial<Socket>;
  setTimeout?.call(socket, 0);
  setNoDelay?.call(socket, true);
  setKeepAlive?.call(socket, true, keepAliveDelayMs);
}
