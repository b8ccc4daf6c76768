export { MessageTraceModule } from './message-trace.module.js';
export { MessageTracer } from './message-tracer.js';
