/** A link of a ring. The ring starts at a link without an entry, whose `newer` is the oldest entry. */
export class Link {
  older: Link = this;
  newer: Link = this;
}

export class Slot<K, V> extends Link {
  constructor(
    readonly key: K,
    public value: V,
  ) {
    super();
  }
}

export function append(ring: Link, link: Link): void {
  link.older = ring.older;
  link.newer = ring;
  link.older.newer = link;
  ring.older = link;
}

/** The link keeps its own pointers, so that an iteration can continue from it. */
export function unlink({ older, newer }: Link): void {
  older.newer = newer;
  newer.older = older;
}
