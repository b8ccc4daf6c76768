export interface StoreTraits {
  readonly dataDir: string;
  /** Whether network partitions and process faults can be injected. */
  readonly hasFaults: boolean;
  /** False on Windows, where a process cannot be paused. Default true. */
  readonly canPause?: boolean;
  /** Whether PostgreSQL or etcd stores the log, in which case the order replicas do not depend on each other. */
  readonly isOnServer: boolean;
  /** Whether another catalog takes over from one that dies. */
  readonly hasStandbyCatalogs: boolean;
}
