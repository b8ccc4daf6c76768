/** Message 1, from the frontend to the leader. */
export interface Order {
  readonly key: string;
  readonly name: string;
  readonly quantity: number;
}

/** Message 2, from the leader to the catalog. */
export interface Sell {
  readonly kind: 'sell';
  readonly orders: readonly Order[];
}

/** Message 3, from the catalog to the frontend. It stands for the store's DELETE. */
export interface Invalidate {
  readonly kind: 'invalidate';
  readonly names: readonly string[];
}

/** Message 4, from the frontend to the catalog. */
export interface Invalidated {
  readonly kind: 'invalidated';
}

/** Message 5, from the catalog to the leader. */
export interface Sold {
  readonly kind: 'sold';
}

/** Message 6, from the leader to each follower. */
export interface Entry {
  readonly index: number;
  readonly orders: readonly Order[];
}

/** Message 7, from a follower to the leader. */
export interface Appended {
  readonly index: number;
}

/** Message 8, from the leader to the frontend. */
export interface Placed {
  readonly key: string;
  readonly number: number;
}

/** Sent once at startup by the frontend, and echoed by the catalog. */
export interface Subscribe {
  readonly kind: 'subscribe';
}
