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
