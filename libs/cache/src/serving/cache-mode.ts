import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import type { Version } from '../core/version.js';
import type { CacheExplanation } from './cache-report.js';
import type { Comparison } from './difference.js';
import type { Loaded } from './loaded.js';
import type { RouteOptions, LookUp } from './look-up-terms.js';
import type { ReadRequest, HitDecision, Served } from './read-request.js';
import type { Payload } from './response/payload.js';

/**
 * How a cache learns of writes. `chooseMode` builds one of the four implementations in `modes/`, and the code that
 * serves requests never asks which.
 */
export interface CacheMode extends ReadRules, LoadRules, WriteRules {
  /** Adds what only the mode knows to the explanation of a key. */
  explain(prospect: Prospect, held: Entry<Payload> | undefined): Prospect;
}

/** Decides whether an entry may be served now. */
interface ReadRules {
  /** Whether a write can be complete before the cache knows of it, so that a hit has to wait for `confirm`. */
  readonly learnsOfWritesLate: boolean;
  /** Passes a request to the reader, as soon as the cache reflects the writes that the request must see. */
  read(request: ReadRequest, reader: Reader): Served | Promise<Served>;
  /** Whether the entry must be withheld from a caller that cannot wait. */
  needsConfirmation(entry: Entry<Payload>): boolean;
  /** Whether the route's requests currently bypass the cache. */
  isPaused(route: RouteOptions): boolean;
  /** Serves a hit that must be compared with a fresh load. Returns undefined for an ordinary hit. */
  checkHit(hit: HitDecision, request: ReadRequest, now: number, reader: Reader): Promise<Served> | undefined;
  /** Records that the entry has saved a load. */
  hit(entry: Entry<Payload>): void;
}

/** Decides what a load depends on, and how it may run. */
interface LoadRules {
  /** Whether the calling code may see uncommitted data, even outside `mutate`. */
  isInWrite(): boolean;
  /** Whether the calling code can safely wait for another caller's load. */
  mayJoinLoads(): boolean;
  /** Whether a load beyond an explicit `fillsInFlightMax` runs uncached instead of failing. */
  isExemptFromLimit(route: RouteOptions | CacheKey): boolean;
  /** Runs a load and observes its reads. If the mode observes none, it returns undefined and does not run the load. */
  track<T>(key: CacheKey, terms: LookUp, load: () => Promise<T>): Promise<TrackedLoad<T>> | undefined;
  /** @throws UnversionedValueError if the result needs a version and has none. */
  versionOf(key: CacheKey, loaded: Loaded<unknown>): Version;
  /** Returns the version if those of the entries can be compared with it, and undefined if they are all the same. */
  comparable(version: Version | undefined): Version | undefined;
}

/** Decides whom a write must wait for. */
interface WriteRules {
  /** Whether invalidations also come from outside this process, so that one may be on its way. */
  readonly hasOtherWriters: boolean;
  /** Whether a request invalidates its keys again with its response, because only the application reports commits. */
  readonly repeatsInvalidations: boolean;
  /** @throws ForeignDataError if the application does not own the data. */
  assertWritable(): void;
  /** Runs a write, and invalidates its keys even if it fails. `invalidateHere` does that for this process alone. */
  mutate<T>(keys: readonly CacheKey[], write: () => Promise<T>, invalidateHere: () => void): Promise<T>;
  /** Starts to notify the other caches of a key that this one has just invalidated. */
  dropped(key: CacheKey): void;
  /** Resolves when the other caches have applied every earlier `dropped`. Returns undefined if none is notified. */
  acknowledged(): Promise<void> | undefined;
}

/** What `ReadThrough` does for a mode. */
export interface Reader {
  /** Serves the request from an entry, from a shared load or from its own. */
  respond(request: ReadRequest): Served | Promise<Served>;
  /** Runs the request's load without storing the result, and compares that with the entry. */
  compare(entry: Entry<Payload>, request: ReadRequest): Promise<Comparison>;
}

/** The part of an explanation that is about the next request. */
export type Prospect = Omit<CacheExplanation, 'pastRequests'>;

export interface TrackedLoad<T> {
  readonly loaded: T;
  /** Maps the cache tag of each table that the load depends on to the logical time at which it was first read. */
  readonly readAt: ReadonlyMap<CacheKey, number>;
  /** The result must be neither stored nor given to another caller. */
  readonly isUncacheable: boolean;
  /** The result must not be stored, because a low hit rate has paused caching. Concurrent callers may share it. */
  readonly isPaused: boolean;
  /** Call this with the result's `groups` array (its tags), which links the stored entry to its route. */
  storedAs(groups: readonly CacheKey[]): void;
}
