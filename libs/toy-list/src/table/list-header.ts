import { folded, matchesPattern } from '../cells/folded.js';
import { quoted } from '../toys-problem.js';

/** Characters that sh, PowerShell or cmd interpret inside double quotes, or that end the quotes. */
const unsafe = /[\p{C}"'`$!\\‘’‚“”„]|%(?=.*%)/gu;
/** Only this many characters of a header are compared. */
const lengthMax = 200;

/** The CSV header row. It finds the columns that import options refer to, and formats such options for a shell. */
export class ListHeader {
  /** The headers, normalized for matching against the patterns in `column-words.ts`. */
  readonly words: readonly string[];
  private readonly names: readonly string[];

  constructor(readonly cells: readonly string[]) {
    const short = cells.map((cell) => cell.slice(0, lengthMax));
    this.names = short.map(folded);
    this.words = short.map((cell) => folded(cell.replace(/(?<=[a-z]{2})(?=[A-Z][a-z])/g, ' ')).replace(/ ?[*.:]$/, ''));
  }

  /** Returns the offsets of the columns that a name, a pattern with `*`, or a number such as `#3` refers to. */
  find(reference: string): readonly number[] {
    const number = Number(/^#(\d+)$/.exec(reference)?.[1]);
    if (number >= 1 && number <= this.cells.length) return [number - 1];
    const pattern = folded(reference);
    const exact = this.offsetsOf(this.names, (name) => name === pattern);
    return exact.length > 0 ? exact : this.offsetsOf(this.names, (name) => matchesPattern(pattern, name));
  }

  matching(pattern: RegExp): readonly number[] {
    return this.offsetsOf(this.words, (word) => pattern.test(word));
  }

  /** The header as reports show it, or the column's number if it has no header. */
  label(offset: number): string {
    const cell = this.cells[offset] ?? '';
    return cell === '' ? `#${offset + 1}` : cell.length > 80 ? `${cell.slice(0, 80)}…` : cell;
  }

  quoted(offset: number): string {
    return quoted(this.label(offset));
  }

  /** Writes an option such as `--column "price=Net"`. Uses the column's number where its name would be unsafe or ambiguous. */
  option(name: string, offset: number, { role, value }: { role?: string; value?: string } = {}): string {
    const cell = this.cells[offset] ?? '';
    const isUsable = /^[^-]/.test(cell) && cell.length <= 80 && cell.search(unsafe) === -1;
    const column = isUsable && this.find(cell).join() === String(offset) ? cell : `#${offset + 1}`;
    const pattern = value !== undefined && value.length > 80 ? `${value.slice(0, 80)}*` : value;
    return `--${name} "${[role, column, pattern?.replace(unsafe, '*')].filter((part) => part !== undefined).join('=')}"`;
  }

  private offsetsOf(texts: readonly string[], test: (text: string) => boolean): readonly number[] {
    return texts.flatMap((text, offset) => (test(text) ? [offset] : []));
  }
}
