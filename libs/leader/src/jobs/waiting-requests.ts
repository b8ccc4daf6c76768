import { type Clock, within } from '../primitives/clock.js';
import type { RequestChannel } from './requests/request-channel.js';

/** A scrape or the jobs page waits only this long, because the rest of the response is needed most in an outage. */
const timeoutMs = 1000;

/** Counts the stored job requests that no leader has applied. It queries the server only when it is called. */
export class WaitingRequests {
  /** Concurrent calls share one query, so that they do not pile up while the server hangs. */
  private query: Promise<number> | undefined;

  constructor(
    private readonly channel: Pick<RequestChannel, 'waitingCount'>,
    private readonly clock: Clock,
  ) {}

  /** Resolves to undefined if the server does not respond in time. */
  async count(): Promise<number | undefined> {
    const { channel, clock } = this;
    if (channel.waitingCount === undefined) return 0;
    const query = (this.query ??= channel.waitingCount().finally(() => (this.query = undefined)));
    const counted = query.catch(() => undefined);
    return within(clock, clock.now() + timeoutMs, counted, () => undefined);
  }
}
