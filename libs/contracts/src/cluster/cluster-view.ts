import { productsMax } from '../products/product-view.js';
import {
  FlagProperty,
  IntegerProperty,
  ListProperty,
  MessageProperty,
  OneOfProperty,
  ProductNameProperty,
  TextProperty,
} from '../validation/property.js';

/**
 * The results of querying a member: it responded (`status`), it refuses connections (`gone`), or it sent no usable
 * response in time (`silent`).
 */
export const memberAnswers = ['status', 'gone', 'silent'] as const;
export type MemberAnswer = (typeof memberAnswers)[number];

/** The maximum number of members in a group, including learners. */
const membersMax = 32;
const nameLengthMax = 64;

/**
 * The status that one member of a group has just reported. Fields that it did not report are null. The view contains no
 * network address.
 */
export class MemberView {
  @TextProperty({ lengthMax: nameLengthMax })
  id!: string;

  @IntegerProperty()
  priority!: number;

  @OneOfProperty(['voter', 'learner', 'returning'])
  kind!: 'voter' | 'learner' | 'returning';

  @OneOfProperty(memberAnswers)
  answer!: MemberAnswer;

  @TextProperty({ lengthMax: nameLengthMax, nullable: true })
  role!: string | null;

  @IntegerProperty({ nullable: true })
  term!: number | null;

  @TextProperty({ lengthMax: nameLengthMax, nullable: true, description: 'the leader that this member follows' })
  leader!: string | null;

  @IntegerProperty({ nullable: true })
  lastLogIndex!: number | null;

  @IntegerProperty({ nullable: true })
  commitIndex!: number | null;

  @IntegerProperty({ nullable: true })
  appliedIndex!: number | null;

  @FlagProperty({ description: 'whether the disk of this member is full' })
  isDiskFull!: boolean;

  @FlagProperty({
    description: 'whether the server that stores the log, if there is one, is unreachable or rejects writes',
  })
  isLogServerAway!: boolean;
}

/** The replica to which the frontend sends orders. A leader may exist even if the frontend does not know of one. */
export class LeaderView {
  @TextProperty({ lengthMax: nameLengthMax })
  id!: string;

  @IntegerProperty()
  term!: number;
}

/** One product in the frontend's cache. */
export class CachedProductView {
  @ProductNameProperty()
  name!: string;

  @IntegerProperty({ description: "the catalog's epoch (boot number) when the value was read" })
  epoch!: number;

  @IntegerProperty({ description: "the catalog's log position when the value was read" })
  sequence!: number;

  @IntegerProperty({ description: 'time since the value was read from the catalog, in ms' })
  ageMs!: number;
}

/** The frontend's cache: its entries, its lease, and its counters since the process started. */
export class CacheView {
  @IntegerProperty()
  capacity!: number;

  @FlagProperty({ description: 'whether the cache has a valid lease; without one, it serves nothing' })
  isLeaseInForce!: boolean;

  @IntegerProperty({ description: 'time until the lease expires, in ms; 0 without a valid lease' })
  leaseRemainingMs!: number;

  @IntegerProperty({
    nullable: true,
    description: "the catalog's epoch (boot number) when it granted the lease; null without a session",
  })
  epoch!: number | null;

  @IntegerProperty({ description: 'number of cached products' })
  entryCount!: number;

  @ListProperty(CachedProductView, {
    countMax: productsMax,
    description: 'entries in eviction order; a large cache lists only the entries that it would evict last',
  })
  entries!: CachedProductView[];

  @IntegerProperty()
  hits!: number;

  @IntegerProperty()
  misses!: number;

  @IntegerProperty({ description: 'requests that waited for a load that was already in flight' })
  joined!: number;

  @IntegerProperty({ description: 'requests that went to the catalog because the cache had no valid lease' })
  passed!: number;

  @IntegerProperty({ description: 'invalidations received from the catalog, over any channel' })
  invalidations!: number;

  @IntegerProperty()
  evictions!: number;

  @IntegerProperty({ description: 'loads that were invalidated while in flight and therefore not cached' })
  staleFillsPrevented!: number;
}

/**
 * The running store as one frontend sees it. Each member responds at a different moment, so this is neither a
 * consistent snapshot nor the result of a vote.
 */
export class ClusterView {
  @TextProperty({ lengthMax: nameLengthMax, description: 'the frontend that served this response' })
  frontend!: string;

  @MessageProperty(LeaderView, { nullable: true })
  leader!: LeaderView | null;

  @ListProperty(MemberView, { countMax: membersMax })
  replicas!: MemberView[];

  @ListProperty(MemberView, { countMax: membersMax, description: 'the members of the group that owns the stock' })
  catalog!: MemberView[];

  @MessageProperty(CacheView)
  cache!: CacheView;
}

/** The response to `GET /lab/cluster` on the public port. */
export class ClusterAnswer {
  @MessageProperty(ClusterView)
  data!: ClusterView;
}
