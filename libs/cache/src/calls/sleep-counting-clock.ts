/**
 * The smallest jump of the wall clock against the monotonic clock that counts as a machine suspension. Smaller
 * differences come from rounding, or from gradual adjustment of the wall clock.
 */
const noticeableMs = 20;

/**
 * Creates a monotonic clock that also counts time in which the machine was suspended, such as a closed laptop or a
 * paused virtual machine. The underlying monotonic clock stops during a suspension, so this clock adds whatever the
 * wall clock has gained on it.
 *
 * Setting the wall clock forward looks like a suspension, and setting it back subtracts nothing. This clock may
 * therefore run fast, but never slow.
 */
export function sleepCountingClock(monotonicMs: () => number, epochMs: () => number): () => number {
  let ahead = epochMs() - monotonicMs();
  let sleptMs = 0;
  return () => {
    const now = monotonicMs();
    let gainedMs = epochMs() - now - ahead;
    if (gainedMs >= noticeableMs || gainedMs <= -noticeableMs) {
      // Read both clocks again, in the opposite order. If the process was interrupted between the first two readings,
      // they show a false gain that the second pair does not.
      gainedMs = Math.min(gainedMs, -monotonicMs() + epochMs() - ahead);
      ahead += gainedMs;
      sleptMs += Math.max(0, gainedMs);
    }
    return now + sleptMs;
  };
}
