import { setMaxListeners } from 'node:events';
import type { Interruption } from '../session/run-session.js';

/** Aborts the `giveUp` signal `wrapUpMs` after the `stop` signal is aborted. `close` cancels the timer. */
export class TimedInterruption implements Interruption {
  private readonly end = new AbortController();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    readonly stop: AbortSignal,
    private readonly wrapUpMs: number,
  ) {
    // Every call in flight adds a listener, so many sessions would exceed the default limit.
    setMaxListeners(0, this.stop, this.giveUp);
    if (this.stop.aborted) this.wrapUp();
    else this.stop.addEventListener('abort', this.wrapUp, { once: true });
  }

  get giveUp(): AbortSignal {
    return this.end.signal;
  }

  close(): void {
    this.stop.removeEventListener('abort', this.wrapUp);
    clearTimeout(this.timer);
  }

  private readonly wrapUp = (): void => {
    this.timer = setTimeout(() => this.end.abort(), this.wrapUpMs);
  };
}
