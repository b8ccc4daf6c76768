// `@quorumkit/raft/internal/testing`: test support for the other projects of this repository. It is not published.

export type { Checker } from './checkers/checker.js';
export { EventQueue, type Scheduled } from './event-queue.js';
export { describeFault, type Direction, type Fault, type FaultKind, type TimedFault } from './schedule/fault.js';
export type { ScheduleOutcome } from './schedule/outcome.js';
export { OutsideFaults } from './schedule/outside-faults.js';
export type { SimulatedCore } from './simulated-core.js';
export { calmNetwork, type NetworkConditions, SimulatedNetwork } from './simulated-network.js';
export { type Observation, SimulatedReplica } from './simulated-replica.js';
export { bytesOf, textOf } from './text-bytes.js';
export { VirtualClock } from './virtual-clock.js';
export { countedLogs } from './workload/counted-logs.js';
export type { Workload } from './workload/workload.js';
