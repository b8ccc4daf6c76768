import type { Slot } from '../../log-store/shared-log.js';

/** How long a reader waits to be notified that a log append is durable, before it queries PostgreSQL itself, in ms. */
const notificationWaitMsMax = 25;

/**
 * Tracks which log appends (slots) will survive a PostgreSQL failover. A readable one is not necessarily durable. If a
 * commit's wait for the standby is cancelled, or interrupted by a crash of the primary, the commit is visible on the
 * primary but may be missing on the standby that takes over.
 */
export class DurableSlots {
  /** The position of the last log append that is known to be durable. All earlier appends are durable too. */
  newest = 0;
  private onNotified: (() => void) | undefined;

  note(slot: number): void {
    if (!(slot > this.newest)) return;
    this.newest = slot;
    this.onNotified?.();
  }

  cover(slots: readonly Slot[]): boolean {
    return (slots.at(-1)?.slot ?? 0) <= this.newest;
  }

  /**
   * Waits for the notification that these log appends (slots) are durable, which the writer sends shortly after each
   * append. Resolves when it arrives, or after `notificationWaitMsMax`.
   */
  async awaitNotification(slots: readonly Slot[]): Promise<void> {
    if (this.cover(slots)) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, notificationWaitMsMax);
      this.onNotified = () => {
        if (!this.cover(slots)) return;
        clearTimeout(timer);
        resolve();
      };
    });
    this.onNotified = undefined;
  }
}
