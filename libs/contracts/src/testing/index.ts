export { LoopbackPeer } from './loopback-peer.js';
export { MemoryTransport } from './memory-transport.js';
export { type PeerAnswer, type ScriptedPeer, type SeenCall } from './scripted-peer.js';
export {
  describeHttpTransport,
  type TestRunner,
  type TransportSetup,
  type TransportUnderTest,
} from './transport-conformance.js';
