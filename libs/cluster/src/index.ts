export { CatalogGroupTransport } from './catalog-group/catalog-group-transport.js';
export { type InjectedFaults, injectedFaults } from './faults/injected-faults.js';
export { IncomingCallsModule } from './peers/incoming-calls.module.js';
export { type Peer, PeerConnections } from './peers/peer-connections.js';
export { PeersModule } from './peers/peers.module.js';
export { Deadlines } from './streams/deadlines.js';
export { StreamTransport } from './streams/stream-transport.js';
export { traceRequests } from './tracing/call-spans.js';
