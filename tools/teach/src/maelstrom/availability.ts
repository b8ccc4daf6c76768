import type { TimedFault } from '@quorumkit/raft/internal/testing';
import type { Call } from './history.js';
import { hasSucceeded } from './probe.js';

/**
 * Whether the first fault, which isolates the leader and overlaps no other, stopped all updates. This only deserves a
 * warning: the workload does not require availability, and a slow election looks the same from outside.
 *
 * @param endMs when the faults ended. An isolation that was cut short proves nothing.
 */
export function stalledByIsolation({ atMs, fault }: TimedFault, calls: readonly Call[], endMs: number): boolean {
  if (fault.kind !== 'isolate' || atMs + fault.forMs > endMs) return false;
  return !calls.some(
    (call) =>
      call.request['type'] !== 'read' &&
      hasSucceeded(call) &&
      call.node !== fault.victim &&
      call.sentMs > atMs &&
      (call.response?.atMs ?? Infinity) < atMs + fault.forMs,
  );
}
