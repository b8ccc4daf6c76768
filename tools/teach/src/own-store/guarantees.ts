/** The checks of a student's store, in the order in which they run, each with its rule. */
export const ownStoreGuarantees = {
  api: 'Every item can be read, and an order receives a new number, under which it can be looked up.',
  errors: 'An unknown item, an unknown order number and an order beyond the stock are rejected.',
  overselling: 'Simultaneous orders do not sell more than the stock.',
  restocking: 'A toy that has sold out can be ordered again later.',
  cache: 'The frontend responds to a repeated read while the catalog is paused.',
  'lru-eviction': 'The cache has a limited size, and keeps the items that were read most recently.',
  'sale-invalidation': 'A read after an acknowledged order shows that sale.',
  'concurrent-invalidation': 'A read that overlaps a sale does not leave the old stock in the cache.',
  'restock-invalidation': 'A restock removes the sold-out toy from the cache.',
  failover: 'Orders succeed while any one replica is down.',
  replication: 'An acknowledged order can be looked up while any one replica is down.',
  'catch-up': 'A restarted replica obtains the orders that it has missed.',
  restart: 'Orders and their numbers survive a crash of all replicas.',
  load: "Concurrent shoppers find no violation of the client's requirements.",
} as const;

export type CheckName = keyof typeof ownStoreGuarantees;
