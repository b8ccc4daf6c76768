import type { OptionalContent } from '@toystore/contracts';
import { invariant } from './invariant.js';
import type { BlockBytes } from './stored-block.js';

const blockBytes = 1024 * 1024;
const lineFeed = 0x0a;
const blank = 0x20;

/** Lines of the form `<order number> <JSON>` in UTF-8, in ascending order of their numbers. */
interface Block {
  readonly firstNumber: number;
  lines: Buffer;
}

/**
 * Stores the optional fields of placed orders by order number. An order without optional fields uses no memory here.
 * The fields are stored outside the JavaScript heap, in blocks. Snapshots write each full block only once.
 */
export class OptionalContents {
  private readonly blocks: Block[];
  /** A buffer of `blockBytes` that starts with the last block's lines. It is allocated by the first `append`. */
  private space: Buffer | undefined;

  constructor(stored: readonly Buffer[] = []) {
    for (const lines of stored)
      invariant(lines.at(-1) === lineFeed, 'a block of optional fields must end with a whole line');
    this.blocks = stored.map((lines) => ({ firstNumber: numberAt(lines, 0), lines }));
  }

  get isEmpty(): boolean {
    return this.blocks.length === 0;
  }

  /** @param number - The order number, which must be greater than all earlier ones. */
  append(number: number, content: OptionalContent): void {
    const line = Buffer.from(`${number} ${JSON.stringify(content)}\n`);
    const last = this.blocks.at(-1);
    if (last !== undefined && last.lines.length + line.length <= blockBytes) this.extend(last, line);
    else this.startBlock(number, line);
  }

  /**
   * Finds the optional fields of an order with a binary search in one block. Lines differ in length and have no index,
   * so each step picks the middle byte of the remaining range, and reads the line that contains it.
   */
  find(number: number): OptionalContent | undefined {
    const lines = this.blocks.findLast(({ firstNumber }) => firstNumber <= number)?.lines;
    if (lines === undefined) return undefined;
    let [low, high] = [0, lines.length];
    while (low < high) {
      const { start, end } = lineAround(lines, (low + high) >>> 1);
      const found = numberAt(lines, start);
      if (found === number) return contentAt(lines, start, end);
      if (found < number) low = end;
      else high = start;
    }
    return undefined;
  }

  written(): readonly BlockBytes[] {
    return this.blocks.map(({ lines }, position) => ({ bytes: lines, isFinal: position < this.blocks.length - 1 }));
  }

  private startBlock(firstNumber: number, line: Buffer): void {
    this.space = Buffer.concat([line], blockBytes);
    this.blocks.push({ firstNumber, lines: this.space.subarray(0, line.length) });
  }

  private extend(last: Block, line: Buffer): void {
    this.space ??= Buffer.concat([last.lines], blockBytes);
    line.copy(this.space, last.lines.length);
    last.lines = this.space.subarray(0, last.lines.length + line.length);
  }
}

/** Returns where the line with the byte at `offset` starts, and where the next line starts. */
function lineAround(lines: Buffer, offset: number): { readonly start: number; readonly end: number } {
  const start = offset === 0 ? 0 : lines.lastIndexOf(lineFeed, offset - 1) + 1;
  return { start, end: lines.indexOf(lineFeed, offset) + 1 };
}

function contentAt(lines: Buffer, start: number, end: number): OptionalContent {
  return JSON.parse(lines.toString('utf8', lines.indexOf(blank, start), end)) as OptionalContent;
}

function numberAt(lines: Buffer, start: number): number {
  return Number(lines.toString('latin1', start, lines.indexOf(blank, start)));
}
