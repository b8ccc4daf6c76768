import { createHmac, hash, timingSafeEqual } from 'node:crypto';

const blockBytes = 64;
const sequenceBytes = 8;
const digestBytes = 32;
const copiedBytesMax = 64 * 1024;

/** The scratch space that `sealInPlace` needs before the data, for the HMAC's inner pad and the sequence number. */
export const macRoomBytes = blockBytes + sequenceBytes;
export const macBytes = 16;

/**
 * Computes the message authentication codes (MACs) for one direction of one stream. A MAC is the HMAC-SHA256 (RFC 2104)
 * of a sequence number and the data, truncated to 128 bits. Each MAC uses the next sequence number, so verification
 * fails if data is omitted, replayed or reordered.
 *
 * The HMAC is built from two one-shot hashes, because `createHmac` allocates two native objects per call. A test checks
 * that the result equals that of `createHmac`.
 */
export class FrameMac {
  private readonly innerPad = Buffer.alloc(blockBytes, 0x36);
  private readonly outer = Buffer.alloc(blockBytes + digestBytes, 0x5c);
  private readonly mac = Buffer.alloc(digestBytes);
  private copy = Buffer.alloc(4 * 1024);
  private sequence = 0;

  /** @param key - A key of 32 bytes. */
  constructor(private readonly key: Buffer) {
    key.forEach((byte, offset) => {
      this.innerPad[offset] = byte ^ 0x36;
      this.outer[offset] = byte ^ 0x5c;
    });
  }

  /**
   * Returns the MAC of the data in `buffer` from the offset `macRoomBytes` on, and overwrites the bytes before that
   * offset. The result is valid only until the next call.
   */
  sealInPlace(buffer: Buffer): Buffer {
    buffer.set(this.innerPad);
    buffer.writeDoubleBE(this.sequence++, blockBytes);
    this.outer.write(hash('sha256', buffer, 'binary'), blockBytes, 'latin1');
    this.mac.write(hash('sha256', this.outer, 'binary'), 'latin1');
    return this.mac.subarray(0, macBytes);
  }

  /** Whether `mac` is the correct MAC for `bytes` as the next data in the stream. */
  fits(bytes: Buffer, mac: Buffer): boolean {
    return timingSafeEqual(this.of(bytes), mac);
  }

  private of(bytes: Buffer): Buffer {
    const size = macRoomBytes + bytes.length;
    if (size > copiedBytesMax) return this.ofLarge(bytes);
    if (size > this.copy.length) this.copy = Buffer.alloc(copiedBytesMax);
    this.copy.set(bytes, macRoomBytes);
    return this.sealInPlace(this.copy.subarray(0, size));
  }

  private ofLarge(bytes: Buffer): Buffer {
    const sequence = Buffer.alloc(sequenceBytes);
    sequence.writeDoubleBE(this.sequence++);
    return createHmac('sha256', this.key).update(sequence).update(bytes).digest().subarray(0, macBytes);
  }
}
