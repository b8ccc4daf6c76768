import { randomUUID } from 'node:crypto';

import type { HttpResponse, HttpCall, HttpCaller } from '../calls/http-caller.js';

// This file does not import the OpenTelemetry API. All copies of that API in a process share a registry under one
// global symbol, which is read directly here.
const registryKey = Symbol.for('opentelemetry.js.api.1');
const spanKey = Symbol.for('OpenTelemetry Context Key SPAN');
const suppressionKey = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');

type Headers = Record<string, string>;

interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
  deleteValue(key: symbol): Context;
}

interface Registered {
  readonly context?: { with<T>(context: Context, work: () => T): T };
  readonly propagation?: { inject(context: Context, headers: Headers, access: typeof setter): void };
}

const setter = { set: (headers: Headers, name: string, value: string): void => void (headers[name] = value) };

/**
 * Makes an HTTP call that belongs to no trace. Instrumentation in this process is suppressed. The headers name an
 * unsampled parent span, so the receiver's default sampler drops its span too.
 */
export function callInBackground(callee: HttpCaller, call: HttpCall): Promise<HttpResponse> {
  const { context, propagation } = registered();
  if (context === undefined) return callee.call(call);
  const traceId = randomUUID().replaceAll('-', '');
  const unsampled = { spanContext: () => ({ traceId, spanId: traceId.slice(16), traceFlags: 0 }) };
  const headers = { ...call.headers };
  propagation?.inject(contextOf(new Map([[spanKey, unsampled]])), headers, setter);
  return withoutTracing(() => callee.call({ ...call, headers }));
}

/** Runs `work` with OpenTelemetry tracing suppressed. */
export function withoutTracing<T>(work: () => T): T {
  const { context } = registered();
  return context === undefined ? work() : context.with(contextOf(new Map([[suppressionKey, true]])), work);
}

function registered(): Registered {
  return (globalThis as { [registryKey]?: Registered })[registryKey] ?? {};
}

function contextOf(values: ReadonlyMap<symbol, unknown>): Context {
  return {
    getValue: (key) => values.get(key),
    setValue: (key, value) => contextOf(new Map(values).set(key, value)),
    deleteValue: (key) => contextOf(new Map(values).set(key, undefined)),
  };
}
