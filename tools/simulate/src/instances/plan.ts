export const changeMs = 6_000;
export const toys = ['tux', 'fox', 'owl'] as const;
export type Toy = (typeof toys)[number];

export const manners = [
  'plain',
  'rolled back',
  'throws after its commit',
  'throws before a late commit',
  'dies after its commit',
  'dies before a late commit',
  'dies while it tells',
  'nested',
  'nested in a neighbour',
  'nested, and dies before a late commit',
  'invalidate inside',
  'left behind by another',
  'invalidate',
  'clear',
] as const;

export interface ChangeStep {
  readonly kind: 'change';
  readonly at: number;
  readonly toy: Toy;
  readonly manner: (typeof manners)[number];
  readonly names: 'key' | 'group' | 'collection';
  readonly lastsMs: number;
  /** How many unrelated keys the write lists between the toy's two cache keys (offer and price). Default 0. */
  readonly otherKeys?: number;
}

/** The ways to read stock. `around` stands for an entry of `wrap` whose load reads the stock's key. */
export const readPaths = ['wrap', 'around wrap', 'around get', 'around two wraps', 'around get and wrap'] as const;
export type ReadPath = (typeof readPaths)[number];

export const writePaths = ['mutate', 'mutate the collection'] as const;
export type WritePath = (typeof writePaths)[number];

/** Reads a toy's stock on one instance, once for each path. */
export interface CountStep {
  readonly kind: 'count';
  readonly at: number;
  readonly toy: Toy;
  readonly paths: readonly ReadPath[];
  /** How long each load continues after it has read the quantity. */
  readonly lastsMs: number;
}

export interface RestockStep {
  readonly kind: 'restock';
  readonly at: number;
  readonly toy: Toy;
  readonly path: WritePath;
  readonly quantity: number;
  readonly lastsMs: number;
  /** How every instance reads the stock just before the commit. */
  readonly readsDuring: readonly ReadPath[];
  /** How every instance reads the stock when the write has ended. */
  readonly readsAfter: readonly ReadPath[];
}

/** Reads a toy's page on one instance. Only a write that names the toy's group invalidates it. */
export interface PageStep {
  readonly kind: 'page';
  readonly at: number;
  readonly toy: Toy;
  /** The time between a guard's read of the price and the lookup. */
  readonly guardMs: number;
  /** How long the load takes. It declares the page's group only then. */
  readonly lastsMs: number;
}

export interface Slowness {
  /** The duration of a commit on the election's server. A proof of leadership takes up to two of them. */
  readonly commitMs: number;
  /** The round-trip time between instances. */
  readonly roundTripMs: number;
}

/** One step of a simulation. `at` and `from` are indexes of application instances. */
export type Step =
  | ChangeStep
  | CountStep
  | RestockStep
  | PageStep
  | { readonly kind: 'read'; readonly toy: Toy }
  /** Reads the toy's offer, an entry derived from its price, several times on every instance within a few ms. */
  | { readonly kind: 'browse'; readonly toy: Toy }
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'restart' | 'leave'; readonly at: number }
  | { readonly kind: 'pause'; readonly at: number; readonly ms: number }
  | { readonly kind: 'cut'; readonly at: number; readonly ms: number }
  /** Partitions two instances from each other only. */
  | { readonly kind: 'sever'; readonly at: number; readonly from: number; readonly ms: number }
  /** Each instance, including the old leader, learns of the new leader after its own delay. */
  | { readonly kind: 'elect'; readonly at: number; readonly heardAfterMs: readonly number[] }
  /** Lets earlier faults end, makes the system slow for all remaining steps, and checks that writes succeed. */
  | ({ readonly kind: 'slow' } & Slowness)
  /** Lets suspended messages, loads and commits proceed. `places` are their indexes in the list of waiting ones. */
  | { readonly kind: 'release'; readonly places: readonly number[] };

export interface InstancesPlan {
  readonly seed: number;
  /** If true, messages, loads and commits are suspended until a `release` or `wait` step lets them proceed. */
  readonly isInterleaved: boolean;
  /**
   * The role of each instance. `serves` caches, and `tells` only sends invalidations. `proceeds` caches, and also
   * writes while there is no leader. `unaware` predates the cache's first deployment, and writes to the database
   * without sending invalidations.
   */
  readonly instances: readonly ('serves' | 'tells' | 'proceeds' | 'unaware')[];
  readonly steps: readonly Step[];
}
