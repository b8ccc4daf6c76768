import { propagation, trace } from '@opentelemetry/api';

/** Whether an SDK was registered before the service was loaded (`--import`). Without one an order pays for this flag alone. */
export const isTracing = propagation.fields().length > 0;

export const tracer = trace.getTracer('toystore');
