/**
 * A growable buffer. `claim` reserves bytes and returns their offset. The bytes are uninitialized, so the caller must
 * write all of them.
 */
export class ByteWriter {
  buffer: Buffer = Buffer.allocUnsafeSlow(16_384);
  length = 0;

  claim(bytes: number): number {
    const at = this.length;
    this.length += bytes;
    if (this.length > this.buffer.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(this.length, this.buffer.length * 2));
      this.buffer.copy(larger, 0, 0, at);
      this.buffer = larger;
    }
    return at;
  }

  /** Returns a view of the written bytes, which is valid until the writer is next modified. */
  written(): Buffer {
    return this.buffer.subarray(0, this.length);
  }
}
