/** How many of a sender's most recent call numbers the anti-replay window tracks. It is a power of two. */
export const serialsTrackedMax = 65_536;

/**
 * Tracks the serial numbers of the calls accepted from one run of a sender, in a sliding bitmap (the anti-replay window
 * of RFC 4303, section 3.4.3). A number below the window is always rejected, because it may have been accepted before.
 */
export class SerialWindow {
  private highest = 0;
  private readonly seen = new Uint32Array(serialsTrackedMax / 32);

  /** Returns true at most once for each serial number. */
  accept(serial: number): boolean {
    if (serial > this.highest) this.advance(serial);
    else if (this.highest - serial >= serialsTrackedMax || this.isSeen(serial)) return false;
    const slot = slotOf(serial);
    this.seen[slot >>> 5] = (this.seen[slot >>> 5] ?? 0) | (1 << (slot & 31));
    return true;
  }

  private isSeen(serial: number): boolean {
    const slot = slotOf(serial);
    return ((this.seen[slot >>> 5] ?? 0) & (1 << (slot & 31))) !== 0;
  }

  // Slides the window up to `serial`, and clears the bits of the serial numbers that thereby leave it.
  private advance(serial: number): void {
    if (serial - this.highest >= serialsTrackedMax) this.seen.fill(0);
    else {
      for (let skipped = this.highest + 1; skipped <= serial; skipped += 1) {
        const slot = slotOf(skipped);
        this.seen[slot >>> 5] = (this.seen[slot >>> 5] ?? 0) & ~(1 << (slot & 31));
      }
    }
    this.highest = serial;
  }
}

const slotOf = (serial: number): number => serial % serialsTrackedMax;
