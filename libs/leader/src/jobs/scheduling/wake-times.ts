type Item = readonly [at: number, name: string];

/** Stores one wake-up time per job in a binary min-heap. Replaced times are removed lazily, at the top. */
export class WakeTimes {
  private readonly times = new Map<string, number>();
  private heap: Item[] = [];

  /** The earliest wake-up time. It may be too early, because times that `set` has replaced are removed lazily. */
  get first(): number {
    return this.heap[0]?.[0] ?? Infinity;
  }

  set(name: string, at: number): void {
    if (this.times.get(name) === at) return;
    if (at === Infinity) return void this.times.delete(name);
    this.times.set(name, at);
    this.push([at, name]);
    // Rebuild the heap when it holds too many outdated wake-up times. A sorted array is a valid heap.
    if (this.heap.length > 2 * this.times.size + 1000)
      this.heap = Array.from(this.times, ([each, time]): Item => [time, each]).sort((one, other) => one[0] - other[0]);
  }

  /** Removes and yields the wake-up times at or before `now` with their job names, earliest first. */
  *takeDue(now: number): Generator<Item> {
    while (this.first <= now) {
      const [at, name] = this.pop();
      if (this.times.get(name) !== at) continue;
      this.times.delete(name);
      yield [at, name];
    }
  }

  private push(item: Item): void {
    const { heap } = this;
    let offset = heap.length;
    for (let parent = (offset - 1) >> 1; offset > 0 && this.timeAt(parent) > item[0]; parent = (offset - 1) >> 1) {
      heap[offset] = heap[parent] as Item;
      offset = parent;
    }
    heap[offset] = item;
  }

  private pop(): Item {
    const { heap } = this;
    const first = heap[0] as Item;
    const last = heap.pop() as Item;
    if (heap.length === 0) return first;
    let offset = 0;
    for (;;) {
      const left = 2 * offset + 1;
      const child = this.timeAt(left + 1) < this.timeAt(left) ? left + 1 : left;
      if (this.timeAt(child) >= last[0]) break;
      heap[offset] = heap[child] as Item;
      offset = child;
    }
    heap[offset] = last;
    return first;
  }

  private timeAt(offset: number): number {
    return this.heap[offset]?.[0] ?? Infinity;
  }
}
