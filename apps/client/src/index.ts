export type { RestockRule } from './checks/history.js';
export { runFleet, type FleetOptions } from './fleet/run-fleet.js';
export { StoreUnreachableError } from './store/store-unreachable-error.js';
export { RecordsError } from './records/records-error.js';
export type {
  FailedRequest,
  FleetReport,
  LatencySummary,
  Mismatch,
  RequirementResult,
  RunReport,
} from '@toystore/report';
export { type RetryPolicy } from './session/retry-policy.js';
