// Deprecated exports of `@quorumkit/raft/testing`. A published release exported them, so they must keep working.

export {
  /** @deprecated Internal, and not part of the supported API. */
  CommandCounter,
} from './applied-state.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  checkAcknowledgedOnce,
} from './checkers/acknowledged-once.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  CommitRule,
} from './checkers/commit-rule.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  DurableMatches,
} from './checkers/durable-matches.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  ElectionSafety,
  /** @deprecated Internal, and not part of the supported API. */
  OneVoteATerm,
} from './checkers/election-safety.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  LeaderAppendOnly,
} from './checkers/leader-append-only.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  LeaderLease,
} from './checkers/leader-lease.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  LogMatching,
} from './checkers/log-matching.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  OneResponse,
} from './checkers/one-response.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  PersistedBeforeSent,
} from './checkers/persisted-before-sent.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  TermsAreAdopted,
} from './checkers/terms-are-adopted.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  configurationEntry,
  /** @deprecated Internal, and not part of the supported API. */
  logOf,
} from './driven-replica.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  runSchedule,
  /** @deprecated Internal, and not part of the supported API. */
  type ScheduleOptions,
} from './run-schedule.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  generateFaults as drawFaults,
  /** @deprecated Internal, and not part of the supported API. */
  type FaultLimits,
} from './schedule/generate-faults.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  describeFault,
} from './schedule/fault.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  FaultInjector,
} from './schedule/inject-fault.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  OutsideFaults,
} from './schedule/outside-faults.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  fastDisk,
} from './simulated-disk.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  calmNetwork,
} from './simulated-network.js';
export {
  /** @deprecated Use `ReplicaEnvironment`. */
  type ReplicaEnvironment as ReplicaSurroundings,
} from './simulated-replica.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  bytesOf,
  /** @deprecated Internal, and not part of the supported API. */
  textOf,
} from './text-bytes.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  countedLogs,
  /** @deprecated Internal, and not part of the supported API. */
  type Append,
  /** @deprecated Internal, and not part of the supported API. */
  type Tail,
} from './workload/counted-logs.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  ClientGateway as FrontDoor,
  /** @deprecated Internal, and not part of the supported API. */
  type ClientResponse as Answer,
} from './workload/client-gateway.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  History,
  /** @deprecated Internal, and not part of the supported API. */
  type RecordedOperation,
} from './workload/history.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  SessionMachine,
} from './workload/session-machine.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  SimulatedClient,
  /** @deprecated Use `ClientBehavior`. */
  type ClientBehavior as ClientHabits,
} from './workload/simulated-client.js';
