export {
  CoherentCacheTestingModule,
  createTestingCache,
  type TestingCacheOptions,
} from './coherent-cache-testing.module.js';
export { createGate, type Gate } from './gate.js';
export { describeLeaseRecord, InMemoryLeaseRecord } from './describe-lease-record.js';
export { holdLease } from './hold-lease.js';
export { ManualScheduler } from './manual-scheduler.js';
export { describeSlots, type SuiteRunner } from './slots/describe-slots.js';
export type { HttpResponse, HttpCall, HttpCaller } from '../calls/http-caller.js';
export type { Scheduler } from '../calls/scheduler.js';
