// This file declares the parts of the OpenTelemetry API 1.x that this package uses. It does not import the API, but
// reads the global symbol that all copies of the API in a process share. Nothing has to be loaded, in any module system
// or bundle, and versions cannot conflict. An imported copy that is newer than the application's would silently record
// nothing.

import { randomUUID } from 'node:crypto';

export type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;
/** HTTP headers, keyed by lower-case name. */
export type Carrier = Record<string, string | readonly string[] | undefined>;

export interface Span {
  isRecording(): boolean;
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { readonly code: number; readonly message?: string }): unknown;
  recordException(error: Error): void;
  end(): void;
}

export interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
  deleteValue(key: symbol): Context;
}

interface Tracer {
  startSpan(name: string, options: { readonly kind: number; readonly attributes: Attributes }, parent: Context): Span;
}

/** The components that an SDK registers globally. Each one is registered separately and may be absent. */
interface Registered {
  readonly trace?: { getTracer(name: string): Tracer };
  readonly context?: { active(): Context; with<T>(context: Context, work: () => T): T };
  readonly propagation?: {
    inject(context: Context, carrier: Carrier, setter: typeof carrierAccess): void;
    extract(context: Context, carrier: Carrier, getter: typeof carrierAccess): Context;
  };
}

const registryKey = Symbol.for('opentelemetry.js.api.1');
export const spanKey = Symbol.for('OpenTelemetry Context Key SPAN');
export const suppressionKey = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');
export const spanKinds = { internal: 0, client: 2 } as const;
export const errorStatus = 2;

export const carrierAccess = {
  keys: (carrier: Carrier) => Object.keys(carrier),
  get: (carrier: Carrier, name: string) => carrier[name],
  set: (carrier: Carrier, name: string, value: string) => void (carrier[name] = value),
};

export const rootContext = contextOf(new Map());

/** Returns the global OpenTelemetry components. They are not cached, because an SDK may start after this package. */
export function registered(): Registered | undefined {
  return (globalThis as { [registryKey]?: Registered })[registryKey];
}

/** Creates a minimal span in a new, unsampled trace. It has only the method that a propagator calls. */
export function unsampledSpan(): object {
  const traceId = randomUUID().replaceAll('-', '');
  return { spanContext: () => ({ traceId, spanId: traceId.slice(16), traceFlags: 0 }) };
}

function contextOf(values: ReadonlyMap<symbol, unknown>): Context {
  return {
    getValue: (key) => values.get(key),
    setValue: (key, value) => contextOf(new Map(values).set(key, value)),
    deleteValue: (key) => contextOf(new Map(values).set(key, undefined)),
  };
}
