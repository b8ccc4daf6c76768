/** Collects the first `count` items in a given order, without storing or sorting all the others. */
export class FirstItems<T> {
  private readonly items: T[] = [];
  /** Items that sort after this one are not among the first. */
  private bound: T | undefined;

  constructor(
    private readonly count: number,
    private readonly compare: (one: T, other: T) => number,
  ) {}

  add(item: T): void {
    if (this.count === 0 || (this.bound !== undefined && this.compare(item, this.bound) >= 0)) return;
    if (this.items.push(item) >= 2 * this.count) this.bound = this.sorted().at(-1);
  }

  sorted(): readonly T[] {
    this.items.sort(this.compare).splice(this.count);
    return this.items;
  }
}
