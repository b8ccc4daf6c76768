// `@quorumkit/leader/internal/testing`: test support for the other projects of this repository. Any release may change it.

export { jobsLeaseMs } from '../engines/engine-options.js';
export { TestAuthority, type TestCertificate } from '../engines/testing/certificates.js';
export { engineAt } from '../engines/testing/engine-at.js';
export { EtcdAdministrator } from '../engines/testing/etcd-administrator.js';
export { hasPooler, startPooler } from '../engines/testing/postgres-poolers.js';
export {
  hasEtcd,
  hasPostgres,
  startEtcd,
  startEtcdCluster,
  startEtcdMember,
  startPostgres,
  startPostgresPair,
  startStandby,
  type TestServer,
} from '../engines/testing/server-process.js';
export { MemoryLogStore } from '../log-store/memory-log-store.js';
export {
  type Presence,
  type PresencePoll,
  type SharedLog,
  type SharedLogEngine,
  SharedLogRefusedError,
} from '../log-store/shared-log.js';
export { FaultDisk } from '../log-store/testing/fault-disk.js';
export { InMemoryNetwork } from './in-memory-network.js';
