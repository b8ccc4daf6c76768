import { inBackground, outsideTrace } from '../primitives/tracing.js';
import type { SharedLog, SharedLogEngine } from './shared-log.js';

/** Opens a log whose own I/O and timers create no OpenTelemetry spans. Callbacks passed to it are still traced. */
export function openUntraced(engine: SharedLogEngine, name: string): SharedLog {
  return new Proxy(
    inBackground(() => engine.open(name)),
    {
      get: (log, key) => {
        const member: unknown = Reflect.get(log, key);
        if (typeof member !== 'function') return member;
        return (...values: unknown[]): unknown => inBackground(() => member.apply(log, values.map(traceable)));
      },
    },
  );
}

function traceable(value: unknown): unknown {
  return typeof value === 'function' ? (...values: unknown[]): unknown => outsideTrace(() => value(...values)) : value;
}
