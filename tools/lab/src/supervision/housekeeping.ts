import { messageOf } from '../lab-error.js';

/**
 * Runs the tasks that the store can do without, such as rotating a log. They run in timers and listeners, where an
 * exception would end the lab, and with it every process of the store.
 */
export class Housekeeping {
  private readonly reported = new Set<string>();

  constructor(private readonly onNotice: (message: string) => void) {}

  /** Runs `task`. If it throws, reports `failure` with the cause, unless the same `failure` was already reported. */
  run(failure: string, task: () => void): void {
    try {
      task();
    } catch (error) {
      if (this.reported.has(failure)) return;
      this.reported.add(failure);
      this.onNotice(
        `${failure}: ${messageOf(error)}. The store is not affected. Check the free space and the permissions of that folder.`,
      );
    }
  }
}
