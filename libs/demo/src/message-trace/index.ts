export { describeMessage } from './describe-message.js';
export { MessageTraceModule } from './message-trace.module.js';
export { MessageTracer } from './message-tracer.js';
