export { traceRequests } from '../tracing/call-spans.js';
export { Deadlines } from './deadlines.js';
export { callStreams, StreamTransport } from './stream-transport.js';
export type { StreamTransportOptions } from './stream-transport.js';
