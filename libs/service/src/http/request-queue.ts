import { AsyncResource } from 'node:async_hooks';

/** How many connections may wait to be accepted. The kernel may apply a lower limit, such as `net.core.somaxconn`. */
export const acceptBacklog = 4096;
/** How many requests start in one turn of the event loop. */
export const startsPerTurnMax = 32;

interface WaitingRequest {
  readonly start: () => void;
  /** The async context of the request's arrival, which holds its trace. */
  readonly context: AsyncResource;
  /** The number of connections that the server had accepted when the request arrived. */
  readonly acceptedCount: number;
}

/**
 * Starts a server's requests in the order of their arrival, and keeps the turns of the event loop short.
 *
 * Node.js accepts one connection in each turn, but reads a request from every open connection. Without this queue, the
 * 400th newcomer would wait for 400 requests of each open connection. A turn that has accepted a connection therefore
 * starts no request, so that the next connection is accepted immediately. A request yields to at most one backlog of
 * connections, so an endless series of them cannot starve it.
 *
 * The limit for each turn lets the process handle the responses of other services between the requests of a burst.
 */
export class RequestQueue {
  private readonly waiting: WaitingRequest[] = [];
  private acceptedCount = 0;
  private hasAcceptedInTurn = false;
  private isScheduled = false;

  noteConnection(): void {
    this.acceptedCount += 1;
    this.hasAcceptedInTurn = true;
    this.schedule();
  }

  add(start: () => void): void {
    this.waiting.push({ start, context: new AsyncResource('QueuedRequest'), acceptedCount: this.acceptedCount });
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(() => this.endTurn());
  }

  private endTurn(): void {
    const acceptedCountMax = this.acceptedCount - (this.hasAcceptedInTurn ? acceptBacklog : 0);
    const due = this.waiting.slice(0, startsPerTurnMax).filter((each) => each.acceptedCount <= acceptedCountMax);
    this.waiting.splice(0, due.length);
    this.hasAcceptedInTurn = this.isScheduled = false;
    if (this.waiting.length > 0) this.schedule();
    for (const { start, context } of due) context.runInAsyncScope(start);
  }
}
