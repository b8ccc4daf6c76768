/**
 * Calls `run` when the present callback is over, and all promises that it has settled: what they add is still in time for
 * the same write. `setImmediate` from a callback that is itself an immediate would cost another turn of the event loop.
 */
export function afterPromises(run: () => void): void {
  // Node empties the queue of promises before it takes the next tick.
  void Promise.resolve().then(() => process.nextTick(run));
}
