export { Prng } from '../prng.js';
export { PropertyViolation, type Checker } from './checkers/checker.js';
export { DrivenReplica, type DrivenOptions } from './driven-replica.js';
export { checkLinearizable, type Verdict } from './linearizability/check-linearizable.js';
export type { Model, Operation } from './linearizability/model.js';
export { drawPlan, type DrawLimits } from './schedule/draw-plan.js';
export type { SchedulePlan, GroupPlan } from './schedule/plan.js';
export { runPlan, type RunOptions } from './schedule/run-plan.js';
export { shrinkPlan, type ShrunkPlan } from './schedule/shrink-plan.js';
export { SimulatedCluster, type ClusterOptions, type ClusterEvent } from './simulated-cluster.js';
export type {
  SimulatedStateMachine,
  ClientOperation,
  FinishedRun,
  OperationInput,
  Workload,
} from './workload/workload.js';
export { scenarios } from './scenarios/all-scenarios.js';
export { simulate, SimulationError, type SimulateOptions, type SimulationReport } from './simulate.js';
export { AppliedState, type HostedStateMachine } from './applied-state.js';
export { CommittedLog } from './checkers/committed-log.js';
export { LinearizableReads } from './checkers/linearizable-reads.js';
export { LocalClock } from './local-clock.js';
export { recipes, type Recipe } from './schedule/generate-faults.js';
export type { Direction, Fault, FaultKind, TimedFault, Victim } from './schedule/fault.js';
export type { ScheduleFailure, ScheduleOutcome, ScheduleReport } from './schedule/outcome.js';
export type { SimulatedCore, StartCore } from './simulated-core.js';
export { SimulatedDisk, type DiskConditions } from './simulated-disk.js';
export { SimulatedNetwork, type Addressed, type NetworkConditions } from './simulated-network.js';
export { SimulatedReplica, type Observation, type ReplicaEnvironment } from './simulated-replica.js';
export { VirtualClock } from './virtual-clock.js';
export type { ClientBehavior } from './workload/simulated-client.js';
export type { Scenario } from './scenarios/scenario.js';
