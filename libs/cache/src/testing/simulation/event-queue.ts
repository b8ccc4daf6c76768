/**
 * A queue of events in virtual time. Events run in time order, and simultaneous events run in the order in which they
 * were scheduled.
 */
export class EventQueue {
  now = 0;
  /** Sorted latest first. Most new events are due soon, so inserting one near the end shifts few elements. */
  private readonly events: { readonly at: number; readonly happen: () => void }[] = [];

  schedule(dueAt: number, happen: () => void): void {
    const at = Math.max(dueAt, this.now);
    this.events.splice(this.events.findLastIndex((event) => event.at > at) + 1, 0, { at, happen });
  }

  /** Runs all events up to and including the time `until`. */
  runUntil(until: number): void {
    for (let next = this.events.at(-1); next !== undefined && next.at <= until; next = this.events.at(-1)) {
      this.events.pop();
      this.now = next.at;
      next.happen();
    }
    this.now = until;
  }
}
