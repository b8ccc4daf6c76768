import type { CacheKey } from '../core/cache-key.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import { callerContext, isInFlight, type Caller } from '../serving/callers.js';
import { afterResponse } from '../serving/response/after-response.js';
import { OpenMisses } from './open-misses.js';
import { latestRead, readsInContext, type Read } from './reads-in-context.js';

const keysMax = 10_000;
/** After this time, a miss is no longer matched with a `set` from another context, even if no later miss is open. */
const loadMsMax = 60_000;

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
 * A period of `KeyHistory` in which a key changed only by calls of `set` without a miss of their own. These are ordered as
 * they arrive. Otherwise, a job that refreshes a key would lose its values for as long as a reader keeps missing it.
 */
interface SetRun {
  readonly from: number;
  readonly to: number;
  readonly isInRequest: boolean;
}

/**
 * Matches each `set` with the read that preceded it: the one in its async context, or else one in its request. A `set`
 * with neither may have lost its context, so it counts as old as the other callers' recent misses of its key.
 */
export class AwaitedSets {
  private readonly byCaller = new WeakMap<Caller, OpenMisses>();
  private readonly inRequests = new OpenMisses();
  private readonly inBackground = new OpenMisses();
  private readonly runs = new LruSlots<CacheKey, SetRun>(keysMax);

  constructor(private readonly fillTimeoutMs: number) {}

  missed(miss: Read): void {
    const caller = callerInFlight();
    if (caller === undefined) return this.inBackground.add(miss);
    if (!this.byCaller.has(caller)) this.follow(caller);
    this.byCaller.get(caller)?.add(miss);
    this.inRequests.add(miss);
  }

  /** Returns the open misses of all callers. */
  missesOf(key: CacheKey): readonly Read[] {
    return [...this.inRequests.of(key), ...this.inBackground.of(key)];
  }

  originOf(key: CacheKey, now: number): Origin {
    const latest = latestRead(this, key);
    if (latest !== undefined && latest.kind !== 'removal') return { read: latest, readAt: latest.readAt, isOwn: true };
    const removedAt = latest?.readAt ?? -1;
    const { ofRequest } = this;
    // The latest miss is the one to close, so that the earliest applies to every `set` that may belong to it.
    const own = ofRequest?.of(key).at(-1);
    if (ofRequest && own) return { read: own, readAt: Math.max(removedAt, ofRequest.earliest(key)), isOwn: true };

    const isInRequest = callerInFlight() !== undefined;
    const others = isInRequest ? [this.inRequests] : [this.inRequests, this.inBackground];
    const read = others.flatMap((misses) => misses.of(key)).findLast(({ startedMs }) => now - startedMs < loadMsMax);
    const missedAt = Math.min(
      read?.readAt ?? Infinity,
      ...others.map((misses) => misses.earliest(key, now - this.fillTimeoutMs)),
    );
    const readAt = Math.max(missedAt, removedAt);
    return { read, readAt: this.runAround(key, readAt)?.to ?? readAt, isOwn: false };
  }

  /** Records that a `set` without a miss of its own was the key's only change between the two times. */
  extendRun(key: CacheKey, { from, to }: Pick<SetRun, 'from' | 'to'>): void {
    this.runs.set(key, {
      from: this.runAround(key, from)?.from ?? from,
      to,
      isInRequest: callerInFlight() !== undefined,
    });
  }

  /** Records that a `set` has followed the read. */
  close({ read, isOwn }: Origin, { isCurrent }: { readonly isCurrent: boolean }): void {
    if (read === undefined) return;
    this.inBackground.delete(read);
    if (!isOwn) return;
    // A caller and a load that it started without awaiting share one read. If the caller's `set` comes first and is
    // rejected, the load's `set` must be checked against that read too.
    read.state = isCurrent || read.state === 'rejected' ? 'settled' : 'rejected';
    this.inRequests.delete(read);
    if (read.state === 'settled') this.ofRequest?.delete(read);
    // A caller that has missed the key several times makes only one load. Its next `set` follows none of those misses.
    const lists = [this.inBackground, this.inRequests, this.ofRequest];
    if (isCurrent && lists.some((misses) => misses?.has(read.key)))
      for (const earlier of readsInContext(this, read.key)) for (const misses of lists) misses?.delete(earlier);
  }

  private runAround(key: CacheKey, at: number): SetRun | undefined {
    const run = this.runs.peek(key);
    return run?.isInRequest === (callerInFlight() !== undefined) && run.from <= at && at <= run.to ? run : undefined;
  }

  private get ofRequest(): OpenMisses | undefined {
    const caller = callerContext.getStore()?.caller;
    return caller && this.byCaller.get(caller);
  }

  private follow(caller: Caller): void {
    const misses = new OpenMisses();
    this.byCaller.set(caller, misses);
    afterResponse(caller.response, () => {
      for (const miss of misses) this.inRequests.delete(miss);
    });
  }
}

/** A timer or a socket keeps the context of the request that created it, but does background work after the response. */
function callerInFlight(): Caller | undefined {
  const caller = callerContext.getStore()?.caller;
  return caller !== undefined && isInFlight(caller) ? caller : undefined;
}
