// `@quorumkit/leader/internal` exports names for the other projects of this repository. Any release may change them.

export type { Attempt, CallOptions, Leader } from './directory/directory-options.js';
export { readStoppedMember, type StoppedMember } from './engines/moving/stopped-member.js';
export type { IdentifiedEngine } from './engines/shared-log/group-census.js';
export { FileLogStore } from './log-store/file-log-store.js';
export type { StoreCondition } from './log-store/log-store.js';
export { nodeFileOps } from './log-store/node-file-ops.js';
export { FaultDisk } from './log-store/testing/fault-disk.js';
export { OfflineGroup } from './offline/offline-group.js';
export { AdaptiveTimeout } from './primitives/adaptive-timeout.js';
export { type Clock, SystemClock, type Timer } from './primitives/clock.js';
export { lookUpHost } from './primitives/host-lookup.js';
export type { HostedCall, StreamService } from './wire/stream/hosted-stream.js';
export { StreamCaller, type StreamCallerOptions, type StreamReply } from './wire/stream/stream-caller.js';
export { StreamHost } from './wire/stream/stream-host.js';
export type { MemberDelays } from './nest/hosting/member-delays.js';
