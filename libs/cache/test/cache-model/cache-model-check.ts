import { cacheGroup, type CacheKey } from '../../src/core/cache-key.js';
import { beginSession, takeGrant, applyLeaseResponse } from '../../src/core/cache-session.js';
import { createCache, heldUnder, type CoherentCacheState, type Entry } from '../../src/core/cache-state.js';
import {
  settleTicket,
  fill,
  invalidate,
  joinSuffices,
  offer,
  serve,
  serveOnError,
  settleLane,
  type FillDecision,
  type RetentionOptions,
  type LoadResult,
} from '../../src/core/coherent-cache.js';
import type { FillTicket } from '../../src/core/fill-ticket.js';
import type { Version } from '../../src/core/version.js';
import { initialState, NaiveStore, type Change, type KeyState } from './naive-store.js';

export const keys: readonly CacheKey[] = Array.from({ length: 5 }, (_, index): CacheKey => `products/${index}`);
/** An invalidation group of every second key. The cache learns that a key is a member only when it loads the key. */
const even = cacheGroup('even');
const membersOfEven = keys.filter((_, index) => index % 2 === 0);
const groupsOf = (key: CacheKey): readonly CacheKey[] => (membersOfEven.includes(key) ? [even] : []);
const keep: RetentionOptions = { ttlMs: 30, staleWhileRevalidateMs: 30, staleIfErrorMs: 60 };
const capacity = 3;
const leaseMs = 50;
const limits = {
  capacity,
  negativeCapacity: 2,
  privateCapacity: 2,
  maxTtlMs: 100,
  negativeTtlMs: 50,
  floorsMax: 2,
  fillsInFlightMax: 20,
  leaseMarginMs: 5,
};

interface Reader {
  /** Writes are numbered in order. The read is stale if it returns data from a write with a lower number than this. */
  readonly required: number;
  /** The minimum version that the client requires, because it has seen that write acknowledged. */
  readonly minimum: Version | undefined;
  /** Whether the client joined a load in flight, and may therefore have to retry once. */
  readonly joined: boolean;
}

interface Loading {
  readonly ticket: FillTicket;
  /** The value that the load read, and its version. It is set in a separate step, some time after the load began. */
  read: (KeyState & { readonly version: Version }) | undefined;
  readonly waiting: Reader[];
}

export type Step =
  | { readonly kind: 'request'; readonly key: CacheKey; readonly own: boolean }
  | { readonly kind: 'read'; readonly which: number }
  | { readonly kind: 'answer'; readonly which: number }
  | { readonly kind: 'fail'; readonly which: number }
  | { readonly kind: 'sell'; readonly key: CacheKey; readonly present: boolean }
  | { readonly kind: 'sell-group' }
  | { readonly kind: 'restart-owner' }
  /** The application reads a value outside the cache's loads, and stores it in a later `offer` step. */
  | { readonly kind: 'read-aside'; readonly key: CacheKey }
  | { readonly kind: 'offer'; readonly which: number }
  | { readonly kind: 'deliver'; readonly which: number; readonly again: boolean }
  | { readonly kind: 'renew' }
  | { readonly kind: 'lose-session' }
  | { readonly kind: 'wait'; readonly ms: number };

function resultOf(
  key: CacheKey,
  { change, present, version }: KeyState & { readonly version: Version },
): LoadResult<number> {
  const facts = { version, groups: groupsOf(key), keep };
  return present ? { kind: 'value', value: change, ...facts } : { kind: 'absence', ...facts };
}

/**
 * A cheap assertion. It runs after each of several hundred thousand steps, where `expect` would dominate the run time.
 */
function must(condition: boolean, otherwise: string): void {
  if (!condition) throw new Error(otherwise);
}

/** Applies random steps to one real cache, and checks its behavior against `NaiveStore`. */
export class CacheModelCheck {
  readonly cache: CoherentCacheState<number>;
  readonly naive = new NaiveStore();
  private loading: Loading[] = [];
  private undelivered: (Change & { readonly key: CacheKey })[] = [];
  private readonly uncachedReads: (KeyState & { readonly key: CacheKey; readonly version: Version })[] = [];
  /**
   * The number of the write that each entry reflects. It is tracked here because a "not found" entry has no value that
   * could hold it.
   */
  private readonly writeOfEntry = new WeakMap<Entry<number>, number>();
  private now = 0;
  private sessions = 0;

