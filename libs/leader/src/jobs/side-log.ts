import type { SharedLog, SharedLogEngine } from '../log-store/shared-log.js';
import { openUntraced } from '../log-store/untraced-log.js';
import type { Clock, Timer } from '../primitives/clock.js';

/** By default, a reader also polls at this interval, because the server's notifications can get lost. */
const pollMs = 2000;
/** A process that only appends closes the log after it has been idle for this long. */
const idleMs = 15_000;

export interface SideLogPlace {
  readonly engine: SharedLogEngine;
  readonly group: string;
  readonly clock: Clock;
}

interface OpenedLog {
  readonly log: SharedLog;
  isReady: boolean;
  opening?: Promise<void> | undefined;
  unfollow?: (() => void) | undefined;
}

/** An additional log on the group's database server, to which every instance may append. Open only while in use. */
export class SideLog {
  private opened: OpenedLog | undefined;
  private users = 0;
  private queue: Promise<unknown> = Promise.resolve();
  private poll: (() => void) | undefined;
  private isClosed = false;
  private timer: Timer | undefined;

  constructor(
    private readonly place: SideLogPlace,
    private readonly suffix: string,
  ) {}

  /** Calls `poll` whenever the log may have grown since its last use. Pass undefined to stop. */
  watch(poll: (() => void) | undefined): void {
    this.poll = poll;
    this.followWhileWatched();
  }

  /** Notifies this process's reader that the log has grown, without waiting for the server's notification. */
  grew(): void {
    this.poll?.();
  }

  /** @param began - Called once all earlier `use` calls have finished, before this one connects and runs `work`. */
  use<Result>(work: (log: SharedLog) => Promise<Result>, began?: () => void): Promise<Result> {
    const done = this.queue.then(() => {
      began?.();
      return this.useConcurrently(work);
    });
    this.queue = Promise.allSettled([done]);
    return done;
  }

  /** Runs `work` without waiting for other calls, and without delaying them. */
  async useConcurrently<Result>(work: (log: SharedLog) => Promise<Result>): Promise<Result> {
    this.users++;
    this.timer?.cancel();
    try {
      return await work(await this.connect());
    } finally {
      if (--this.users === 0) this.armTimer();
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.timer?.cancel();
    await this.disconnect();
  }

  private armTimer(): void {
    const { clock } = this.place;
    if (this.isClosed) return;
    const delayMs = this.poll === undefined ? idleMs : (this.opened?.log.pollMs ?? pollMs);
    this.timer = clock.setTimer(clock.now() + delayMs, () => {
      if (this.poll === undefined) return void Promise.allSettled([this.disconnect()]);
      // Re-arm the timer before polling. Otherwise polling would stop if the callback is busy and does not read the
      // log. If it does read the log, `use` replaces this timer.
      this.armTimer();
      this.poll();
    });
  }

  private async connect(): Promise<SharedLog> {
    const { engine, group } = this.place;
    if (this.isClosed) throw new Error(`Group ${group} has stopped.`);
    const opened: OpenedLog = (this.opened ??= {
      log: openUntraced(engine, `${group}.${this.suffix}`),
      isReady: false,
    });
    if (opened.isReady) return opened.log;
    await (opened.opening ??= opened.log.open().finally(() => (opened.opening = undefined)));
    opened.isReady = true;
    this.followWhileWatched();
    return opened.log;
  }

  /** Follows the log only for a reader, because an engine without notifications has to poll a followed log. */
  private followWhileWatched(): void {
    const { opened } = this;
    if (opened?.isReady !== true) return;
    opened.unfollow?.();
    opened.unfollow = this.poll && opened.log.follow(() => this.poll?.());
  }

  private async disconnect(): Promise<void> {
    const { opened } = this;
    this.opened = undefined;
    await opened?.log.close();
  }
}
