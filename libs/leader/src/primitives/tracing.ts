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
  unsampledSpan,
} from './open-telemetry.js';

/** The maximum length, in characters, of the trace headers that are stored in the log. */
const storedLengthMax = 1024;
/** Sentry's propagator derives `baggage` from the span alone, and repeats the fields that the client has sent. */
const baggageName = /baggage|^uberctx-/i;
const suppressedContext = rootContext.setValue(suppressionKey, true);

export interface SpanOptions<T> {
  readonly kind?: keyof typeof spanKinds;
  readonly attributes: Attributes;
  /**
   * Headers that identify the parent span, which is used instead of the active span. If they identify none, the span
   * starts a new trace.
   */
  readonly parent?: Carrier;
  readonly describeResult?: (result: T) => Attributes;
  /** Returns the stack to record for an error. Default: its `stack`. */
  readonly stackOf?: (error: Error) => string | undefined;
}

/** Whether the application has started an OpenTelemetry SDK. */
export function isTracing(): boolean {
  return registered()?.trace !== undefined;
}

/**
 * Runs `work` in a new span. It returns the same promise that `work` returns, so tracing does not change the order of
 * events. `work` must not throw synchronously.
 */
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
      if (error instanceof Error) span.recordException(exceptionOf(error, options.stackOf));
      span.setStatus({ code: errorStatus, ...(error instanceof Error && { message: error.message }) });
      span.end();
    },
  );
  return outcome;
}

function exceptionOf(error: Error, stackOf = ({ stack }: Error) => stack): Error {
  const { name, message, code } = error as Error & { readonly code?: unknown };
  return { name, message, code, stack: stackOf(error) } as Error;
}

/**
 * Returns the trace headers of the active span for storage in the log. They are limited in size and exclude baggage,
 * which may contain personal data.
 */
export function currentStorableTrace(): Record<string, string> | undefined {
  const span = activeContext().getValue(spanKey);
  // The context contains only the span, so a propagator cannot write the context's baggage under any header name.
  return span === undefined ? undefined : storableTrace(headersOf(rootContext.setValue(spanKey, span)));
}

/** Returns the trace headers as they are stored in the log, or undefined if there are none or they are too long. */
export function storableTrace(headers: object): Record<string, string> | undefined {
  const kept = Object.entries(headers).filter(([name, value]) => typeof value === 'string' && !baggageName.test(name));
  return kept.length > 0 && JSON.stringify(kept).length <= storedLengthMax ? Object.fromEntries(kept) : undefined;
}

/**
 * Sends a request with the trace headers of the active span, if there is one. Any instrumentation of undici is
 * suppressed, because it would add a second `traceparent` header, and the receiver would then ignore both.
 */
export function sendInTrace<T>(send: (headers?: Record<string, string>) => T): T {
  const context = activeContext();
  const headers = context.getValue(spanKey) === undefined ? undefined : headersOf(context);
  return inBackground(() => send(headers));
}

/**
 * Sends a request that belongs to no trace. The receiver's instrumentation starts its span before this package sees the
 * request, so the headers specify an unsampled parent. The default sampler then drops that span.
 */
export function sendInBackground<T>(send: (headers?: Record<string, string>) => T): T {
  if (!isTracing()) return send();
  const headers = headersOf(rootContext.setValue(spanKey, unsampledSpan()));
  return inBackground(() => send(headers));
}

/** Runs this package's own I/O without spans. Sockets and timers that `work` creates inherit the suppression. */
export function inBackground<T>(work: () => T): T {
  return within(suppressedContext, work);
}

/**
 * Runs work that outlives its trigger, and may call the application's code. It inherits neither the span of the request
 * that happened to trigger it, nor the suppression of tracing that `inBackground` sets.
 */
export function outsideTrace<T>(work: () => T): T {
  return within(rootContext, work);
}

/**
 * Runs `work` in the trace that a request's headers identify, unless the server's instrumentation has already started a
 * span for the request.
 */
export function continueTrace<T>(headers: Carrier, work: () => T): T {
  if (!isTracing() || (activeContext().getValue(spanKey) as Span | undefined)?.isRecording()) return work();
  return within(contextIn(headers, activeContext()), work);
}

function activeContext(): Context {
  return registered()?.context?.active() ?? rootContext;
}

function headersOf(context: Context): Record<string, string> {
  const headers: Record<string, string> = {};
  registered()?.propagation?.inject(context, headers, carrierAccess);
  return headers;
}

function contextIn(headers: Carrier, base = rootContext): Context {
  return registered()?.propagation?.extract(base, headers, carrierAccess) ?? base;
}

function within<T>(context: Context, work: () => T): T {
  const manager = registered()?.context;
  return manager === undefined ? work() : manager.with(context, work);
}
