import { unreachable } from '../unreachable.js';

import { type Fault, type FaultKind, killPoints } from './fault.js';
import type { FaultRequest } from './fault-request.js';

/**
 * Converts a request to a fault. If a field is missing or not allowed for that kind, it returns `refused` with the
 * reason.
 */
export function parseFault(order: FaultRequest): Fault | { readonly kind: 'refused'; readonly why: string } {
  const { kind, at, hit, ms, bytes } = order;
  const has = { at: at !== undefined, hit: hit !== undefined, ms: ms !== undefined, bytes: bytes !== undefined };
  const strange = (Object.keys(has) as (keyof typeof has)[]).filter((name) => has[name] && !settingsOf[kind].has(name));
  if (strange.length > 0) return { kind: 'refused', why: `${kind} does not accept ${strange.join(' or ')}` };
  switch (kind) {
    case 'kill':
      if (at === undefined)
        return { kind: 'refused', why: `kill requires at, the kill point, which is one of ${killPoints.join(', ')}` };
      return { kind, at, hit: hit ?? 1 };
    case 'block':
    case 'slow-sync':
      return ms === undefined
        ? { kind: 'refused', why: `${kind} requires ms, the duration in milliseconds` }
        : { kind, ms };
    case 'disk-full':
      return { kind, bytes: bytes ?? 0 };
    case 'lose-unsynced':
    case 'sync-error':
      return { kind };
    default:
      return unreachable(kind);
  }
}

const settingsOf: Readonly<Record<FaultKind, ReadonlySet<string>>> = {
  kill: new Set(['at', 'hit']),
  block: new Set(['ms']),
  'lose-unsynced': new Set(),
  'disk-full': new Set(['bytes']),
  'sync-error': new Set(),
  'slow-sync': new Set(['ms']),
};
