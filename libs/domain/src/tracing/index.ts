export { isTracing, tracer } from './tracer.js';
