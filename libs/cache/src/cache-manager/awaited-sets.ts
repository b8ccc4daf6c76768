import type { CacheKey } from '../core/cache-key.js';
import { callerContext, isInFlight, type Caller } from '../serving/callers.js';
import { OpenMisses } from './open-misses.js';
import { latestRead, rememberRead, type Read } from './reads-in-context.js';

/** For at least this long, a `set` outside requests may belong to a miss from another async context. */
const backgroundLoadMs = 60_000;

/** What precedes a `set`. */
export interface Origin {
  /** The read that the `set` follows or may follow, if there is one. */
  readonly read: Read | undefined;
  /** The value is at least as new as this time in `KeyHistory`. It is `Infinity` if the `set` follows no read. */
  readonly readAt: number;
  /** True if the read is known to be the caller's. */
  readonly isOwn: boolean;
}

/**
 * Matches each `set` with the read that preceded it: the one in its async context, or else one in its request. A `set`
 * with neither may have lost its context, so it counts as old as the earliest open miss of its key.
 */
export class AwaitedSets {
  private readonly byCaller = new WeakMap<Caller, OpenMisses>();
  private readonly inRequests = new OpenMisses();
  private readonly inBackground: OpenMisses;
  /** Background misses that a `set` without a context has closed. If a further `set` arrives, that one was a write. */
  private readonly closed: OpenMisses;

  constructor(fillTimeoutMs: number) {
    this.inBackground = new OpenMisses(Math.max(backgroundLoadMs, fillTimeoutMs));
    this.closed = new OpenMisses(fillTimeoutMs);
  }

  /** Call this synchronously from `get`, so that the miss becomes part of the caller's async context. */
  missed(miss: Read): void {
    rememberRead(miss);
    const caller = callerInFlight();
    if (caller === undefined) return this.inBackground.add(miss);
    if (!this.byCaller.has(caller)) this.follow(caller);
    this.byCaller.get(caller)?.add(miss);
    this.inRequests.add(miss);
  }

  /** Returns the open misses of all callers. */
  missesOf(key: CacheKey, now: number): readonly Read[] {
    return [...this.inRequests.of(key, now), ...this.inBackground.of(key, now)];
  }

  originOf(key: CacheKey, now: number): Origin {
    const inContext = latestRead(this, key);
    if (inContext !== undefined) return { read: inContext, readAt: inContext.readAt, isOwn: true };
    const { ofRequest } = this;
    // The latest miss is the one to close, so that the earliest applies to every `set` that may belong to it.
    const own = ofRequest?.of(key, now).at(-1);
    if (ofRequest && own) return { read: own, readAt: ofRequest.earliest(key, now), isOwn: true };
    const read = this.missesOf(key, now).at(-1) ?? (callerInFlight() ? undefined : this.closed.of(key, now).at(-1));
    const readAt = Math.min(
      read?.readAt ?? Infinity,
      this.inRequests.earliest(key, now),
      this.inBackground.earliest(key, now),
    );
    return { read, readAt, isOwn: false };
  }

  /** Records that a `set` has followed the read. */
  close({ read, isOwn }: Origin, { isCurrent }: { readonly isCurrent: boolean }): void {
    if (read === undefined || (!isOwn && callerInFlight() !== undefined)) return;
    this.closed.delete(read);
    if (this.inBackground.delete(read) && !isOwn) this.closed.add(read);
    if (!isOwn) return;
    // A caller and a load that it started without awaiting share one read. If the caller's `set` comes first and is
    // rejected, the load's `set` must be checked against that read too.
    read.state = isCurrent || read.state === 'rejected' ? 'settled' : 'rejected';
    this.inRequests.delete(read);
    if (read.state === 'settled') this.ofRequest?.delete(read);
  }

  private get ofRequest(): OpenMisses | undefined {
    const caller = callerContext.getStore()?.caller;
    return caller && this.byCaller.get(caller);
  }

  private follow(caller: Caller): void {
    const misses = new OpenMisses();
    this.byCaller.set(caller, misses);
    caller.response.once('close', () => {
      for (const miss of misses) this.inRequests.delete(miss);
    });
  }
}

/** A timer or a socket keeps the context of the request that created it, but does background work after the response. */
function callerInFlight(): Caller | undefined {
  const caller = callerContext.getStore()?.caller;
  return caller !== undefined && isInFlight(caller) ? caller : undefined;
}
