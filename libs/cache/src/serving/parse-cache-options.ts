import { OptionChecks } from '../calls/option-checks.js';
import { evictionPolicies, type EvictionPolicyName } from '../core/slots/eviction.js';
import type { CacheConfig, CoherentCacheOptions, OwnDataCacheOptions } from './cache-options.js';
import type { SubscriptionConfig } from './cache-settings.js';

const policyNames = Object.keys(evictionPolicies) as EvictionPolicyName[];
const dayMs = 86_400_000;

/**
 * The options that configure a subscriber. They are required together, and setting any of them means that another
 * service owns the data.
 */
const subscriberOptionNames = [
  'subscriberId',
  'origin',
  'callbackUrl',
  'auth',
] as const satisfies (keyof CoherentCacheOptions)[];

const missingMode = `a mode is required, because the cache cannot detect other processes that write the data. Set one of these:
      instances: 'one' if this process makes all writes, or acrossInstances() if the application has several instances
      database: followPostgres(url, { tables }) if the data is in PostgreSQL, whichever process writes it
      origin, with subscriberId, callbackUrl and auth, if another service owns the data`;

/**
 * Validates the options and applies the defaults.
 *
 * @throws CacheOptionsError, which lists every problem that was found.
 */
export function parseCacheOptions(options: CoherentCacheOptions | OwnDataCacheOptions): CacheConfig {
  const check = new OptionChecks();
  const integer = check.integersIn(options);
  const subscriber = isForSubscriber(options) ? options : undefined;
  const name =
    options.name === undefined
      ? 'cache'
      : check.text(
          'name',
          options.name,
          /^[A-Za-z][A-Za-z0-9_.-]{0,63}$/,
          'a letter followed by up to 63 characters from A-Z a-z 0-9 _ . -',
        );
  const subscription = subscriber && subscriptionOf(check, subscriber);
  const database = databaseOf(check, options);
  const { verify = 0, perHost = true, onMismatch } = options;
  check.must(typeof verify === 'number' && verify >= 0 && verify <= 1, 'verify must be a number from 0 to 1');
  check.must(typeof perHost === 'boolean', 'perHost must be true or false');
  check.must(onMismatch === undefined || typeof onMismatch === 'function', 'onMismatch must be a function');
  const maxTtlMs = integer('maxTtlMs', { min: 1, max: dayMs, fallback: subscriber ? 60_000 : dayMs });
  // Requesting a minimum version needs a remote data owner. Without one, the version is constant, so disable it.
  const minimumVersionHeader = subscriber === undefined ? '' : minimumVersionHeaderOf(check, subscriber);
  const ignoreHeaders = [
    ...(check.names('ignoreHeaders', options.ignoreHeaders) ?? []),
    ...(database?.ignoreHeaders ?? []),
    ...(subscriber === undefined ? [] : [minimumVersionHeader]),
  ];

  const config: CacheConfig = {
    name,
    subscription,
    instances: instancesOf(check, options),
    database,
    capacity: integer('capacity', { min: 0, max: 100_000, fallback: 1_000 }),
    maxBytes: integer('maxBytes', { min: 0, max: 2 ** 40, fallback: 64 * 2 ** 20 }),
    perHost,
    ignoreHeaders: Object.freeze(ignoreHeaders.map((header) => header.toLowerCase())),
    ignoreLocals: check.names('ignoreLocals', options.ignoreLocals) ?? Object.freeze([]),
    verify,
    onMismatch,
    eviction:
      typeof options.eviction === 'function'
        ? options.eviction
        : evictionPolicies[check.oneOf('eviction', options.eviction, policyNames, 'lru')],
    privateCapacity: integer('privateCapacity', { min: 0, max: 100_000, fallback: 10_000 }),
    negative: Object.freeze({
      capacity: check.integer('negative.capacity', options.negative?.capacity, { min: 0, max: 100_000, fallback: 64 }),
      ttlMs: check.integer('negative.ttlMs', options.negative?.ttlMs, { min: 1, max: dayMs, fallback: 5_000 }),
    }),
    ttlMs: integer('ttlMs', { min: 1, max: maxTtlMs, fallback: Math.min(60_000, maxTtlMs) }),
    maxTtlMs,
    streamBytesMax: integer('streamBytesMax', { min: 0, max: 1_073_741_824, fallback: 1_048_576 }),
    floorsMax: check.integer('floorsMax', subscriber?.floorsMax, { min: 1, max: 1_000_000, fallback: 1_024 }),
    fillsInFlightMax: integer('fillsInFlightMax', { min: 1, max: 100_000, fallback: 1_024 }),
    rejectsExcessLoads: options.fillsInFlightMax !== undefined,
    fillTimeoutMs: integer('fillTimeoutMs', { min: 1, max: 600_000, fallback: 0 }) || undefined,
    slowLoadMs: database ? 60_000 : 5_000,
    leaseMarginMs: check.integer('leaseMarginMs', subscriber?.leaseMarginMs, { min: 0, max: 60_000, fallback: 50 }),
    minimumVersionHeader,
    groupsHeader: options.groupsHeader ?? false,
    logDecisions: options.logDecisions ?? false,
    metrics: options.metrics,
  };
  return check.result('CoherentCacheModule', config);
}

