import { invariant } from './invariant.js';
import type { BlockBytes } from './stored-block.js';

/** The number of orders in a full block. The first order number of each block is a multiple of it. */
export const ordersPerBlock = 65_536;

const narrow = 2;
const wide = 4;
type Width = typeof narrow | typeof wide;

const headerBytes = 1;
const firstGrowthBytes = 1_024;

/** One order in a block: the index of its product in the list of names, and the quantity. */
export interface OrderRow {
  readonly name: number;
  readonly quantity: number;
}

/**
 * Stores consecutive orders in a buffer. The first byte is the width of each number in bytes. The width is 2, so an
 * order takes 4 bytes, unless a number in the block requires a width of 4. The name index and the quantity of each
 * order follow, in little-endian byte order.
 */
export class OrderBlock {
  private constructor(
    private bytes: Buffer,
    private width: Width,
    private rows: number,
  ) {}

  static empty(): OrderBlock {
    return new OrderBlock(Buffer.of(narrow), narrow, 0);
  }

  static from(bytes: Buffer): OrderBlock {
    const [width] = bytes;
    invariant(width === narrow || width === wide, `a block of orders must begin with 2 or 4, not with ${width}`);
    const rows = (bytes.length - headerBytes) / (2 * width);
    invariant(Number.isInteger(rows), 'a block of orders must not end inside an order');
    return new OrderBlock(bytes, width, rows);
  }

  get count(): number {
    return this.rows;
  }

  get isFull(): boolean {
    return this.rows === ordersPerBlock;
  }

  written(): BlockBytes {
    const { isFull, bytes } = this;
    return { bytes: isFull ? bytes : bytes.subarray(0, this.offsetOf(this.rows)), isFinal: isFull };
  }

  append({ name, quantity }: OrderRow): void {
    const largest = Math.max(name, quantity);
    if (this.width === narrow && largest >= 2 ** 16) this.widen();
    invariant(largest < 2 ** 32, `a numeric field of an order must be less than ${2 ** 32}, not ${largest}`);
    if (this.offsetOf(this.rows + 1) > this.bytes.length) this.grow();
    this.write(this.rows++, { name, quantity });
  }

  /** @param position - The order's index in the block, which must be less than `count`. */
  at(position: number): OrderRow {
    const { bytes, width } = this;
    const offset = this.offsetOf(position);
    return { name: bytes.readUIntLE(offset, width), quantity: bytes.readUIntLE(offset + width, width) };
  }

  private write(position: number, { name, quantity }: OrderRow): void {
    const { bytes, width } = this;
    const offset = this.offsetOf(position);
    bytes.writeUIntLE(name, offset, width);
    bytes.writeUIntLE(quantity, offset + width, width);
  }

  private offsetOf(position: number): number {
    return headerBytes + position * 2 * this.width;
  }

  private grow(): void {
    const wanted = Math.max(2 * this.bytes.length, firstGrowthBytes);
    const larger = Buffer.alloc(Math.min(wanted, this.offsetOf(ordersPerBlock)));
    this.bytes.copy(larger);
    this.bytes = larger;
  }

  private widen(): void {
    const rows = Array.from({ length: this.rows }, (_unused, position) => this.at(position));
    this.width = wide;
    this.bytes = Buffer.alloc(this.offsetOf(rows.length));
    this.bytes[0] = wide;
    rows.forEach((row, position) => this.write(position, row));
  }
}
