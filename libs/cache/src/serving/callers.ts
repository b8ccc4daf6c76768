import { AsyncLocalStorage } from 'node:async_hooks';
import type { ServerResponse } from 'node:http';

/** An HTTP request, as the framework passes it to guards, and its Node.js response. */
export interface Caller {
  readonly request: object;
  readonly response: ServerResponse;
}

export interface CallerContext {
  readonly caller: Caller | undefined;
}

/**
 * The request that the running code belongs to. All caches and the bridge's reads share this storage, because before
 * Node.js 24 each one slows down every promise in the process.
 */
export const callerContext = new AsyncLocalStorage<CallerContext>();

export function isInFlight({ response }: Caller): boolean {
  return !response.writableEnded && !response.destroyed;
}

/** Determines on whose behalf `get` and `set` are called, at no more cost than the application needs. */
export class Callers {
  /** Whether each request runs in `callerContext`. Only the bridge needs that, for values without versions. */
  needsContext = false;
  /** Whether `get` can find the response of a route, so that it must know which requests are in flight. */
  needsRequests = false;
  /** Whether cached methods and `wrap` functions run in `runDeclaredRead`. Only a bridge across instances needs that. */
  needsDeclaredReads = false;
  private inFlight: Caller[] = [];
  private pruneAt = 0;

  get areKnown(): boolean {
    return this.needsContext || this.needsRequests;
  }

  /** Attributes `next` to the request or, without `next`, the calling code from here on. */
  enter(request: object, response: object, next?: () => void): void {
    if (!this.areKnown) return next?.();
    const caller = { request, response } as Caller;
    if (this.needsContext) return next ? callerContext.run({ caller }, next) : callerContext.enterWith({ caller });
    if (this.inFlight.length >= this.pruneAt) this.pruneAt = 2 * this.possible().length + 4;
    this.inFlight.push(caller);
    next?.();
  }

  /** Returns the requests in flight that have no context. The running code may belong to any of them, or to none. */
  possible(): readonly Caller[] {
    return (this.inFlight = this.inFlight.filter(isInFlight));
  }
}
