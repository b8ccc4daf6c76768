interface Link {
  readonly name: string;
  readonly addedAt: number;
  previous: Link | undefined;
  next: Link | undefined;
}

/**
 * A FIFO queue of record names, from which any name can be deleted. It is a linked list, because finding the first key
 * of a `Map` skips every key that was deleted before it, which makes draining a long queue quadratic.
 */
export class RecordQueue {
  private readonly links = new Map<string, Link>();
  private head: Link | undefined;
  private tail: Link | undefined;

  get size(): number {
    return this.links.size;
  }

  get first(): Pick<Link, 'name' | 'addedAt'> | undefined {
    return this.head;
  }

  addedAt(name: string): number | undefined {
    return this.links.get(name)?.addedAt;
  }

  /** Appends a name. One that is already queued keeps its position and its time. */
  add(name: string, addedAt: number): void {
    if (this.links.has(name)) return;
    const link: Link = { name, addedAt, previous: this.tail, next: undefined };
    if (this.tail === undefined) this.head = link;
    else this.tail.next = link;
    this.tail = link;
    this.links.set(name, link);
  }

  delete(name: string): void {
    const link = this.links.get(name);
    if (link === undefined) return;
    this.links.delete(name);
    if (link.previous === undefined) this.head = link.next;
    else link.previous.next = link.next;
    if (link.next === undefined) this.tail = link.previous;
    else link.next.previous = link.previous;
  }
}
