export { callLeader } from './calls/call-leader.js';
export { CoarseClock } from './calls/coarse-clock.js';
export { GroupConnection } from './calls/group-connection.js';
export { leaderTransport } from './calls/leader-transport.js';
export { type InjectedFaults, injectedFaults } from './faults/injected-faults.js';
export { CsvCopy } from './lost-files/csv-copy.js';
export { LostFilesMonitor } from './lost-files/lost-files-monitor.js';
export { IncomingCallsModule } from './peers/incoming-calls.module.js';
export { PeerConnections } from './peers/peer-connections.js';
export { PeersModule } from './peers/peers.module.js';
export { traceRequests } from './tracing/call-spans.js';

// The services need this internal export, for which `@quorumkit/leader` has no public equivalent.
export { nodeFileOps } from '@quorumkit/leader/internal';
