import { isDeepStrictEqual } from 'node:util';

export type Properties = Readonly<Record<string, unknown>>;

/** A property of one observation that differs between the previous release and the current code. */
interface Difference {
  readonly where: Properties;
  readonly property: string;
  readonly before: Properties;
  readonly now: Properties;
  /** The same observation without a cache. Only generated applications have one. */
  readonly uncached: Properties | undefined;
}

/** These methods set the status, or a header that `storeHeaders` does not name. */
const withEffects: readonly unknown[] = ['own status', 'own redirect', 'an unnamed header'];

/** The previous and the current value of a read, by example and action. */
const changedReads: Readonly<Record<string, readonly [before: string, now: string]>> = {
  'a renewed token on a public route: bob': ['10', '10 (hit)'],
  'a wrapper that changes an argument: office again': ['discount', 'discount (hit)'],
  'a wrapper that changes an argument: last': ['discount', 'discount (hit)'],
  'two routes with one key that ignore all headers: label': ['10 (hit)', 'label'],
  'two routes with one key that ignore all headers: label again': ['10 (hit)', 'label (hit)'],
};

/** The intended changes since the previous release. Empty this list when that release is replaced. */
const changes: Readonly<Record<string, (difference: Difference) => boolean>> = {
  "A response loses another visitor's data and the cache's ETag, and so equals the one without a cache.": ({
    property,
    now,
    uncached,
  }) => property !== 'hasHits' && uncached !== undefined && isDeepStrictEqual(now[property], uncached[property]),

  'A check that a hit used to skip rejects the request, so the response has the default Cache-Control.': ({
    property,
    before,
    now,
    uncached,
  }) => property === 'cache-control' && before['status'] !== 403 && now['status'] === 403 && isDefault(now, uncached),

  'A result that is not shared is private.': ({ where, property, now, uncached }) =>
    property === 'cache-control' &&
    isDefault(now, uncached) &&
    (withEffects.includes(where['handler']) || (where['binding'] !== 'alone' && Number(now['status']) >= 403)),

  'A method with effects on the response, or with undeclared inputs, has no hits.': ({ where, property }) =>
    property === 'hasHits' && [...withEffects, 'undeclared inputs'].includes(where['handler']),

  'Later interceptors and changed arguments no longer prevent hits, and no two routes share an entry.': ({
    where,
    before,
    now,
  }) =>
    isDeepStrictEqual(changedReads[`${String(where['example'])}: ${String(where['action'])}`], [
      before['value'],
      now['value'],
    ]),
};

function isDefault(now: Properties, uncached: Properties | undefined): boolean {
  return uncached?.['cache-control'] === undefined && /^(private, )?no-cache$/.test(String(now['cache-control']));
}

export function isIntended(difference: Difference): boolean {
  return Object.values(changes).some((covers) => covers(difference));
}
