/** Message 1 of 8 per order: the frontend forwards the order to the leader. */
export interface Order {
  readonly key: string;
  readonly name: string;
  readonly quantity: number;
}

/** Message 2 of 8 per order: the leader asks the catalog to record the sale. */
export interface Sell {
  readonly kind: 'sell';
  readonly orders: readonly Order[];
}

/** Message 3 of 8 per order: the catalog invalidates the frontend's cache. The real store sends an HTTP DELETE. */
export interface Invalidate {
  readonly kind: 'invalidate';
  readonly names: readonly string[];
}

/** Message 4 of 8 per order: the frontend acknowledges the invalidation to the catalog. */
export interface Invalidated {
  readonly kind: 'invalidated';
}

/** Message 5 of 8 per order: the catalog confirms the sale to the leader. */
export interface Sold {
  readonly kind: 'sold';
}

/** Message 6 of 8 per order: the leader replicates a log entry to each follower. */
export interface Entry {
  readonly index: number;
  readonly orders: readonly Order[];
}

/** Message 7 of 8 per order: a follower acknowledges the log entry to the leader. */
export interface Appended {
  readonly index: number;
}

/** Message 8 of 8 per order: the leader confirms the order to the frontend. */
export interface Placed {
  readonly key: string;
  readonly number: number;
}

/** The frontend subscribes to invalidations with this message at startup, and the catalog echoes it. */
export interface Subscribe {
  readonly kind: 'subscribe';
}
