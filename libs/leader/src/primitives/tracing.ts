import {
  type Attributes,
  type Carrier,
  carrierAccess,
  type Context,
  errorStatus,
  registered,
  rootContext,
  type Span,
  spanKey,
  spanKinds,
  suppressionKey,
} from './open-telemetry.js';

/** Characters of a trace's headers in the log. */
const keptLengthMax = 1024;

export interface SpanOptions<T> {
  readonly kind?: keyof typeof spanKinds;
  readonly attributes: Attributes;
  /** Headers that name the parent, in place of the active span. Where they name none, a trace begins. */
  readonly parent?: Carrier;
  readonly describeResult?: (result: T) => Attributes;
}

/** Whether the application has started an OpenTelemetry SDK. */
export function isTracing(): boolean {
  return registered()?.trace !== undefined;
}

/** Returns the very promise of `work`, which must not throw: tracing changes no order of events. */
export function inSpan<T>(name: string, options: SpanOptions<T>, work: () => Promise<T>): Promise<T> {
  const tracer = registered()?.trace?.getTracer('@quorumkit/leader');
  if (tracer === undefined) return work();
  const { kind = 'internal', attributes, describeResult } = options;
  const parent = options.parent === undefined ? activeContext() : contextIn(options.parent);
  const span = tracer.startSpan(name, { kind: spanKinds[kind], attributes }, parent);
  const outcome = within(parent.setValue(spanKey, span), work);
  outcome.then(
    (result) => {
      if (describeResult !== undefined) span.setAttributes(describeResult(result));
      span.end();
    },
    (error: unknown) => {
      if (error instanceof Error) span.recordException(error);
      span.setStatus({ code: errorStatus, ...(error instanceof Error && { message: error.message }) });
      span.end();
    },
  );
  return outcome;
}

/** The active span, as the application's propagator writes it; undefined outside of a span. */
function traceHeaders(): Record<string, string> | undefined {
  const context = activeContext();
  if (context.getValue(spanKey) === undefined) return undefined;
  const headers: Record<string, string> = {};
  registered()?.propagation?.inject(context, headers, carrierAccess);
  return headers;
}

/** The same for the log: bounded, and without baggage, which may hold personal data. */
export function traceToKeep(): Record<string, string> | undefined {
  const kept = Object.entries(traceHeaders() ?? {}).filter(([name]) => name !== 'baggage');
  return kept.length > 0 && JSON.stringify(kept).length <= keptLengthMax ? Object.fromEntries(kept) : undefined;
}

/**
 * Sends a request with the headers of the active span. An instrumentation of undici is kept out: it would add a second
 * `traceparent`, and a receiver ignores both.
 */
export function sendInTrace<T>(send: (headers?: Record<string, string>) => T): T {
  const headers = traceHeaders();
  return headers === undefined ? send() : within(activeContext().setValue(suppressionKey, true), () => send(headers));
}

/** Works in the trace of a request, unless an instrumentation of the server has opened a span for it already. */
export function continueTrace<T>(headers: Carrier, work: () => T): T {
  if (!isTracing() || (activeContext().getValue(spanKey) as Span | undefined)?.isRecording()) return work();
  return within(contextIn(headers, activeContext()), work);
}

function activeContext(): Context {
  return registered()?.context?.active() ?? rootContext;
}

function contextIn(headers: Carrier, base = rootContext): Context {
  return registered()?.propagation?.extract(base, headers, carrierAccess) ?? base;
}

function within<T>(context: Context, work: () => T): T {
  const manager = registered()?.context;
  return manager === undefined ? work() : manager.with(context, work);
}
