/** If the wall clock gains less than this on the monotonic clock, the cause is rounding or a gradual adjustment. */
const noticeableMs = 20;
/** How long a suspension of the machine is remembered. This is longer than any lease. */
const rememberedMs = 600_000;

/**
 * Measures how long the machine was suspended, for example as a closed laptop or a paused virtual machine.
 *
 * During a suspension, the monotonic clock stops while the wall clock continues, so any time that the wall clock gains
 * counts as a suspension. Setting the wall clock forward looks the same, which is harmless because it only ends a lease
 * early. Setting it back does not reduce the measured time.
 */
export class SleptTime {
  /** The wall-clock time minus the monotonic time, in ms. */
  private ahead: number;
  private sleeps: { readonly noticedAt: number; readonly ms: number }[] = [];

  constructor(
    private readonly monotonicMs: () => number,
    private readonly epochMs: () => number,
  ) {
    this.ahead = -monotonicMs() + epochMs();
  }

  /**
   * Returns the monotonic time. Always read the clock through this method, so that a sleep of the machine is detected
   * before any later event gets its timestamp.
   */
  now(): number {
    const now = this.monotonicMs();
    const gainedMs = this.epochMs() - now - this.ahead;
    if (gainedMs >= noticeableMs || gainedMs <= -noticeableMs) this.note(now, gainedMs);
    return now;
  }

  /**
   * Returns how long the machine has been suspended since `instant`, in ms.
   *
   * @param instant - A monotonic time in ms.
   */
  since(instant: number): number {
    this.now();
    let sleptMs = 0;
    for (const { noticedAt, ms } of this.sleeps) if (noticedAt > instant) sleptMs += ms;
    return sleptMs;
  }

  private note(now: number, seenMs: number): void {
    // Read both clocks again. A preemption between the first two readings would look like a suspension of the machine.
    const gainedMs = Math.min(seenMs, -this.monotonicMs() + this.epochMs() - this.ahead);
    this.ahead += gainedMs;
    if (gainedMs < noticeableMs) return;
    this.sleeps = this.sleeps.filter(({ noticedAt }) => noticedAt > now - rememberedMs);
    this.sleeps.push({ noticedAt: now, ms: gainedMs });
  }
}
