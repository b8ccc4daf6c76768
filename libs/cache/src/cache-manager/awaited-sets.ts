import type { CacheKey } from '../core/cache-key.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import { callerContext, isInFlight, type Caller } from '../serving/callers.js';
import { OpenMisses } from './open-misses.js';
import { latestRead, rememberRead, type Read } from './reads-in-context.js';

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
 * Matches each `set` with the read that preceded it: the one in its async context, or else one in its request. A `set`
 * with neither may have lost its context, so it counts as old as the other callers' recent misses of its key.
 */
export class AwaitedSets {
  private readonly byCaller = new WeakMap<Caller, OpenMisses>();
  private readonly inRequests = new OpenMisses();
  private readonly inBackground = new OpenMisses();
  /** The last stored `set` of each key that had no miss of its own. Such calls are ordered as they arrive. */
  private readonly lastSets = new LruSlots<CacheKey, { readonly at: number; readonly isInRequest: boolean }>(keysMax);

  constructor(private readonly fillTimeoutMs: number) {}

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
    // Without this, a job that refreshes a key would lose its values for as long as a reader keeps missing that key.
    const last = this.lastSets.peek(key);
    return {
      read,
      readAt: Math.max(missedAt, removedAt, last?.isInRequest === isInRequest ? last.at : -1),
      isOwn: false,
    };
  }

  /**
   * Records that a `set` has followed the read.
   *
   * @param acceptedAt - The time just after the `set` in `KeyHistory`, or undefined if its value was too old.
   */
  close({ read, isOwn }: Origin, acceptedAt: number | undefined): void {
    if (read === undefined) return;
    const isInRequest = callerInFlight() !== undefined;
    if (acceptedAt !== undefined && !isOwn) this.lastSets.set(read.key, { at: acceptedAt, isInRequest });
    this.inBackground.delete(read);
    if (!isOwn) return;
    // A caller and a load that it started without awaiting share one read. If the caller's `set` comes first and is
    // rejected, the load's `set` must be checked against that read too.
    read.state = acceptedAt !== undefined || read.state === 'rejected' ? 'settled' : 'rejected';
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
