/**
 * The timing of the simulated toy store, in ms. The values are shorter than the real ones but in the same proportions,
 * because virtual time also costs CPU.
 */
export const timing = {
  /** Each incarnation of the catalog uses one of these lease durations. */
  leaseMsChoices: [800, 400],
  /**
   * The heartbeat interval that the frontends are configured with. A catalog with shorter leases requests more frequent
   * heartbeats.
   */
  leaseHeartbeatMs: 200,
  heartbeatsPerLease: 4,
  deliveryTimeoutMs: 150,
  /** More than twice the longest cache lease, because a sale may have to wait for a lease to expire. */
  debitTimeoutMs: 2_000,
  /** With standby catalogs: how often a frontend polls the leading catalog, and when a request times out. */
  toCatalogOfFrontends: { heartbeatIntervalMs: 200, attemptTimeoutMs: 100 },
  /** Only the order leader calls the catalog, and those calls make heartbeats unnecessary. */
  toCatalogOfReplicas: { heartbeatIntervalMs: 0, attemptTimeoutMs: 200 },
  restockIntervalMs: 700,
  orderDeadlineMs: 1_300,
  readDeadlineMs: 400,
  fillTimeoutMs: 500,
  toOrders: { heartbeatIntervalMs: 1_000, attemptTimeoutMs: 700 },
  shopperDeadlineMs: 4_000,
  fsyncMs: 0.8,
} as const;

/** The timing of the real store, for runs whose delays are stated in real milliseconds. */
export const realTiming = {
  ...timing,
  leaseMsChoices: [2_000, 2_000],
  leaseMsWithStandbys: 1_000,
  leaseHeartbeatMs: 500,
  deliveryTimeoutMs: 400,
  debitTimeoutMs: 5_000,
  toCatalogOfFrontends: { heartbeatIntervalMs: 500, attemptTimeoutMs: 250 },
  toCatalogOfReplicas: { heartbeatIntervalMs: 0, attemptTimeoutMs: 500 },
  restockIntervalMs: 10_000,
  orderDeadlineMs: 10_000,
  readDeadlineMs: 3_000,
  fillTimeoutMs: 6_000,
  toOrders: { heartbeatIntervalMs: 3_000, attemptTimeoutMs: 750 },
  shopperDeadlineMs: 12_000,
} as const;
