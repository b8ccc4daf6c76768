// Deprecated exports of `@quorumkit/leader/testing`. A published release exported them, so they must keep working.

export {
  /** @deprecated Internal, and not part of the supported API. */
  MemoryLogStore,
} from '../log-store/memory-log-store.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  FaultDisk,
  /** @deprecated Internal, and not part of the supported API. */
  type FaultDiskCounts,
  /** @deprecated Internal, and not part of the supported API. */
  type FaultDiskOptions,
} from '../log-store/testing/fault-disk.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  FaultyFileOps,
  /** @deprecated Internal, and not part of the supported API. */
  type Fault,
  /** @deprecated Internal, and not part of the supported API. */
  type FaultPlan,
  /** @deprecated Internal, and not part of the supported API. */
  type FileCall,
  /** @deprecated Internal, and not part of the supported API. */
  type FileOperation,
} from '../log-store/testing/faulty-file-ops.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  keepNothing,
  /** @deprecated Internal, and not part of the supported API. */
  SimulatedDisk,
  /** @deprecated Internal, and not part of the supported API. */
  type CrashRandom as CrashLottery,
} from '../log-store/testing/simulated-disk.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  loseUnsynced,
} from '../log-store/testing/unsynced-writes.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  hasEtcd,
  /** @deprecated Internal, and not part of the supported API. */
  hasPostgres,
  /** @deprecated Internal, and not part of the supported API. */
  startEtcd,
  /** @deprecated Internal, and not part of the supported API. */
  startEtcdCluster,
  /** @deprecated Internal, and not part of the supported API. */
  startPostgres,
  /** @deprecated Internal, and not part of the supported API. */
  startPostgresPair,
  /** @deprecated Internal, and not part of the supported API. */
  type TestServer,
} from '../engines/testing/server-process.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  TestAuthority,
} from '../engines/testing/certificates.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  EtcdAdministrator,
} from '../engines/testing/etcd-administrator.js';
