import { type FrameMac, macBytes, macRoomBytes } from './frame-mac.js';

/*
 * Frames that are queued together are sent as one batch. Numbers are big-endian, and sizes are in bytes:
 *
 *   length:4 mac:16 (kind:1 id:4 headBytes:2 bodyBytes:4 head body)…
 *
 * `length` is the number of bytes that follow it. The MAC covers the frames and the batch's sequence number in the
 * stream.
 */
const lengthBytes = 4;
const frameHeadBytes = 11;
const headBytesMax = 0xffff;

/**
 * The kinds of frames.
 *
 * - `hello` opens a stream.
 * - `call` and `answer` are a request and its response, which have the same id.
 * - `cancel` means that the response is no longer needed.
 * - `leaving` asks the caller to send no new calls.
 */
export const frameKinds = ['hello', 'call', 'answer', 'cancel', 'leaving'] as const;
export type FrameKind = (typeof frameKinds)[number];

export interface Frame {
  readonly kind: FrameKind;
  readonly id: number;
  /** The equivalent of HTTP headers: Latin-1 text of at most 64 KiB. */
  readonly head: string;
  readonly body: Uint8Array;
}

/**
 * The received bytes are not valid in this protocol version, or do not come from the expected peer. The stream is
 * closed.
 */
export class StreamBrokenError extends Error {
  override readonly name = 'StreamBrokenError';
  readonly code = 'STREAM_BROKEN';

  constructor(why: string) {
    super(`The stream between the two processes is broken: ${why}.`);
  }
}

export function frameSize({ head, body }: Pick<Frame, 'head' | 'body'>): number {
  return frameHeadBytes + head.length + body.length;
}

/** @param bytes - The sum of the frames' sizes. */
export function encodeBatch(frames: readonly Frame[], bytes: number, mac: FrameMac): Buffer {
  const buffer = Buffer.allocUnsafe(macRoomBytes + bytes);
  let at = macRoomBytes;
  for (const { kind, id, head, body } of frames) {
    if (head.length > headBytesMax) throw new RangeError(`a header of ${head.length} bytes does not fit into a frame`);
    buffer[at] = frameKinds.indexOf(kind);
    buffer.writeUInt32BE(id, at + 1);
    buffer.writeUInt16BE(head.length, at + 5);
    buffer.writeUInt32BE(body.length, at + 7);
    at += frameHeadBytes;
    at += buffer.write(head, at, 'latin1');
    buffer.set(body, at);
    at += body.length;
  }
  const seal = mac.sealInPlace(buffer);
  // Write the batch header (length and MAC) directly before the frames, into the end of the scratch space that
  // `sealInPlace` used. The rest of that space is not sent.
  const start = macRoomBytes - macBytes - lengthBytes;
  buffer.writeUInt32BE(macBytes + bytes, start);
  buffer.set(seal, start + lengthBytes);
  return buffer.subarray(start);
}

/** Parses the chunks that arrive in one direction of a stream into frames. */
export class BatchReader {
  private chunks: Buffer[] = [];
  private bytes = 0;
  private needed = lengthBytes;

  constructor(
    private readonly mac: FrameMac,
    /**
     * Returns the maximum size of a batch. It is called for each batch, because the limit is low until the peer has
     * authenticated, so that strangers cannot exhaust memory.
     */
    private readonly bytesMax: () => number,
  ) {}

  /** @throws StreamBrokenError if a batch is malformed, too large or has a wrong MAC. */
  *read(chunk: Buffer): Generator<Frame> {
    this.chunks.push(chunk);
    this.bytes += chunk.length;
    // Concatenate the chunks of a large batch only once, when the batch is complete.
    if (this.bytes < this.needed) return;
    const all = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    let at = 0;
    for (;;) {
      const rest = all.length - at;
      this.needed = rest < lengthBytes ? lengthBytes : lengthBytes + this.lengthOf(all, at);
      if (rest < this.needed) break;
      const end = at + this.needed;
      const frames = all.subarray(at + lengthBytes + macBytes, end);
      if (!this.mac.fits(frames, all.subarray(at + lengthBytes, at + lengthBytes + macBytes)))
        throw new StreamBrokenError('the received bytes are not from the peer or are out of order');
      yield* framesIn(frames);
      at = end;
    }
    this.bytes = all.length - at;
    this.chunks = this.bytes === 0 ? [] : [all.subarray(at)];
  }

  private lengthOf(bytes: Buffer, at: number): number {
    const length = bytes.readUInt32BE(at);
    const bytesMax = this.bytesMax();
    if (length <= macBytes || length > bytesMax)
      throw new StreamBrokenError(`a batch declares an invalid length of ${length} bytes (the limit is ${bytesMax})`);
    return length;
  }
}

function* framesIn(bytes: Buffer): Generator<Frame> {
  for (let at = 0; at < bytes.length;) {
    if (at + frameHeadBytes > bytes.length) throw new StreamBrokenError('a frame is truncated');
    const kind = frameKinds[bytes[at] as number];
    if (kind === undefined) throw new StreamBrokenError(`a frame has the unknown kind ${bytes[at]}`);
    const id = bytes.readUInt32BE(at + 1);
    const bodyAt = at + frameHeadBytes + bytes.readUInt16BE(at + 5);
    const end = bodyAt + bytes.readUInt32BE(at + 7);
    if (end > bytes.length) throw new StreamBrokenError('a frame is truncated');
    yield { kind, id, head: bytes.toString('latin1', at + frameHeadBytes, bodyAt), body: bytes.subarray(bodyAt, end) };
    at = end;
  }
}
