/** The process names of the catalog replicas. A store with a single catalog uses only the first. */
export const catalogNames = ['catalog', 'catalog-2', 'catalog-3'] as const;

export const replicaNames = ['order-1', 'order-2', 'order-3'] as const;

/** The name of a spare order replica, which is not in the Raft group until a membership change adds it. */
export const spareName = 'order-4';

export const frontendNames = ['frontend-1', 'frontend-2'] as const;
