const samples = 15;

/** Collects the first `count` items in a strict order, without storing or sorting all the others. */
export class FirstItems<T> {
  private items: T[] = [];
  /** An upper bound, once one is known. Items that sort after it cannot be among the first `count` items. */
  private bound: T | undefined;

  constructor(
    private readonly count: number,
    private readonly compare: (one: T, other: T) => number,
  ) {}

  add(item: T): void {
    if (this.count === 0 || (this.bound !== undefined && this.compare(item, this.bound) >= 0)) return;
    if (this.items.push(item) < 2 * this.count) return;
    const bound = (this.bound = this.sorted(this.count - 1)[0] as T);
    this.items = this.items.filter((each) => this.compare(each, bound) <= 0);
  }

  /** Returns the collected items in order, without the first `offset` of them. */
  sorted(offset = 0): readonly T[] {
    return sortedSlice(this.items, { from: offset, to: this.count }, this.compare);
  }
}

/** Equals `items.sort(compare).slice(from, to)`, but first discards the partitions outside the slice (quickselect). */
function sortedSlice<T>(
  items: T[],
  { from, to }: { from: number; to: number },
  compare: (one: T, other: T) => number,
): T[] {
  if (from >= items.length) return [];
  if (items.length > 2 * Math.max(samples, to - from)) {
    const sample = Array.from({ length: samples }, (_, n) => items[Math.floor((n * items.length) / samples)] as T);
    const pivot = sample.sort(compare)[samples >> 1] as T;
    const [low, high]: [T[], T[]] = [[], []];
    for (const item of items) (compare(item, pivot) < 0 ? low : high).push(item);
    // A lopsided split falls back to sorting, so that no input takes quadratic time.
    if (Math.min(low.length, high.length) > items.length / 16) {
      const inHigh = { from: Math.max(0, from - low.length), to: to - low.length };
      const head = from < low.length ? sortedSlice(low, { from, to: Math.min(to, low.length) }, compare) : [];
      return inHigh.to > 0 ? head.concat(sortedSlice(high, inHigh, compare)) : head;
    }
  }
  return items.sort(compare).slice(from, to);
}
