import { NoLeaderError } from '../primitives/errors/leader-errors.js';
import type { Clock } from '../primitives/clock.js';
import type { Leader } from './directory-options.js';

export class LeaderWaiters {
  private readonly waiting = new Set<(leader?: Leader) => void>();

  constructor(
    private readonly group: string,
    private readonly clock: Clock,
  ) {}

  get size(): number {
    return this.waiting.size;
  }

  until(deadline: number, signal: AbortSignal | undefined): Promise<Leader> {
    const startedAt = this.clock.now();
    return new Promise((resolve, reject) => {
      const end = (leader?: Leader): void => {
        timer.cancel();
        signal?.removeEventListener('abort', giveUp);
        this.waiting.delete(end);
        if (leader !== undefined) resolve(leader);
        else if (signal?.aborted === true) reject(signal.reason as Error);
        else reject(new NoLeaderError(this.group, this.clock.now() - startedAt));
      };
      const giveUp = (): void => end();
      const timer = this.clock.setTimer(deadline, giveUp);
      this.waiting.add(end);
      if (signal?.aborted === true) end();
      else signal?.addEventListener('abort', giveUp, { once: true });
    });
  }

  /** Gives the leader to all waiting callers. Without one, they receive a `NoLeaderError`. */
  settle(leader?: Leader): void {
    for (const end of [...this.waiting]) end(leader);
  }
}
