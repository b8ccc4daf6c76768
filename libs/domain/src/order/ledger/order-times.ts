import { invariant } from './invariant.js';
import { hash64 } from './state-hash.js';
import type { BlockBytes } from './stored-block.js';

const minuteMs = 60_000;
/** The minute of orders without a time. Without such a run, they would inherit the time of the order before them. */
const unknown = 0xffff_ffff;
/** The first minute whose year has five digits. */
const minuteLimit = Date.UTC(10_000, 0) / minuteMs;

const runBytes = 8;
const runsPerBlock = 8_192;
const blockBytes = runsPerBlock * runBytes;

/**
 * The minute in which each order was recorded, run-length encoded. A run is two 32-bit numbers in little-endian byte
 * order: the number of its first order, and its minute since the Unix epoch. It ends where the next run starts.
 *
 * Minutes need not rise, because one wrong clock would otherwise affect all later orders.
 */
export class OrderTimes {
  /** Every block except the last is full. */
  private readonly blocks: Buffer[];
  private runCount: number;
  /** The order numbers at which times begin and end, alternately. */
  private readonly edges: number[] = [];
  /** Consecutive lookups usually have the same minute, and formatting it is the slowest part. */
  private formatted = { minute: unknown, text: '' };

  constructor(stored: readonly Buffer[] = []) {
    for (const { length } of stored) invariant(length % runBytes === 0, 'a block of times must not end inside a run');
    this.blocks = stored.map((bytes) => (bytes.length === blockBytes ? bytes : Buffer.concat([bytes], blockBytes)));
    this.runCount = stored.reduce((count, { length }) => count + length / runBytes, 0);
    for (let run = 0; run < this.runCount; run++) this.noteEdge(run);
  }

  get isEmpty(): boolean {
    return this.runCount === 0;
  }

  /**
   * Records the time of an order. It must be called for every order, by ascending order number.
   *
   * @param timeMs - Milliseconds since the Unix epoch. Any other value records that the order has no time.
   */
  append(number: number, timeMs: unknown): void {
    const given = typeof timeMs === 'number' ? Math.floor(timeMs / minuteMs) : NaN;
    const minute = given >= 0 && given < minuteLimit ? given : unknown;
    if (minute === this.minuteOf(this.runCount - 1)) return;
    const offset = (this.runCount % runsPerBlock) * runBytes;
    if (offset === 0) this.blocks.push(Buffer.alloc(blockBytes));
    const block = this.blocks.at(-1) as Buffer;
    block.writeUInt32LE(number, offset);
    block.writeUInt32LE(minute, offset + 4);
    this.noteEdge(this.runCount++);
  }

  /** Returns the order's minute in the form `2027-01-04T02:31:00Z`. */
  find(number: number): string | undefined {
    let [low, high] = [0, this.runCount];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.read(middle, 0) <= number) low = middle + 1;
      else high = middle;
    }
    const minute = this.minuteOf(low - 1);
    if (minute === unknown) return undefined;
    if (minute !== this.formatted.minute)
      this.formatted = { minute, text: new Date(minute * minuteMs).toISOString().replace('.000', '') };
    return this.formatted.text;
  }

  /** Returns a digest of which of the first `orderCount` orders have a time. */
  coverage(orderCount: number): string {
    return hash64(this.edges.filter((number) => number < orderCount).join());
  }

  written(): readonly BlockBytes[] {
    return this.blocks.map((bytes, position) => {
      const length = this.runCount * runBytes - position * blockBytes;
      return length >= blockBytes ? { bytes, isFinal: true } : { bytes: bytes.subarray(0, length), isFinal: false };
    });
  }

  private noteEdge(run: number): void {
    if (this.minuteOf(run) === unknown || this.minuteOf(run - 1) === unknown) this.edges.push(this.read(run, 0));
  }

  private minuteOf(run: number): number {
    return run < 0 ? unknown : this.read(run, 4);
  }

  private read(run: number, offset: 0 | 4): number {
    const block = this.blocks[Math.floor(run / runsPerBlock)] as Buffer;
    return block.readUInt32LE((run % runsPerBlock) * runBytes + offset);
  }
}
