import type { Version } from '../core/version.js';

/**
 * The result of a load: a value, or the fact that there is none, together with the owner's version.
 *
 * The version must be read **in the same event loop turn** as the value. A version that is read later, for example when
 * the response is sent, makes an old value look new.
 */
export type Loaded<T> = LoadedFacts & ({ readonly value: T; readonly absent?: false } | { readonly absent: true });

interface LoadedFacts {
  /**
   * Increases each time the service that owns the data starts (see `Version`). `epoch` and `sequence` are ignored if
   * this application owns the data itself.
   */
  readonly epoch?: number;
  readonly sequence?: number;
  /**
   * The names of the groups that the entry belongs to. Invalidating one of them removes the entry. A name may be any
   * text. A value with more than 1,000 groups is served but not stored.
   */
  readonly groups?: readonly string[] | undefined;
}

/** A handler's value together with its version. Create it with `versioned`. */
export class Versioned<T> {
  constructor(
    readonly value: T,
    readonly version: Version,
    readonly groups?: readonly string[],
  ) {}
}

/**
 * A handler's result for a resource that does not exist. It carries a version, so that "not found" can be cached too.
 * Create it with `absent`.
 */
export class Absent {
  constructor(
    readonly version: Version | undefined,
    readonly groups?: readonly string[],
  ) {}
}

/** What the handler of a `@Cached` route returns. */
export type CachedResult<T = unknown> = Versioned<T> | Absent;

/** Additional information about a loaded value. */
export interface LoadedDetails {
  /** Invalidation groups that are known only from the loaded value. They are added to those that `@Cached` lists. */
  readonly groups?: readonly string[];
}

/** An invalid placeholder for an omitted version. A cache that requires versions treats it as missing. */
const unknownVersion: Version = Object.freeze({ epoch: -1, sequence: -1 });

/**
 * Attaches the owner's version to the result of a {@link Cached} handler or a `wrap` function. This is required if
 * another service owns the data.
 *
 * An application that owns its data needs this function only to name groups that depend on the value. It may pass
 * `undefined` as the version.
 *
 * Interceptors between the cache and the handler see only the value.
 *
 * The owner's invalidations for the keys of one write can arrive in any order. A result that is built from other
 * entries therefore gets the oldest version of all entries that it read. An entry that is older than the last
 * invalidation of the result's own key is loaded again.
 *
 * @param value - The response body before serialization. The cache stores a copy.
 * @param version - The owner's version at the moment when the value was read.
 *
 * @example
 * ```ts
 * const { shelf, version, ...product } = await catalog.read(name);
 * return versioned(product, version, { groups: [`shelf-${shelf}`] });
 * ```
 */
export function versioned<T>(value: T, version: Version | undefined, { groups }: LoadedDetails = {}): Versioned<T> {
  const { epoch, sequence } = version ?? unknownVersion;
  return new Versioned(value, { epoch, sequence }, groups);
}

/**
 * Creates the result of a {@link Cached} handler or a `wrap` function for a resource that does not exist. The cache
 * stores the absence for `negative.ttlMs`. A route responds with its `notFound` error, and `wrap` returns `undefined`.
 *
 * Return this instead of throwing if you want a 404 to be cached, because the cache never stores an exception.
 *
 * @param version - The owner's version at the moment when the resource was found to be missing. Omit it if the
 * application owns the data itself.
 *
 * @example
 * ```ts
 * const toy = await toys.find(name);
 * return toy ?? absent();
 * ```
 */
export function absent(version?: Version, { groups }: LoadedDetails = {}): Absent {
  return new Absent(version && { epoch: version.epoch, sequence: version.sequence }, groups);
}

/** Converts the return value of a handler or a `wrap` function to a `Loaded`. A plain value gets no version. */
export function loadedFrom(result: unknown): Loaded<unknown> {
  if (result instanceof Versioned) return { value: result.value as unknown, groups: result.groups, ...result.version };
  if (result instanceof Absent) return { absent: true, groups: result.groups, ...result.version };
  return { value: result };
}

/** The type that `wrap` returns for a load function that returns `T`. */
export type Unwrapped<T> = T extends Versioned<infer V> ? V : T extends Absent ? undefined : T;
