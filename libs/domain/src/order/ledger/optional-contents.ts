import type { OptionalContent } from '@toystore/contracts';
import type { BlockBytes } from './stored-block.js';

const blockBytes = 1024 * 1024;
const lineFeed = 0x0a;
const blank = 0x20;

/** Lines of the form `<order number> <JSON>` in UTF-8, in ascending order of their numbers. */
interface Block {
  readonly firstNumber: number;
  readonly lines: Buffer;
}

/**
 * Stores the optional fields of placed orders by order number. An order without optional fields uses no memory here.
 * The fields are stored outside the JavaScript heap, in blocks. Snapshots write each full block only once.
 */
export class OptionalContents {
  private readonly blocks: Block[];
  /** The buffer to which the fields of new orders are appended. It is allocated by the first `append`. */
  private space: Buffer | undefined;

  constructor(stored: readonly Buffer[] = []) {
    this.blocks = stored.map((lines) => ({ firstNumber: numberAt(lines, 0), lines }));
  }

  get isEmpty(): boolean {
    return this.blocks.length === 0;
  }

  /** @param number - The order number, which must be greater than all earlier ones. */
  append(number: number, content: OptionalContent): void {
    const line = Buffer.from(`${number} ${JSON.stringify(content)}\n`);
    const fits = (this.blocks.at(-1)?.lines.length ?? Infinity) + line.length <= blockBytes;
    const { firstNumber, lines } = (fits ? this.blocks.pop() : undefined) ?? {
      firstNumber: number,
      lines: Buffer.alloc(0),
    };
    if (!fits || this.space === undefined) this.space = Buffer.concat([lines], blockBytes);
    line.copy(this.space, lines.length);
    this.blocks.push({ firstNumber, lines: this.space.subarray(0, lines.length + line.length) });
  }

  /** Finds the optional fields of an order with a binary search over the bytes of one block. */
  find(number: number): OptionalContent | undefined {
    const lines = this.blocks.findLast(({ firstNumber }) => firstNumber <= number)?.lines;
    if (lines === undefined) return undefined;
    for (let from = 0, to = lines.length; from < to;) {
      const end = lines.indexOf(lineFeed, (from + to) >> 1);
      const start = lines.lastIndexOf(lineFeed, end - 1) + 1;
      const found = numberAt(lines, start);
      if (found === number)
        return JSON.parse(lines.toString('utf8', lines.indexOf(blank, start), end)) as OptionalContent;
      if (found < number) from = end + 1;
      else to = start;
    }
    return undefined;
  }

  written(): readonly BlockBytes[] {
    return this.blocks.map(({ lines }, position) => ({ bytes: lines, isFinal: position < this.blocks.length - 1 }));
  }
}

function numberAt(lines: Buffer, start: number): number {
  return Number(lines.toString('latin1', start, lines.indexOf(blank, start)));
}
