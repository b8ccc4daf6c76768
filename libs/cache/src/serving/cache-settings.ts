import type { CallAuthentication } from '../calls/call-authenticator.js';
import type { ServiceAddress } from '../calls/moving-caller.js';
import type { EvictionPolicy } from '../core/slots/slots.js';
import type { MetricsRegistry } from '../integrations/metrics-registry.js';

/**
 * Describes a cached value that differs from a fresh load although it was not invalidated. The `verify` option finds
 * such values and passes them to `onMismatch`.
 */
export interface CacheMismatch {
  /** The key of the outdated entry. Usually, a write has failed to invalidate it. */
  readonly key: string;
  /** The path of the first difference, such as `items[2].price`. It is empty if the values differ as a whole. */
  readonly path: string;
}

/** The options after validation, with all defaults applied. The object is frozen. */
export interface CacheSettings {
  readonly name: string;
  readonly capacity: number;
  readonly maxBytes: number;
  readonly perHost: boolean;
  /** In lower case. It includes those of `followPostgres`, and `minimumVersionHeader`. */
  readonly ignoreHeaders: readonly string[];
  readonly ignoreLocals: readonly string[];
  readonly verify: number;
  readonly onMismatch: ((mismatch: CacheMismatch) => void) | undefined;
  readonly eviction: EvictionPolicy;
  readonly privateCapacity: number;
  readonly negative: { readonly capacity: number; readonly ttlMs: number };
  readonly ttlMs: number;
  readonly maxTtlMs: number;
  readonly streamBytesMax: number;
  readonly floorsMax: number;
  readonly fillsInFlightMax: number;
  /** Whether the application has set `fillsInFlightMax`. Otherwise, loads beyond it run uncached. */
  readonly rejectsExcessLoads: boolean;
  readonly fillTimeoutMs: number | undefined;
  /** Without `fillTimeoutMs`, the time after which a request that waits for a load starts another. */
  readonly slowLoadMs: number;
  readonly leaseMarginMs: number;
  /** The header name in lower case, which is how Node.js exposes request headers. */
  readonly minimumVersionHeader: string;
  readonly groupsHeader: boolean;
  readonly logDecisions: boolean;
  readonly metrics: MetricsRegistry | false | undefined;
  /** Undefined if the application owns the data itself. */
  readonly subscription: SubscriptionConfig | undefined;
}

/** The settings with which this process subscribes to the invalidations of the service that owns the data. */
export interface SubscriptionConfig {
  readonly subscriberId: string;
  /** Returns the current address of the service that owns the data. */
  readonly origin: () => ServiceAddress;
  readonly callbackUrl: () => string;
  readonly auth: CallAuthentication;
  readonly heartbeatMs: number;
  readonly autoStart: boolean;
}
