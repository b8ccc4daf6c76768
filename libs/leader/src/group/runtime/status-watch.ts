import { DeadlineExceededError } from '../../primitives/errors/leader-errors.js';
import { type Clock, within } from '../../primitives/clock.js';

export class StatusWatch {
  private readonly listeners = new Set<() => void>();

  constructor(private readonly clock: Clock) {}

  /** Adds a listener, and returns a function that removes it. */
  on(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  announce(): void {
    for (const listener of [...this.listeners]) listener();
  }

  /**
   * Resolves when `condition` is true. It is evaluated immediately and on every change.
   *
   * @throws DeadlineExceededError if the deadline passes first.
   */
  async until(condition: () => boolean, deadline: number, what: string): Promise<void> {
    if (condition()) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const stopListening = this.on(() => condition() && resolve());
    await within(this.clock, deadline, promise, () => Promise.reject(new DeadlineExceededError(what))).finally(
      stopListening,
    );
  }
}
