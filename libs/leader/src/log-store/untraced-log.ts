import { inBackground, outsideTrace } from '../primitives/tracing.js';
import type { SharedLog, SharedLogEngine } from './shared-log.js';

/** Opens a log whose own I/O and timers create no OpenTelemetry spans. Callbacks passed to it are still traced. */
export function openUntraced(engine: SharedLogEngine, name: string): SharedLog {
  return untraced(inBackground(() => engine.open(name)));
}

function untraced<Target extends object>(target: Target): Target {
  return new Proxy(target, {
    get: (_, key) => {
      const member: unknown = Reflect.get(target, key);
      if (key === 'inbox') return member && untraced(member);
      if (typeof member !== 'function') return member;
      return (...values: unknown[]): unknown => inBackground(() => member.apply(target, values.map(traceable)));
    },
  });
}

function traceable(value: unknown): unknown {
  return typeof value === 'function' ? (...values: unknown[]): unknown => outsideTrace(() => value(...values)) : value;
}
