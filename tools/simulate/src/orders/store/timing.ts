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
  fsyncMs: 0.8,
} as const;
