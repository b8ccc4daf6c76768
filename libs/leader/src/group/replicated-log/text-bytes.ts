const chunkBytes = 4 * 1024 * 1024;
/** The maximum number of UTF-8 bytes for one UTF-16 code unit. */
const unitBytesMax = 3;

/** Collects text as UTF-8 in large chunks, because thousands of small buffers would burden the garbage collector. */
export class TextBytes {
  private readonly full: Buffer[] = [];
  private chunk = Buffer.alloc(0);
  private used = 0;

  add(text: string): void {
    const bytesMax = text.length * unitBytesMax;
    if (this.used + bytesMax > this.chunk.length) {
      this.full.push(this.chunk.subarray(0, this.used));
      this.chunk = Buffer.allocUnsafeSlow(Math.max(chunkBytes, bytesMax));
      this.used = 0;
    }
    this.used += this.chunk.write(text, this.used);
  }

  /** Returns all the text in one buffer. Yields after each chunk, because copying hundreds of megabytes is slow. */
  *join(): Generator<undefined, Buffer> {
    this.full.push(this.chunk.subarray(0, this.used));
    const all = Buffer.allocUnsafeSlow(this.full.reduce((sum, { length }) => sum + length, 0));
    let at = 0;
    // Each chunk is released once it is copied. Otherwise, the text would be in memory twice.
    for (let chunk = this.full.shift(); chunk !== undefined; chunk = this.full.shift()) {
      at += chunk.copy(all, at);
      yield;
    }
    return all;
  }
}
