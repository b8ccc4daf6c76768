// Names that a release exported from `@quorumkit/leader` and that are not supported. They must keep working.

export type {
  /** @deprecated Use `LeaderModuleOptions`. */
  ProcessOptions,
  /** @deprecated Use `LeaderModuleOptions`. */
  SoleGroupOptions,
} from './nest/leader-module-options.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  GroupHealth,
  /** @deprecated Internal, and not part of the supported API. */
  LeaderHealthResult,
} from './nest/monitoring/leader-health.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  ReplicaStatus,
} from './nest/hosting/replica-status.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  CallHeaders,
  /** @deprecated Internal, and not part of the supported API. */
  CallToSign,
} from './wire/signing/call-authenticator.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  GroupLimits,
  /** @deprecated Internal, and not part of the supported API. */
  PortDecorators,
} from './group/options/group-options.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  GroupSettings,
  /** @deprecated Internal, and not part of the supported API. */
  MemberSettings,
} from './group/options/group-settings.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  RaftEngine,
  /** @deprecated Use `Parameters<typeof raft>[0]`. */
  RaftTuning,
} from './group/options/raft-engine.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  ChangeOptions,
} from './group/membership/membership.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  GroupMember,
} from './primitives/member.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  FitnessCheck,
} from './group/election/fitness.js';
export {
  /** @deprecated Use `@LeaderOnly()`. */
  LeaderOnlyGuard,
} from './nest/decorators/leader-only.guard.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  JobOutcome,
  /** @deprecated Internal, and not part of the supported API. */
  MissedReason,
  /** @deprecated Internal, and not part of the supported API. */
  RequestedRun,
} from './group/jobs/job-views.js';
export type {
  /** @deprecated Use `Parameters<typeof LeaderJobsModule.forRoot>[0]`. */
  LeaderJobsModuleOptions,
} from './nest/jobs-page/leader-jobs.module.js';
export type {
  /** @deprecated Use `Parameters<typeof ForwardToLeader>[0]`. */
  ForwardOptions,
} from './nest/http/forward-to-leader.decorator.js';
export {
  /** @deprecated Use `@RequireFence()`, which parses and checks the header. */
  parseFence,
} from './nest/fencing/fence-header.js';
export {
  /** @deprecated Use `FencesModule`. */
  DurableFences,
} from './nest/fencing/durable-fences.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  FenceStore as FenceKeeper,
} from './nest/fencing/fence-store.js';
export {
  /** @deprecated Use `FencesModule`. */
  FenceMemory,
} from './nest/fencing/fence-memory.js';
export type {
  /** @deprecated Use `Parameters<typeof FencesModule.forRoot>[0]`. */
  FencesModuleOptions,
} from './nest/fencing/fences.module.js';
export {
  /** @deprecated Use `@RequireFence()`. */
  FenceGuard,
} from './nest/fencing/require-fence.guard.js';
export type {
  /** @deprecated Use `Parameters<ReplicatedLog['propose']>[1]`. */
  ProposeOptions,
  /** @deprecated Internal, and not part of the supported API. */
  ReadConsistency,
} from './group/replicated-log/replicated-log.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  SnapshotParts,
} from './group/replicated-log/state-machine.js';
export type {
  /** @deprecated Use `Parameters<typeof LeaderDirectoryModule.forRootAsync>[0]`. */
  LeaderDirectoryAsyncOptions,
} from './nest/leader-directory.module.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Attempt,
  /** @deprecated Internal, and not part of the supported API. */
  CallOptions,
  /** @deprecated Internal, and not part of the supported API. */
  DirectoryEvent,
  /** @deprecated Internal, and not part of the supported API. */
  Leader,
} from './directory/directory-options.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  type FailureKind,
  /** @deprecated Internal, and not part of the supported API. */
  classifyFailure,
} from './wire/calls/classify-failure.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  DirectoryPorts,
} from './directory/leader-directory.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Obstacle,
  /** @deprecated Internal, and not part of the supported API. */
  MemberReply,
  /** @deprecated Internal, and not part of the supported API. */
  MemberReport,
  /** @deprecated Internal, and not part of the supported API. */
  MemberStatus,
} from './wire/calls/member-status.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  AttemptTimeoutError,
} from './directory/attempt.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  JobRefusal,
  /** @deprecated Use `LeaderError['code']`. */
  LeaderErrorCode,
  /** @deprecated Internal, and not part of the supported API. */
  LeaderRef,
  /** @deprecated Internal, and not part of the supported API. */
  MembershipRefusal,
  /** @deprecated Internal, and not part of the supported API. */
  ProposalRejection,
} from './primitives/errors/leader-errors.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  isOutOfSpace,
  /** @deprecated Internal, and not part of the supported API. */
  type DamageReason,
  /** @deprecated Internal, and not part of the supported API. */
  type LockHolder,
  /** @deprecated Internal, and not part of the supported API. */
  type StorageFailureReason,
} from './log-store/errors.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  FileLogStore,
} from './log-store/file-log-store.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  FileLogStoreOptions,
} from './log-store/file-log-store-options.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  FileOps,
  /** @deprecated Internal, and not part of the supported API. */
  OpenFileOptions as OpeningWish,
  /** @deprecated Internal, and not part of the supported API. */
  WritableFile,
} from './log-store/file-ops.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  StoreCondition,
} from './log-store/log-store.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  nodeFileOps,
} from './log-store/node-file-ops.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  StoreTrace,
} from './log-store/store-trace.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  writeFileAtomically,
} from './log-store/write-file-atomically.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  PeerReceiver,
} from './wire/transport/peer-transport.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  SystemClock,
  /** @deprecated Internal, and not part of the supported API. */
  type Clock,
  /** @deprecated Internal, and not part of the supported API. */
  type Timer,
} from './primitives/clock.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  StreamCaller,
  /** @deprecated Internal, and not part of the supported API. */
  type StreamCallerOptions,
  /** @deprecated Internal, and not part of the supported API. */
  type StreamReply,
} from './wire/stream/stream-caller.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  StreamHost,
} from './wire/stream/stream-host.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  HostedCall,
  /** @deprecated Internal, and not part of the supported API. */
  StreamService,
} from './wire/stream/hosted-stream.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  StreamParties,
} from './wire/stream/handshake.js';
