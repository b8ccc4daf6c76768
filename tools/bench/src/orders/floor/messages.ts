/** Message 1 of 8 on an order's path: the frontend forwards the order to the leader. */
export interface Order {
  readonly key: string;
  readonly name: string;
  readonly quantity: number;
}

/** Message 2 of 8 on an order's path: the leader asks the catalog to record the sales of a batch of orders. */
export interface Sell {
  readonly kind: 'sell';
  readonly orders: readonly Order[];
}

/** Message 3 of 8 on an order's path: the catalog invalidates the frontend's cache (a DELETE in the real store). */
export interface Invalidate {
  readonly kind: 'invalidate';
  readonly names: readonly string[];
}

/** Message 4 of 8 on an order's path: the frontend acknowledges the invalidation to the catalog. */
export interface Invalidated {
  readonly kind: 'invalidated';
}

/** Message 5 of 8 on an order's path: the catalog confirms the batch of sales to the leader. */
export interface Sold {
  readonly kind: 'sold';
}

/** Message 6 of 8 on an order's path: the leader replicates a batch of orders to each follower as one log entry. */
export interface Entry {
  readonly index: number;
  readonly orders: readonly Order[];
}

/** Message 7 of 8 on an order's path: a follower acknowledges the log entry to the leader. */
export interface Appended {
  readonly index: number;
}

/** Message 8 of 8 on an order's path: the leader confirms the order to the frontend. */
export interface Placed {
  readonly key: string;
  readonly number: number;
}

/** The frontend subscribes to invalidations with this message at startup, and the catalog echoes it. */
export interface Subscribe {
  readonly kind: 'subscribe';
}
