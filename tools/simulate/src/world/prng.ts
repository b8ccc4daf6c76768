/** A seeded source of randomness (mulberry32): the same seed gives the same sequence on every machine. */
export class Prng {
  private state: number;

  constructor(seed: number) {
    this.state = (Math.imul(seed ^ 0x9e3779b9, 0x85ebca6b) ^ Math.imul(Math.trunc(seed / 2 ** 32), 0xc2b2ae35)) | 0;
  }

  /** Creates a generator with exactly this internal state, whereas the constructor hashes its seed. */
  static fromState(state: number): Prng {
    const prng = new Prng(0);
    prng.state = state | 0;
    return prng;
  }

  /** The equivalent of `fork` for generators created with `fromState`. */
  split(): Prng {
    return Prng.fromState(this.integer(0, 2 ** 32 - 1));
  }

  /** Creates an independent generator, so that its use does not affect this one's sequence. */
  fork(): Prng {
    return new Prng(this.integer(0, 2 ** 31));
  }

  /** A number in [0, 1). */
  next(): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.state ^ (this.state >>> 15), 1 | this.state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
  }

  /** A number in [min, max). */
  between(min: number, max: number): number {
    return min + this.next() * (max - min);
  }

  /** An integer in [min, max]. */
  integer(min: number, max: number): number {
    return min + Math.floor(this.next() * (max - min + 1));
  }

  chance(probability: number): boolean {
    return probability > 0 && this.next() < probability;
  }

  pick<T>(choices: readonly T[]): T {
    const choice = choices[Math.floor(this.next() * choices.length)];
    if (choice === undefined) throw new RangeError('there is nothing to pick from');
    return choice;
  }
}