  constructor() {
    this.cache = createCache<number>(limits);
    this.register();
  }

  take(step: Step): void {
    switch (step.kind) {
      case 'request':
        return this.request(step.key, step.own);
      case 'read':
        return this.read(step.which);
      case 'answer':
        return this.completeLoad(step.which);
      case 'fail':
        return this.fail(step.which);
      case 'sell':
        this.undelivered.push({ key: step.key, ...this.naive.change(step.present, step.key) });
        return;
      case 'sell-group':
        this.undelivered.push({ key: even, ...this.naive.change(true, ...membersOfEven) });
        return;
      case 'restart-owner':
        return this.naive.restart();
      case 'read-aside':
        this.uncachedReads.push({ key: step.key, ...this.stateOf(step.key), version: this.naive.version() });
        return;
      case 'offer':
        return this.offer(step.which);
      case 'deliver':
        return this.deliver(step.which, step.again);
      case 'renew':
        return this.extend();
      case 'lose-session':
        return this.register();
      case 'wait':
        this.now += step.ms;
    }
  }

  /** Reads a key through the cache. With `own`, the client made the key's latest write and must see that version. */
  private request(key: CacheKey, own: boolean): void {
    const seen = own ? this.stateOf(key).change : 0;
    const minimum = own ? this.naive.version() : undefined;
    this.requestKey(key, { required: Math.max(seen, this.naive.acknowledged.get(key) ?? 0), minimum, joined: true });
  }

  private requestKey(key: CacheKey, reader: Reader): void {
    const decision = serve(this.cache, key, this.now, reader.minimum);
    switch (decision.kind) {
      case 'refuse':
        return;
      case 'hit':
      case 'stale-hit':
        this.show(key, decision.entry, reader);
        if (decision.kind === 'stale-hit' && decision.revalidation !== undefined) {
          this.loading.push({ ticket: decision.revalidation, read: undefined, waiting: [] });
        }
        return;
      default:
        this.wait(decision.ticket, { ...reader, joined: reader.joined && decision.kind === 'join' });
    }
  }

  private stateOf(key: CacheKey): KeyState {
    return this.naive.states.get(key) ?? initialState;
  }

  private show(key: CacheKey, entry: Entry<number>, { required }: Reader): void {
    const change = this.writeOfEntry.get(entry) ?? -1;
    must(
      change >= required,
      `${key} was shown from the cache with change ${change} to a client that requires ${required}`,
    );
    if (entry.kind === 'value') this.use(key);
  }

  /**
   * Makes clients wait for a cache load in flight. The load may have read its value before they joined, but each client
   * must still see the writes that were acknowledged before its request.
   */
  private wait(ticket: FillTicket, ...readers: readonly Reader[]): void {
    const known = this.loading.find((load) => load.ticket === ticket);
    if (known === undefined) this.loading.push({ ticket, read: undefined, waiting: [...readers] });
    else known.waiting.push(...readers);
  }

  private read(which: number): void {
    const load = this.runningLoad(which);
    if (load === undefined || load.read !== undefined) return;
    load.read = { ...this.stateOf(load.ticket.key), version: this.naive.version() };
  }

  private completeLoad(which: number): void {
    const load = this.runningLoad(which);
    if (load?.read === undefined) return;
    const { ticket, read } = load;
    const before = this.heldChange(ticket.key);
    const decision = fill(this.cache, ticket, resultOf(ticket.key, read), this.now);
    if (decision.kind === 'answer') this.writeOfEntry.set(decision.entry, read.change);
    if (decision.kind === 'answer' && decision.verdict === 'stored') this.stored(ticket.key, read, before);
    this.end(load, decision);
  }

  private offer(which: number): void {
    const read = this.uncachedReads[which % Math.max(1, this.uncachedReads.length)];
    if (read === undefined) return;
    const before = this.heldChange(read.key);
    if (offer(this.cache, read.key, resultOf(read.key, read), this.now) !== 'stored') return;
    this.writeOfEntry.set(heldUnder(this.cache, read.key) as Entry<number>, read.change);
    this.stored(read.key, read, before);
  }

  private heldChange(key: CacheKey): number | undefined {
    const held = heldUnder(this.cache, key);
    return held === undefined ? undefined : this.writeOfEntry.get(held);
  }