function isForSubscriber(options: CoherentCacheOptions | OwnDataCacheOptions): options is CoherentCacheOptions {
  return subscriberOptionNames.some((name) => options[name] !== undefined);
}

function instancesOf(check: OptionChecks, options: CoherentCacheOptions | OwnDataCacheOptions) {
  const { instances, database } = options as OwnDataCacheOptions;
  check.must(instances !== undefined || database !== undefined || isForSubscriber(options), missingMode);
  if (instances === undefined) return undefined;
  check.must(
    instances === 'one' || (typeof instances?.join === 'function' && !Array.isArray(instances)),
    "instances must be 'one', or what acrossInstances() of @quorumkit/cache/leader returns",
  );
  check.must(
    !isForSubscriber(options),
    "instances cannot be combined with origin, because it is for the application's own data: remove one of them",
  );
  return instances === 'one' ? undefined : instances;
}

function databaseOf(check: OptionChecks, options: CoherentCacheOptions | OwnDataCacheOptions): CacheConfig['database'] {
  const { database, instances } = options as OwnDataCacheOptions;
  if (database === undefined) return undefined;
  check.must(
    typeof database?.follow === 'function',
    'database must be what followPostgres() of @quorumkit/cache/postgres returns',
  );
  check.must(
    instances === undefined && !isForSubscriber(options),
    'database cannot be combined with instances or origin. It covers all instances by itself',
  );
  return database;
}

function subscriptionOf(check: OptionChecks, options: CoherentCacheOptions): SubscriptionConfig {
  const visible = /^[\x21-\x7e]{1,128}$/;
  const rule = '1 to 128 visible ASCII characters';
  const subscriberId = check.text('subscriberId', options.subscriberId, visible, rule);
  const { origin, callbackUrl } = options;
  const address = typeof origin !== 'function' && {
    url: check.httpUrl('origin.url', origin?.url),
    receiver: check.text('origin.receiver', origin?.receiver, visible, rule),
  };
  if (typeof callbackUrl !== 'function') check.httpUrl('callbackUrl', callbackUrl);
  check.authentication(options.auth);
  return Object.freeze({
    subscriberId,
    origin: address ? () => address : (origin as SubscriptionConfig['origin']),
    callbackUrl: typeof callbackUrl === 'function' ? callbackUrl : () => callbackUrl,
    auth: options.auth,
    heartbeatMs: check.integer('heartbeatMs', options.heartbeatMs, { min: 10, max: 60_000, fallback: 500 }),
    autoStart: options.autoStart ?? true,
  });
}

function minimumVersionHeaderOf(
  check: OptionChecks,
  { minimumVersionHeader = 'Min-Version' }: CoherentCacheOptions,
): string {
  const fieldName = /^[A-Za-z][A-Za-z0-9-]{0,63}$/;
  return check.text('minimumVersionHeader', minimumVersionHeader, fieldName, 'the name of a header').toLowerCase();
}
