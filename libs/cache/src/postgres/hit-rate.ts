/**
 * A route's hit rate is evaluated after `observationMsMin`, once this many of its loaded results were not stored or
 * have left the cache. After caching of the route was paused, `lostLoadsMinAfterPause` applies instead.
 */
const lostLoadsMin = 200;
const observationMsMin = 5000;
const lostLoadsMinAfterPause = 50;
/**
 * A miss costs about 1.4 times as much as an uncached request. If a hit costs 0.6 times as much, because guards and
 * the serializer still run, caching breaks even at this hit rate. A route whose hits save less needs a higher one.
 */
const hitRateMin = 1 / 2;
const pauseMsMin = 10_000;
const pauseMsMax = 300_000;

/**
 * Why caching of a route has been paused. If neither `table` nor `isUncacheable` is set, the cause is that the
 * route's keys are rarely requested twice.
 */
export interface PauseReason {
  readonly hitRate: number;
  /** The table whose writes invalidated the most results, if writes caused at least half of the discarded results. */
  readonly table: string | undefined;
  /** Whether at least half of the route's misses produced a result that could not be cached at all. */
  readonly isUncacheable: boolean;
}

/** A route's statistics since its hit rate was last evaluated. */
class Observation {
  hits = 0;
  loads = 0;
  uncacheableLoads = 0;
  excusedLosses = 0;
  readonly lossesByTable = new Map<string, number>();

  constructor(
    readonly startedAt: number,
    readonly entriesAtStart: number,
  ) {}
}

/**
 * Decides whether to pause caching for a route with too few hits. A miss counts against the route only if its result
 * was not stored or has since left the cache, so the misses of a cold start never cause a pause.
 */
export class HitRate {
  private observation: Observation | undefined;
  private evaluateAtLoads = lostLoadsMin;
  private pausedUntil = -Infinity;
  /** How long caching of this route was last paused, or 0 if its hit rate has since reached `hitRateMin`. */
  private pauseMs = 0;

  /** @param countEntries - Counts the route's entries that can still be hit. It may take linear time. */
  constructor(private readonly countEntries: (now: number) => number) {}

  isPaused(now: number): boolean {
    return now < this.pausedUntil;
  }

  hit(): void {
    if (this.observation !== undefined) this.observation.hits += 1;
  }

  /** Records that an entry was removed for a reason that is not expected to recur. */
  excuseLoss(): void {
    if (this.observation !== undefined) this.observation.excusedLosses += 1;
  }

  /** Records that a write to the table has evicted a cached result, or has prevented a result from being cached. */
  lostTo(table: string): void {
    const losses = this.observation?.lossesByTable;
    losses?.set(table, (losses.get(table) ?? 0) + 1);
  }

  /**
   * Records a cache miss, before the loaded result is stored.
   *
   * @returns The reason for the low hit rate, if this call pauses caching of the route.
   */
  loaded(now: number, isUncacheable: boolean): PauseReason | undefined {
    if (this.isPaused(now)) return undefined;
    const observation = (this.observation ??= new Observation(now, 0));
    const loss = observation.loads >= this.evaluateAtLoads ? this.evaluate(observation, now) : undefined;
    if (loss !== undefined) return loss;
    this.observation.loads += 1;
    if (isUncacheable) this.observation.uncacheableLoads += 1;
    return undefined;
  }

  private evaluate(observation: Observation, now: number): PauseReason | undefined {
    const entries = this.countEntries(now);
    const { hits, loads, entriesAtStart, startedAt } = observation;
    const lost = loads - (entries - entriesAtStart) - observation.excusedLosses;
    // The more entries are cached, the more misses pass between two evaluations of the hit rate. Counting the entries
    // therefore takes amortized constant time per miss.
    const lostMin = this.pauseMs === 0 ? lostLoadsMin : lostLoadsMinAfterPause;
    const interval = Math.max(lostMin, entries / 8);
    this.evaluateAtLoads = loads + interval;
    if (lost < lostMin) return undefined;
    const hitRate = hits / (hits + lost);
    if (hitRate >= hitRateMin) {
      // The short observation after a pause can prove that the route still loses, but not that it has recovered: it
      // counts the hits of entries that the next write will remove, and not their misses.
      if (lost < lostLoadsMin) return undefined;
      [this.observation, this.evaluateAtLoads, this.pauseMs] = [new Observation(now, entries), interval, 0];
      return undefined;
    }
    if (this.pauseMs === 0 && now - startedAt < observationMsMin) return undefined;
    this.pauseMs = Math.min(Math.max(2 * this.pauseMs, pauseMsMin), pauseMsMax);
    [this.observation, this.evaluateAtLoads, this.pausedUntil] = [
      undefined,
      lostLoadsMinAfterPause,
      now + this.pauseMs,
    ];
    return { hitRate: hits / (hits + loads), ...causeOf(observation, lost) };
  }
}

function causeOf(observation: Observation, lost: number): Omit<PauseReason, 'hitRate'> {
  const { lossesByTable, uncacheableLoads } = observation;
  const tables = [...lossesByTable].sort(([, one], [, other]) => other - one);
  const lostToWrites = tables.reduce((sum, [, count]) => sum + count, 0);
  return {
    table: lostToWrites >= lost / 2 ? tables[0]?.[0] : undefined,
    isUncacheable: uncacheableLoads >= lost / 2,
  };
}