  private stored(key: CacheKey, { change, present }: KeyState, before: number | undefined): void {
    must((before ?? -1) <= change, `${key} of change ${before} gave way to change ${change}`);
    this.naive.recency = this.naive.recency.filter((other) => other !== key);
    if (present) this.use(key);
    this.naive.recency = this.naive.recency.slice(-capacity);
  }

  private fail(which: number): void {
    const load = this.runningLoad(which);
    if (load === undefined) return;
    settleTicket(this.cache, load.ticket);
    this.end(load, undefined);
  }

  private end(load: Loading, decision: FillDecision<number> | undefined): void {
    this.loading = this.loading.filter((other) => other !== load);
    settleLane(this.cache, load.ticket);
    const { key } = load.ticket;
    if (decision === undefined) {
      for (const reader of load.waiting) {
        const held = serveOnError(this.cache, key, this.now, reader.minimum);
        if (held !== undefined) this.show(key, held, reader);
      }
      return;
    }
    if (decision.kind === 'repeat') return this.wait(decision.ticket, ...load.waiting);
    const change = load.read?.change ?? 0;
    for (const reader of load.waiting) {
      if (reader.joined && !joinSuffices(decision.entry.version, reader.minimum))
        this.requestKey(key, { ...reader, joined: false });
      else
        must(
          change >= reader.required,
          `a load of ${key} gave change ${change} to a client that requires ${reader.required}`,
        );
    }
  }

  private deliver(which: number, again: boolean): void {
    if (this.undelivered.length === 0) return;
    const position = which % this.undelivered.length;
    const { key, change, version } = this.undelivered[position] as (typeof this.undelivered)[0];
    const covered = key === even ? membersOfEven : [key];
    const before = covered.map((each) => this.heldChange(each));
    invalidate(this.cache, key, version);
    if (!again) this.undelivered.splice(position, 1);
    covered.forEach((each, index) => {
      const was = before[index] ?? -1;
      must(was < change || this.heldChange(each) === was, `${each} of change ${was} went for change ${change}`);
      this.acknowledge(each, change);
    });
    this.forgetDropped();
  }

  private acknowledge(key: CacheKey, change: number): void {
    this.naive.acknowledged.set(key, Math.max(change, this.naive.acknowledged.get(key) ?? 0));
  }

  private extend(): void {
    const lease = this.cache.lease;
    if (lease.kind === 'held' && this.renewLease(lease.session) === 'other-epoch') this.register();
  }

  private renewLease(session: string): string {
    const times = { sentAt: this.now, leaseMs };
    return applyLeaseResponse(this.cache, { session, ...this.naive.version(), ...times, invalidations: [] }).kind;
  }

  private register(): void {
    this.sessions += 1;
    const session = `s.${this.sessions}`;
    beginSession(this.cache, session);
    takeGrant(this.cache, session, { epoch: this.naive.epoch, number: this.sessions });
    this.renewLease(session);
    this.naive.recency = [];
    // Once the cache has subscribed again, writes no longer wait for its old subscription to acknowledge their
    // invalidations. They all count as complete, so later reads must reflect them.
    for (const [key, { change }] of this.naive.states) this.acknowledge(key, change);
  }

  /** Picks one of the running loads. It skips queued loads, because they have not begun to read. */
  private runningLoad(which: number): Loading | undefined {
    const running = this.loading.filter(({ ticket }) => this.cache.lanes.get(ticket.key)?.queued !== ticket);
    return running[which % Math.max(1, running.length)];
  }

  private use(key: CacheKey): void {
    this.naive.recency = [...this.naive.recency.filter((other) => other !== key), key];
  }

  private forgetDropped(): void {
    this.naive.recency = this.naive.recency.filter((key) => this.cache.values.peek(key) !== undefined);
  }

  check(): void {
    const held = [...this.cache.values.entries()].map(([key]) => key).join(' ');
    must(
      held === this.naive.recency.join(' '),
      `holds ${held}, least recently used first, instead of ${this.naive.recency.join(' ')}`,
    );
    must(this.cache.values.size <= capacity, `${this.cache.values.size} entries`);
    must(this.cache.floors.byKey.size <= limits.floorsMax, `${this.cache.floors.byKey.size} floors`);
    must(
      this.cache.fillsInFlight === this.loading.length,
      `${this.cache.fillsInFlight} loads instead of ${this.loading.length}`,
    );
  }
}
