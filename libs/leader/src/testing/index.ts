export { ManualClock } from './manual-clock.js';
export { freePort } from './free-port.js';
export { InMemoryCluster } from './in-memory-cluster.js';
export type { ClusterMember, InMemoryClusterOptions, MemberStorage } from './in-memory-cluster.js';
export { InMemoryNetwork } from './in-memory-network.js';
export { describeLogStore } from './log-store-conformance.js';
export type { LogStoreUnderTest, TestRunner } from './log-store-conformance.js';
export { describePeerTransport } from './peer-transport-conformance.js';
export type { TransportsUnderTest } from './peer-transport-conformance.js';
export { LeaderTestingModule } from './leader-testing.module.js';
export { MemoryLogStore } from '../log-store/memory-log-store.js';
export { FaultDisk } from '../log-store/testing/fault-disk.js';
export type { FaultDiskCounts, FaultDiskOptions } from '../log-store/testing/fault-disk.js';
export { FaultyFileOps } from '../log-store/testing/faulty-file-ops.js';
export type { Fault, FaultPlan, FileCall, FileOperation } from '../log-store/testing/faulty-file-ops.js';
export { keepNothing, SimulatedDisk } from '../log-store/testing/simulated-disk.js';
export type { CrashLottery } from '../log-store/testing/simulated-disk.js';
export { loseUnsynced } from '../log-store/testing/unsynced-writes.js';
export { describeSharedLog } from './shared-log-conformance.js';
export type { SharedLogsUnderTest } from './shared-log-conformance.js';
export {
  hasEtcd,
  hasPostgres,
  startEtcd,
  startEtcdCluster,
  startPostgres,
  startPostgresPair,
  startStandby,
} from '../engines/testing/server-process.js';
export type { TestServer } from '../engines/testing/server-process.js';
export { hasPooler, startPooler } from '../engines/testing/postgres-poolers.js';
export { TestAuthority } from '../engines/testing/certificates.js';
export { EtcdAdministrator } from '../engines/testing/etcd-administrator.js';
