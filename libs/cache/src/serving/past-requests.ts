import { baseOf, cacheKeyLengthMax, type CacheKey } from '../core/cache-key.js';
import type { MissReason } from '../core/coherent-cache.js';
import { unreachable } from '../core/invariant.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import type { ServedAs } from './served-as.js';

/** The reasons for which a route's request bypasses the cache before its key is looked up. */
export const routeBypasses = {
  method: 'Only GET and HEAD are served from the cache.',
  'request-body': 'The request had a body.',
  authorization: 'The request carried Authorization and the route is neither public nor private.',
  cookie: 'The request carried Cookie and the route is neither public nor private, and does not vary by Cookie.',
  authenticated: 'The request had a user and the route is neither public nor private.',
  user: 'The route is private and its user function did not identify a user.',
  inputs: 'The method can use the request, the response or a request-scoped provider.',
  arguments: 'An argument, the user or the session could not be part of a key.',
  paused: 'The route had so few hits that caching it cost more than it saved.',
} as const;

/** The reasons for each outcome of a request, with their explanations. */
const outcomes = {
  hit: {
    fresh: 'The entry was fresh and the lease was valid.',
    absent: 'The cache had recorded that the owner has no value for this key.',
    stale: 'The entry had expired, and was served while it was reloaded.',
    'stale-on-error': 'The load failed, so the expired entry was served.',
  },
  miss: {
    'not-held': 'Nothing was cached.',
    outlived: 'The cached entry had expired.',
    'below-minimum': 'The cached entry was older than the version that the request had seen.',
    joined: 'Another request was already loading the key, and this request waited for that load.',
    overtaken: 'The key was invalidated while loading, so the result was not cached.',
  },
  bypass: {
    ...routeBypasses,
    write: 'The key was read inside a write, which may not have been committed yet.',
    database: 'The change log of the database could not be read.',
    uncacheable: 'The result depends on data whose changes the cache cannot follow.',
    'no-lease': 'The cache had no valid lease.',
    'for-one': 'The response could not be shared with other clients. Its Cache-Status header gives the reason.',
  },
  error: {
    overloaded: 'The limit of loads in flight was reached, so the request was rejected with 503.',
    failed: 'The load failed, and the request failed with the same error.',
  },
} as const;

type Outcome = keyof typeof outcomes;

export type OutcomeReason = { [Each in Outcome]: keyof (typeof outcomes)[Each] }[Outcome];

/** A summary of all requests for one key that had the same outcome for the same reason. */
export interface PastOutcome {
  readonly outcome: 'hit' | 'miss' | 'bypass' | 'error';
  /**
   * A short identifier of the reason. Each outcome has its own reasons:
   *
   * - `hit`: `fresh`, `absent`, `stale`, `stale-on-error`.
   * - `miss`: `not-held`, `outlived`, `below-minimum`, `joined`, `overtaken`.
   * - `bypass`: `write`, `database`, `uncacheable`, `paused`, `no-lease`, `method`, `authorization`, `cookie`,
   *   `authenticated`, `for-one`, `user`, `request-body`, `inputs`, `arguments`.
   * - `error`: `overloaded`, `failed`.
   */
  readonly reason: OutcomeReason;
  /** A human-readable explanation of why the requests had this cache outcome. */
  readonly because: string;
  /** The number of requests with this outcome and reason since the cache last started to track the key. */
  readonly count: number;
  /** The time since the last request with this outcome and reason, in milliseconds. */
  readonly lastAgoMs: number;
}

/**
 * The maximum number of keys with a request history. Beyond it, the history of the least recently requested key is
 * discarded.
 */
export const pastKeysMax = 256;

interface Tally {
  count: number;
  lastAt: number;
}

/**
 * Records the outcomes of the requests for each key, so that `explain` can report them. Requests for a variant of a
 * key, such as a per-user entry, are recorded under the key itself.
 *
 * Outcomes are counted and not listed, because ten thousand hits per second would push a single bypass out of any list.
 * Memory is bounded by the number of keys multiplied by the number of possible outcomes.
 */
export class PastRequests {
  private readonly keys = new LruSlots<CacheKey, Map<OutcomeReason, Tally>>(pastKeysMax);

  note(requested: CacheKey, outcomeReason: OutcomeReason, now: number): void {
    const key = baseOf(requested);
    let tallies = this.keys.touch(key);
    if (tallies === undefined) {
      if (key.length > cacheKeyLengthMax) return;
      this.keys.set(key, (tallies = new Map<OutcomeReason, Tally>()));
    }
    const tally = tallies.get(outcomeReason);
    if (tally === undefined) tallies.set(outcomeReason, { count: 1, lastAt: now });
    else {
      tally.count += 1;
      tally.lastAt = now;
    }
  }

  /** Returns the outcomes of past requests for the key, the most recent one first. */
  of(requested: CacheKey, now: number): readonly PastOutcome[] {
    return [...(this.keys.peek(baseOf(requested)) ?? [])]
      .sort(([, a], [, b]) => b.lastAt - a.lastAt)
      .map(([reason, { count, lastAt }]) => ({
        ...outcomeOf(reason),
        reason,
        count,
        lastAgoMs: Math.max(0, now - lastAt),
      }));
  }
}

function outcomeOf(reason: OutcomeReason): Pick<PastOutcome, 'outcome' | 'because'> {
  const outcome = (Object.keys(outcomes) as Outcome[]).find((each) => reason in outcomes[each]) as Outcome;
  return { outcome, because: (outcomes[outcome] as Record<OutcomeReason, string>)[reason] };
}

const reasonOfMiss = {
  'uri-miss': 'not-held',
  'vary-miss': 'not-held',
  miss: 'not-held',
  stale: 'outlived',
  request: 'below-minimum',
} as const satisfies Record<MissReason, OutcomeReason>;

/** Returns the outcome to record for a request that was served successfully. */
export function reasonOf(as: ServedAs): OutcomeReason {
  switch (as.kind) {
    case 'hit':
      return as.ttlMs <= 0 ? 'stale' : as.negative ? 'absent' : 'fresh';
    case 'stale-on-error':
      return 'stale-on-error';
    case 'forward':
      if (as.detail !== undefined) return as.detail === 'lease' ? 'no-lease' : as.detail;
      return as.collapsed ? 'joined' : reasonOfMiss[as.because];
    default:
      return unreachable(as);
  }
}
