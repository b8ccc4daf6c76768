import {
  IntegerProperty,
  ListProperty,
  MessageProperty,
  OneOfProperty,
  ProductNameProperty,
  TextProperty,
} from '../validation/property.js';

/**
 * The ways in which the cache can serve a request. With `pass`, the request goes to the catalog because the cache has
 * no valid lease.
 */
export const servings = ['hit', 'negative-hit', 'stale-hit', 'join', 'load', 'pass'] as const;
export type Serving = (typeof servings)[number];

const descriptionLengthMax = 1024;
/** The maximum length of `pastRequests`, which has one item for each combination of cache outcome and reason. */
const pastOutcomesMax = 32;

/** A group of past requests for one product that had the same outcome for the same reason. */
export class PastRequestsView {
  @OneOfProperty(['hit', 'miss', 'bypass', 'error'])
  outcome!: 'hit' | 'miss' | 'bypass' | 'error';

  @TextProperty({ lengthMax: descriptionLengthMax, description: 'the reason, in one sentence' })
  because!: string;

  @IntegerProperty()
  count!: number;

  @IntegerProperty({ description: 'time since the latest of these requests, in ms' })
  lastAgoMs!: number;
}

/** Explains how one frontend's cache would serve a request for a product now, and how it served earlier requests. */
export class ExplanationView {
  @ProductNameProperty()
  name!: string;

  @OneOfProperty(servings)
  wouldServe!: Serving;

  @TextProperty({ lengthMax: descriptionLengthMax, description: 'the reason, in one sentence' })
  because!: string;

  @TextProperty({ lengthMax: 64, nullable: true, description: '`epoch.sequence` of the cached value' })
  version!: string | null;

  @TextProperty({ lengthMax: 64, description: '`epoch.sequence`; a load that returns an older version is not cached' })
  floor!: string;

  @IntegerProperty({
    nullable: true,
    description: 'time since the cached value was read, in ms; null if nothing is cached',
  })
  ageMs!: number | null;

  @ListProperty(PastRequestsView, {
    countMax: pastOutcomesMax,
    description: 'past requests, grouped by how they were served; most recent first',
  })
  pastRequests!: PastRequestsView[];
}

/** The response to `GET /lab/explain/:name` on the public port. */
export class ExplanationAnswer {
  @MessageProperty(ExplanationView)
  data!: ExplanationView;
}
