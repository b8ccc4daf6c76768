export { describeMessage } from './describe-message.js';
export { messageTrace } from './message-trace.module.js';
export { MessageTracer } from './message-tracer.js';
