export { ClusterSecretError, loadClusterSecret } from './auth/cluster-secret.js';
export { HmacAuthenticator, type IncomingCall, type OutgoingCall } from './auth/hmac-authenticator.js';
export { OpenRoute } from './auth/internal-call.guard.js';
export { streamCallerOf } from './auth/stream-caller.js';
export type { RefusalReason } from './auth/rejection.js';
export { UnauthenticatedCallError } from './auth/unauthenticated-call-error.js';
export { readChallenge } from './auth/www-authenticate.js';
export { type CatalogFields, catalogFields, catalogsOf } from './config/catalog-settings.js';
export { type CommonFields, commonFields } from './config/common-fields.js';
export { currencyField } from './config/currency-field.js';
export { engineFields } from './config/engine-fields.js';
export { ConfigError, type SettingProblem } from './config/config-error.js';
export {
  baseUrl,
  durationMs,
  type Field,
  flag,
  integer,
  members,
  type MemberSetting,
  oneOf,
  optional,
  optionalText,
  port,
  text,
} from './config/field.js';
export { localReplicas } from './config/local-replicas.js';
export {
  type ConfigOf,
  type ConfigSchema,
  type Environment,
  isFlagOn,
  readConfig,
  refuseSettings,
} from './config/read-config.js';
export { loadSettings } from './config/load-settings.js';
export type { DiskFaults } from './faults/disk-faults.js';
export { FaultBoard } from './faults/fault-board.js';
export { FaultsController } from './faults/faults.controller.js';
export { HealthController } from './health/health.controller.js';
export { Readiness, type ReadinessCheck, type ReadinessReport, type ReadinessResult } from './health/readiness.js';
export { ParsedBy } from './http/parsed-by.decorator.js';
export { ServiceAdapter } from './http/service-adapter.js';
export { createJsonLogger, JsonLogger, type LogFacts } from './log/json-logger.js';
export type { LogLevel } from './log/log-level.js';
export { annotateRequest, type AnyRequest, RequestLog } from './log/request-log.js';
export { METRICS_REGISTRY } from './metrics/metrics.controller.js';
export { BeforeShutdown } from './module/before-shutdown.js';
export { HttpPipelineModule, type HttpPipelineOptions } from './module/http-pipeline.module.js';
export { SERVICE_SETTINGS, type ServiceSettings } from './module/service-settings.js';
export { type ServiceModuleOptions, ServiceModule } from './module/service.module.js';
export { ProblemError, type ProblemExtra } from './problem/problem-error.js';
export type { ProblemTranslation } from './problem/problem-of.js';
export { onHangUp } from './run/hang-up.js';
export { requireNotRetired, RetiredStoreError, retirementFileName } from './run/retired-store.js';
export { runService, serviceAppOptions, type ServiceRun } from './run/run-service.js';
// A generated service imports it from here.
export { listenerUrl } from './settings/listener-url.js';
export { balancedDelayMs, shutdownDelay } from './run/shutdown-delay.js';
export { dispatchStreamedCall } from './streams/dispatch-streamed-call.js';
