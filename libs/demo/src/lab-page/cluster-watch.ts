import type { CacheKey, CoherentCache } from '@quorumkit/cache';
import type { LeaderDirectory } from '@quorumkit/leader';
import type { ClusterView, ExplanationView } from '@toystore/contracts';
import { cacheView, explanationView, memberView } from './cluster-mapping.js';

export type SurveyedGroup = Pick<LeaderDirectory, 'survey'>;

export interface ClusterWatchOptions {
  readonly frontend: string;
  readonly orders: SurveyedGroup & Pick<LeaderDirectory, 'current'>;
  readonly catalog: SurveyedGroup;
  readonly cache: Pick<CoherentCache, 'stats' | 'explain'>;
  /** A monotonic clock, in ms. */
  readonly clock?: () => number;
}

/** The minimum interval between two queries of the members' status, regardless of how many pages are polling. */
export const viewIntervalMs = 250;
/** The maximum number of cache entries in a view. Those that will be evicted last are shown. */
const entriesShownMax = 28;

interface TakenView {
  readonly startedAt: number;
  readonly view: Promise<ClusterView>;
}

/**
 * Queries the status of the toy store's replicas for the lab page. A result is reused for `viewIntervalMs` after it was
 * requested. Querying has no side effects and never rejects.
 */
export class ClusterWatch {
  private readonly clock: () => number;
  private latest: TakenView | undefined;

  constructor(private readonly options: ClusterWatchOptions) {
    this.clock = options.clock ?? (() => performance.now());
  }

  view(): Promise<ClusterView> {
    const now = this.clock();
    if (this.latest === undefined || now - this.latest.startedAt >= viewIntervalMs)
      this.latest = { startedAt: now, view: this.take() };
    return this.latest.view;
  }

  explain(key: CacheKey): ExplanationView {
    return explanationView(this.options.cache.explain(key));
  }

  private async take(): Promise<ClusterView> {
    const { frontend, orders, catalog, cache } = this.options;
    const [replicas, catalogMembers] = await Promise.all([orders.survey(), catalog.survey()]);
    const leader = orders.current();
    const stats = cache.stats();
    return {
      frontend,
      leader: leader === undefined ? null : { id: leader.id, term: leader.term },
      replicas: replicas.map(memberView),
      catalog: catalogMembers.map(memberView),
      cache: cacheView(
        stats,
        stats.keys.slice(-entriesShownMax).map((key) => cache.explain(key)),
      ),
    };
  }
}
