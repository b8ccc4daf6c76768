import { propagation, trace } from '@opentelemetry/api-1.9';

/**
 * Whether an OpenTelemetry SDK was registered before the service was loaded (with `--import`). Without an SDK, checking
 * this flag is the only cost of tracing.
 */
export const isTracing = propagation.fields().length > 0;

export const tracer = trace.getTracer('toystore');
