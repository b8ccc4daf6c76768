export { ManualClock } from './manual-clock.js';
export { freePort } from './free-port.js';
export {
  InMemoryCluster,
  type ClusterMember,
  type InMemoryClusterOptions,
  type MemberStorage,
} from './in-memory-cluster.js';
export { describeLogStore, type LogStoreUnderTest } from './log-store-conformance.js';
export type { TestRunner } from './describe-behaviours.js';
export { describePeerTransport, type TransportsUnderTest } from './peer-transport-conformance.js';
export { LeaderTestingModule, type LeaderTestingOptions } from './leader-testing.module.js';
export { describeSharedLog, type SharedLogsUnderTest } from './shared-log-conformance.js';
export { InMemoryNetwork } from './in-memory-network.js';
