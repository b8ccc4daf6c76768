import type { Duplex } from 'node:stream';
import type { Socket } from 'node:net';
import { BatchReader, encodeBatch, type Frame, frameSize, StreamBrokenError } from './frame-batch.js';
import { FrameMac } from './frame-mac.js';

export interface FramedStreamOptions {
  readonly socket: Duplex;
  /** What arrived after the handshake, with it. */
  readonly early: Buffer;
  readonly sendKey: Buffer;
  readonly receiveKey: Buffer;
  /** Of one frame, from the first that has proved where it is from. */
  readonly frameBytesMax: number;
  /** Calls `write` when what has been sent until then is to leave. */
  schedule(write: () => void): void;
  frame(frame: Frame): void;
  /** Once, whatever ends it. */
  closed(error: Error | undefined): void;
}

const nothing = Buffer.alloc(0);
/** A turn that has more to say says it in several batches. */
const batchBytesMax = 1024 * 1024;
/** Of the first batch, which holds no more than a greeting and small calls. */
const unprovenBytesMax = 64 * 1024;

/** Frames in both directions over one connection. Frames that wait together leave in one write. */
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
      this.isProven ? frameBytesMax + batchBytesMax : unprovenBytesMax,
    );
    socket.on('data', (chunk: Buffer) => this.read(chunk));
    socket.on('error', (error) => (this.failure ??= error));
    // Whoever ends a stream closes it: half of one is of no use.
    socket.on('end', () => socket.destroy());
    socket.once('close', () => options.closed(this.failure));
    if (options.early.length > 0) queueMicrotask(() => this.read(options.early));
  }

  /** Bytes that the other side has not taken yet. */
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

  /** By itself, so that whoever proves itself by it can be heard with little memory. */
  greet(): void {
    this.send('hello', 0);
    this.flush();
  }

  /** What has been sent arrives, and the stream is over. */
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

/** A connection that carried HTTP before has its timeouts, which are not those of a stream. */
export function prepareSocket(socket: Duplex): void {
  const { setTimeout, setNoDelay, setKeepAlive } = socket as Partial<Socket>;
  setTimeout?.call(socket, 0);
  setNoDelay?.call(socket, true);
  setKeepAlive?.call(socket, true, 30_000);
}
