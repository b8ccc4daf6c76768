// Exports that an earlier release of `@quorumkit/leader` had, and that are no longer supported. They must keep working.

export {
  /** @deprecated Use `@LeaderOnly()`. */
  LeaderOnlyGuard,
} from './nest/decorators/leader-only.guard.js';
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
export {
  /** @deprecated Use `@RequireFence()`. */
  FenceGuard,
} from './nest/fencing/require-fence.guard.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  classifyFailure,
} from './wire/calls/classify-failure.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  AttemptTimeoutError,
} from './directory/attempt.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  isOutOfSpace,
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
  /** @deprecated Use `OpenFileOptions`. */
  OpenFileOptions as OpeningWish,
} from './log-store/file-ops.js';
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
export {
  /** @deprecated Internal, and not part of the supported API. */
  SystemClock,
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
