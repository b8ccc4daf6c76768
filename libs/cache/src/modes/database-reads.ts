import type { CacheKey } from '../core/cache-key.js';
import { type Entry, heldUnder } from '../core/cache-state.js';
import { remove } from '../core/held-entries.js';
import { isHit } from '../core/look-up.js';
import { nextTick } from '../core/recent-changes.js';
import type { Reader } from '../serving/cache-mode.js';
import type { CacheStore } from '../serving/cache-store.js';
import { compareResults, compareWithError, inconclusive } from '../serving/difference.js';
import type { FollowedDatabase, TrackedTerms } from '../serving/followed-database.js';
import { type ReadRequest, type HitDecision, type Served, countHit } from '../serving/read-request.js';
import type { Payload } from '../serving/response/payload.js';

/** The steps that a followed database adds to a read: the poll, pausing, the periodic check and probation. */
export class DatabaseReads {
  /** The keys of paused collections for which a load is running that has not waited for a poll. */
  private readonly unpolledLoads = new Set<CacheKey>();

  constructor(
    private readonly store: Pick<CacheStore, 'state' | 'counters' | 'scheduler'>,
    private readonly database: FollowedDatabase,
  ) {}

  /**
   * Serves the request once a poll of the database has invalidated the entries of all earlier commits. Misses wait for
   * the poll too, because otherwise the next poll would report an earlier write and remove the new entry.
   */
  afterBarrier(given: ReadRequest, reader: Reader): Served | Promise<Served> {
    const { database } = this;
    const isRoute = given.terms.request !== undefined;
    // Caching may be paused because of a low hit rate. For a route, the interceptor has already checked that.
    const isPaused = !isRoute && database.isPaused(given.key);
    // A paused call saves the poll, unless its key is already loading. Concurrent calls need it to share a load safely.
    const skipsPoll = isPaused && !this.unpolledLoads.has(given.key);
    if (skipsPoll) this.unpolledLoads.add(given.key);
    const writes = database.writesOfRequest(given.terms);
    if (isRoute && writes === 'certain') return reader.respond({ ...given, isUnconfirmed: true, detail: 'write' });
    const barrier = !skipsPoll && (database.isInWrite || this.barrierFor(given, writes));
    // For a route, the poll for database writes starts when the request arrives, so it has usually completed by now.
    if (isRoute && barrier === true) return reader.respond(given);
    const isOutsideRequest = !isRoute && given.terms.tables?.length !== 0 && !database.isInRequest;
    return Promise.resolve(barrier).then(async (isConfirmed) => {
      const tick = nextTick(this.store.state.changes);
      const detail = isPaused ? 'paused' : isConfirmed ? undefined : 'database';
      try {
        const request: ReadRequest = { ...given, isUnconfirmed: !isConfirmed, detail };
        const served = await reader.respond(isOutsideRequest ? this.readOnly(request) : request);
        if (!isRoute) database.readEntry(served.entry, tick);
        return served;
      } finally {
        if (skipsPoll) this.unpolledLoads.delete(given.key);
      }
    });
  }

  checkHit(hit: HitDecision, request: ReadRequest, now: number, reader: Reader): Promise<Served> | undefined {
    if (!this.database.isCheckDue(hit.entry, now)) return undefined;
    if (this.database.isOnProbation(hit.entry)) return this.replaced(hit.entry, request, reader);
    if (hit.kind !== 'hit' || (request.terms as TrackedTerms).isOutsideRequest === true) return undefined;
    return this.verified(countHit(this.store.counters, hit, now), request, reader);
  }

  /** A poll from before the request's own statements cannot have seen what they wrote. */
  private barrierFor(given: ReadRequest, writes: 'none' | 'possible' | 'certain'): boolean | Promise<boolean> {
    const { database, store } = this;
    if (writes === 'none') return database.barrier(given.since, given.terms.maxStalenessMs);
    return database.barrier(nextTick(store.state.changes), writes === 'certain' ? 0 : given.terms.maxStalenessMs);
  }

  /**
   * Lets a caller outside an HTTP request use an entry, or a load in flight. Its own load may return rows of any age,
   * so it is neither stored nor compared with an entry. It bypasses the cache, so that no request waits for it.
   */
  private readOnly(request: ReadRequest): ReadRequest {
    const { state, scheduler } = this.store;
    const held = heldUnder(state, request.key);
    const isServed = held && isHit(state, held, scheduler.now()) && !this.database.isOnProbation(held);
    const terms: TrackedTerms = { ...request.terms, isOutsideRequest: true };
    return {
      ...request,
      terms,
      isUncacheable: !isServed && !state.flights.has(request.key),
    };
  }

  /** Compares a hit with a fresh load. After a mismatch, the request loads again. */
  private async verified(served: Served, request: ReadRequest, reader: Reader): Promise<Served> {
    const { key, since } = request;
    const { entry } = served;
    if (await this.database.check(key, entry, since, () => reader.compare(entry, request))) return served;
    if (heldUnder(this.store.state, key) === entry) remove(this.store.state, key);
    return reader.respond(request);
  }

  /** Serves a request during a probation. It is an ordinary miss, whose result is compared with the previous one. */
  private async replaced(previous: Entry<Payload>, request: ReadRequest, reader: Reader): Promise<Served> {
    const { key, since } = request;
    remove(this.store.state, key);
    const pending = Promise.resolve(reader.respond(request));
    // A result that was not stored may have been read before a write that the previous one reflects.
    const compare = ({ entry, as }: Served) =>
      as.kind === 'forward' && as.verdict === 'stored' ? compareResults(previous, entry) : inconclusive;
    await this.database.check(key, previous, since, () => pending.then(compare, compareWithError));
    return pending;
  }
}
