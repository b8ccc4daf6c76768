export interface Scheduled {
  readonly at: number;
  /** Orders events that have the same time. */
  readonly sequence: number;
}

/** A binary heap, ordered by time and then by insertion order. */
export class EventQueue<E extends Scheduled> {
  private readonly heap: E[] = [];

  peek(): E | undefined {
    return this.heap[0];
  }

  push(event: E): void {
    const { heap } = this;
    let position = heap.push(event) - 1;
    while (position > 0) {
      const parent = (position - 1) >> 1;
      const above = heap[parent] as E;
      if (isBefore(above, event)) break;
      heap[position] = above;
      position = parent;
    }
    heap[position] = event;
  }

  /** Removes and returns all matching events, in order. */
  remove(matches: (event: E) => boolean): readonly E[] {
    const events = this.heap.splice(0);
    for (const event of events) if (!matches(event)) this.push(event);
    return events.filter(matches).sort((left, right) => (isBefore(left, right) ? -1 : 1));
  }

  pop(): E | undefined {
    const { heap } = this;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined || heap.length === 0) return first;
    let position = 0;
    for (;;) {
      let child = 2 * position + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1] as E, heap[child] as E)) child += 1;
      if (isBefore(last, heap[child] as E)) break;
      heap[position] = heap[child] as E;
      position = child;
    }
    heap[position] = last;
    return first;
  }
}

function isBefore(left: Scheduled, right: Scheduled): boolean {
  return left.at < right.at || (left.at === right.at && left.sequence < right.sequence);
}
