// `@quorumkit/leader/internal/testing`: test support for the other projects of this repository. It is not published.

export { jobsLeaseMs } from '../engines/engine-options.js';
export { engineAt } from '../engines/testing/engine-at.js';
export { type Schedule, neverDue } from '../jobs/calendar/schedule.js';
export type { HandlerPolicy, JobPolicy } from '../jobs/core/decide-job.js';
export { ExpectedJobs } from '../jobs/core/expected-jobs.js';
export { JobLedger, type JobsSnapshot } from '../jobs/core/job-ledger.js';
export {
  type AttemptOwner,
  type JobChange,
  type JobsEntry,
  type StoredRow,
  runningRowOf,
} from '../jobs/core/job-record.js';
export type { JobRequest, JobResponse } from '../jobs/core/job-request.js';
export { recordName, targetOf } from '../jobs/core/record-name.js';
export { scheduleLimitOf } from '../jobs/core/schedule-limit.js';
export { JobRuntime } from '../jobs/job-runtime.js';
export type { AttemptReport } from '../jobs/ownership/attempt-report.js';
export type { OwnerState } from '../jobs/ownership/other-owners.js';
export type { RunnableJob, StartedAttempt } from '../jobs/ownership/own-attempts.js';
export { type StoredBatch, batchLength } from '../jobs/requests/request-batch.js';
export type { RequestSource } from '../jobs/requests/request-feed.js';
export { MemoryLogStore } from '../log-store/memory-log-store.js';
export {
  type Presence,
  type PresencePoll,
  type SharedLog,
  type SharedLogEngine,
  SharedLogRefusedError,
} from '../log-store/shared-log.js';
export { InMemoryNetwork } from './in-memory-network.js';
