import { unreachable } from '../unreachable.js';

import type { FaultRequest } from './fault-request.js';

/**
 * The points at which a process can be made to kill itself with SIGKILL:
 *
 * - `before-send`: a new entry is durable in the leader's own log, and has not been sent to any follower.
 * - `before-commit`: a follower has acknowledged a new entry as durable, and the leader has not yet processed that.
 * - `after-intent-commit`: the leader has accepted the order, and has not yet called the catalog.
 * - `after-debit-answer`: the catalog has responded, and its response is not yet in the log.
 * - `before-reply`: the outcome is applied, and the response has not been sent to the frontend.
 * - `after-reply`: the response has left the process.
 * - `before-sync`: data was written to the log, and `fdatasync` is about to be called (on any replica).
 */
export const killPoints = [
  'before-send',
  'before-commit',
  'after-intent-commit',
  'after-debit-answer',
  'before-reply',
  'after-reply',
  'before-sync',
] as const;
export type KillPoint = (typeof killPoints)[number];

export const faultKinds = ['kill', 'block', 'lose-unsynced', 'disk-full', 'sync-error', 'slow-sync'] as const;
export type FaultKind = (typeof faultKinds)[number];

/** A fault that can be injected into a process. Arming a fault replaces any armed fault of the same kind. */
export type Fault =
  /** The process kills itself when it reaches the kill point for the `hit`-th time from now. */
  | { readonly kind: 'kill'; readonly at: KillPoint; readonly hit: number }
  /** The event loop is blocked once, for `ms` milliseconds. */
  | { readonly kind: 'block'; readonly ms: number }
  /** Writes stay in the process's memory until they are synced, so that a kill loses all unsynced data. */
  | { readonly kind: 'lose-unsynced' }
  /** After another `bytes` bytes, every write fails with ENOSPC until the faults are cleared. */
  | { readonly kind: 'disk-full'; readonly bytes: number }
  /** Every disk sync fails with EIO. */
  | { readonly kind: 'sync-error' }
  /** Every disk sync takes `ms` milliseconds longer. */
  | { readonly kind: 'slow-sync'; readonly ms: number };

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
