// Names that a release exported from `@quorumkit/raft/testing` and that are not supported. They must keep working.

export {
  /** @deprecated Internal, and not part of the supported API. */
  AppliedState,
  /** @deprecated Internal, and not part of the supported API. */
  CommandCounter,
  /** @deprecated Internal, and not part of the supported API. */
  type HostedStateMachine,
} from './applied-state.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  checkAcknowledgedOnce,
} from './checkers/acknowledged-once.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Checker,
} from './checkers/checker.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  CommitRule,
} from './checkers/commit-rule.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  CommittedLog,
} from './checkers/committed-log.js';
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
  LinearizableReads,
} from './checkers/linearizable-reads.js';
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
  /** @deprecated Internal, and not part of the supported API. */
  type DrivenOptions,
} from './driven-replica.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Verdict,
} from './linearizability/check-linearizable.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  LocalClock,
} from './local-clock.js';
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
  recipes,
  /** @deprecated Internal, and not part of the supported API. */
  type FaultLimits,
  /** @deprecated Internal, and not part of the supported API. */
  type Recipe,
} from './schedule/generate-faults.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  DrawLimits,
} from './schedule/draw-plan.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  describeFault,
  /** @deprecated Internal, and not part of the supported API. */
  type Direction,
  /** @deprecated Internal, and not part of the supported API. */
  type Fault,
  /** @deprecated Internal, and not part of the supported API. */
  type FaultKind,
  /** @deprecated Internal, and not part of the supported API. */
  type TimedFault,
  /** @deprecated Internal, and not part of the supported API. */
  type Victim,
} from './schedule/fault.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  FaultInjector,
} from './schedule/inject-fault.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  ScheduleFailure,
  /** @deprecated Internal, and not part of the supported API. */
  ScheduleOutcome,
  /** @deprecated Internal, and not part of the supported API. */
  ScheduleReport,
} from './schedule/outcome.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  GroupPlan,
} from './schedule/plan.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  OutsideFaults,
} from './schedule/outside-faults.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  ShrunkPlan,
} from './schedule/shrink-plan.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  ClusterEvent,
} from './simulated-cluster.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  SimulatedCore,
  /** @deprecated Internal, and not part of the supported API. */
  StartCore,
} from './simulated-core.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  fastDisk,
  /** @deprecated Internal, and not part of the supported API. */
  SimulatedDisk,
  /** @deprecated Internal, and not part of the supported API. */
  type DiskConditions,
} from './simulated-disk.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  calmNetwork,
  /** @deprecated Internal, and not part of the supported API. */
  SimulatedNetwork,
  /** @deprecated Internal, and not part of the supported API. */
  type Addressed,
  /** @deprecated Internal, and not part of the supported API. */
  type NetworkConditions,
} from './simulated-network.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  SimulatedReplica,
  /** @deprecated Internal, and not part of the supported API. */
  type Observation,
  /** @deprecated Internal, and not part of the supported API. */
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
  VirtualClock,
} from './virtual-clock.js';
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
  /** @deprecated Internal, and not part of the supported API. */
  type ClientBehavior as ClientHabits,
} from './workload/simulated-client.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  ClientOperation,
  /** @deprecated Internal, and not part of the supported API. */
  FinishedRun,
  /** @deprecated Internal, and not part of the supported API. */
  OperationInput,
  /** @deprecated Internal, and not part of the supported API. */
  Workload,
} from './workload/workload.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Scenario,
} from './scenarios/scenario.js';
