export type { HistoryRecorder, OrderEvent, ReadEvent, RestockRule } from './checks/history.js';
export { runFleet, type FleetOptions } from './fleet/run-fleet.js';
export { StoreUnreachableError } from './store/store-unreachable-error.js';
export { parseProbabilities } from './plan/probabilities.js';
export { planSession, type PlanOptions, type Visit } from './plan/session-plan.js';
export { Prng } from './random/prng.js';
export { FileOrderRecords, type OrderFiles } from './records/file-order-records.js';
export {
  MemoryOrderRecords,
  type AcknowledgedOrder,
  type IntendedOrder,
  type OrderRecords,
} from './records/order-records.js';
export { RecordsError } from './records/records-error.js';
export type {
  FailedRequest,
  FleetReport,
  LatencySummary,
  Mismatch,
  RequirementResult,
  RunReport,
} from '@toystore/report';
export { LatencyRecorder } from './report/latency.js';
export { retryPolicyDefault, type RetryPolicy } from './session/retry-policy.js';
export {
  runSession,
  type Interruption,
  type SessionClock,
  type SessionObserver,
  type SessionOptions,
  type SessionPorts,
  type SessionReport,
} from './session/run-session.js';
