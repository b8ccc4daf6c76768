import { nextTurn } from './next-turn.js';

/** When a change log poll started, on the cache's logical clock (`tick`) and on the monotonic clock (`now`). */
export interface PollStart {
  readonly tick: number;
  readonly now: number;
}

/**
 * Lets a request wait for a poll of the database's change log that started after the request arrived. Waiting requests
 * share one poll, as reads share a round of heartbeats in Raft's ReadIndex (Ongaro's dissertation, section 6.4).
 */
export class Barrier {
  /** When the last poll of the change log started, or undefined if that poll did not succeed. */
  private confirmed: PollStart | undefined;
  private running: (PollStart & { readonly done: Promise<boolean> }) | undefined;
  private next: Promise<boolean> | undefined;

  /** @param poll Applies all changes that were committed before it was called. Resolves with false if it failed. */
  constructor(
    private readonly poll: () => Promise<boolean>,
    private readonly clock: { tick(): number; now(): number },
  ) {}

  get isUp(): boolean {
    return this.confirmed !== undefined;
  }

  /**
   * Returns whether the cache reflects every database commit from before the logical time `since`. It waits for a poll
   * of the change log if necessary, but returns false without waiting if the last poll failed.
   */
  pass(since: number, maxStalenessMs: number): boolean | Promise<boolean> {
    const { confirmed, running } = this;
    if (confirmed === undefined) return false;
    if (confirmed.tick > since || this.clock.now() - confirmed.now < maxStalenessMs) return true;
    // Share the running change log poll only if it started after the request arrived. An older poll may miss a commit.
    if (running !== undefined && running.tick > since) return running.done;
    return this.nextPoll();
  }

  /** Resolves to whether the next poll of the database's change log succeeded. That poll starts after this call. */
  nextPoll(): Promise<boolean> {
    return (this.next ??= this.startWhenIdle());
  }

  private async startWhenIdle(): Promise<boolean> {
    const hasFailed = (await this.running?.done) === false;
    // Requests that arrive in the same turn of the event loop share the poll.
    await nextTurn();
    this.next = undefined;
    if (hasFailed) return false;
    const started = { tick: this.clock.tick(), now: this.clock.now() };
    const done = this.poll().then((isUp) => {
      this.confirmed = isUp ? started : undefined;
      this.running = undefined;
      return isUp;
    });
    this.running = { ...started, done };
    return done;
  }
}
