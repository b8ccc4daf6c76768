/**
 * Shares one run of an operation (a flight) among concurrent callers, but never gives a caller the result of a flight
 * that started before its call. At most one flight is running and one is queued. A caller that arrives during a flight
 * joins the queued one.
 *
 * Joining the running flight would allow stale reads: (1) A starts a read of the stock, and the catalog responds with
 * 10; (2) a sale of 3 is acknowledged to B; (3) B joins A's read, whose response is still in transit, and sees 10. With
 * this class, B gets a new read.
 *
 * Every result was therefore read after the call that receives it, without any need for invalidation. A failed flight
 * rejects only the callers that joined it. The cost is latency: a caller may have to wait for one flight before its own
 * starts.
 */
export class NextFlight<T> {
  private running: Promise<T> | undefined;
  private next: Promise<T> | undefined;

  /** @param delayMs how long the next flight must stay queued; callers that arrive meanwhile join it */
  constructor(
    private readonly start: () => Promise<T>,
    private readonly delayMs: () => number = () => 0,
  ) {}

  run(): Promise<T> {
    if (!this.running && !this.next && this.delayMs() === 0) return this.launch();
    this.next ??= this.after(this.running);
    return this.next;
  }

  private async after(flight: Promise<T> | undefined): Promise<T> {
    await Promise.allSettled([flight]);
    const delayMs = this.delayMs();
    if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs));
    this.next = undefined;
    return this.launch();
  }

  private launch(): Promise<T> {
    const flight = this.start().finally(() => {
      if (this.running === flight) this.running = undefined;
    });
    this.running = flight;
    return flight;
  }
}
