import { join } from 'node:path';
import { registerAs } from '@nestjs/config';
import {
  commonFields,
  type ConfigOf,
  currencyField,
  durationMs,
  engineFields,
  type Environment,
  flag,
  integer,
  listenerUrl,
  members,
  type MemberSetting,
  oneOf,
  optionalText,
  loadSettings,
  readConfig,
  refuseSettings,
  type SettingProblem,
  shutdownDelay,
  storeHome,
  text,
} from '@toystore/service';

export const restockIntervalMsDefault = 10_000;

export const schema = {
  ...commonFields({ nodeId: 'catalog', port: 8082, dataDir: 'data/var/catalog' }),
  /**
   * All catalogs of the store. Every catalog must have the same list. If it is empty, this process is the only catalog.
   */
  members: members('MEMBERS', { default: [] }),
  /** The toy list with the initial stock. It is read only at the first start. */
  toysCsvPath: text('TOYS_CSV', { lengthMax: 4096, default: 'data/toys.csv', wanted: 'the path of a CSV file' }),
  /** The encoding of a toy list that is not UTF-8. If it is not set, the encoding is detected. */
  toysCsvEncoding: optionalText('TOYS_CSV_ENCODING', { lengthMax: 64 }),
  /** The options of `lab toys import` for the initial stock, written as on the command line. */
  toysCsvOptions: optionalText('TOYS_CSV_OPTIONS', { lengthMax: 4096 }),
  /** Used only to warn about a toy list that is priced in another currency. */
  currency: currencyField(),
  /** Whether sold-out products are restocked periodically. */
  isRestocking: flag('RESTOCK', { default: true }),
  restockIntervalMs: durationMs('RESTOCK_INTERVAL_MS', {
    minMs: 10,
    maxMs: 24 * 60 * 60 * 1000,
    default: restockIntervalMsDefault,
  }),
  /** The quantity to which a sold-out product is restocked. */
  restockLevel: integer('RESTOCK_LEVEL', { min: 1, max: 1_000_000, default: 100 }),
  /** How long a cache may serve entries without contact with the catalog. */
  leaseMs: durationMs('LEASE_MS', { minMs: 100, maxMs: 600_000, default: 2_000 }),
  /** `background`: sales are acknowledged without waiting for the caches, which may be stale for up to the lease. */
  invalidationMode: oneOf('INVALIDATION_MODE', ['strict', 'background'], { default: 'strict' }),
  /**
   * The default is no delay, because catalogs are not behind a load balancer and their callers find the next leader
   * themselves.
   */
  shutdownDelayMs: shutdownDelay({ defaultMs: 0 }),
  ...engineFields,
  /** Enables the routes that inject faults into this process. Use it only in tests, never in production. */
  faultInjection: flag('FAULT_INJECTION', { default: false }),
};

/**
 * The default of `LEASE_MS` if there are stand-bys. It is shorter because, after a failover, sales wait until the
 * leases that the previous leader granted have expired. A single catalog has no failover, so its caches can renew less
 * often.
 */
const leaseMsWithStandBys = 1_000;

export type CatalogConfig = ConfigOf<typeof schema> & {
  readonly clusterSecretPath: string;
  readonly catalogCsvPath: string;
  readonly isStoreNameSet: boolean;
  /** Whether other catalog processes replicate the stock and can take over as leader. */
  readonly hasStandBys: boolean;
};

const checkout = new URL('../../../../', import.meta.url);
const requireValidSettingsFiles = loadSettings(checkout);

/** Inject the `CatalogConfig` with `@Inject(catalogConfig.KEY)`. */
export const catalogConfig = registerAs('catalog', (): CatalogConfig => {
  requireValidSettingsFiles();
  return readCatalogConfig(process.env, storeHome(checkout));
});

/**
 * Reads the catalog's settings. Default paths are resolved against `home`. With `MEMBERS`, the default port and data
 * folder are derived from this process's entry in that list. Without `MEMBERS`, this process is the only catalog.
 *
 * @throws ConfigError that lists all invalid settings
 */
export function readCatalogConfig(env: Environment, home = ''): CatalogConfig {
  const config = readConfig(schema, env);
  const hasStandBys = config.members.length > 1;
  refuseSettings(membersProblems(config));
  const self = config.members.find(({ id }) => id === config.nodeId);
  const port = self === undefined || env['PORT'] ? config.port : Number(new URL(self.url).port);
  const folder = hasStandBys ? join('data', 'var', config.nodeId) : config.dataDir;
  const dataDir = env['DATA_DIR'] ? config.dataDir : join(home, folder);
  return Object.freeze({
    ...config,
    port,
    dataDir,
    members: self === undefined ? soleMember(config) : config.members,
    hasStandBys,
    leaseMs: hasStandBys && !env['LEASE_MS'] ? leaseMsWithStandBys : config.leaseMs,
    toysCsvPath: env['TOYS_CSV'] ? config.toysCsvPath : join(home, config.toysCsvPath),
    clusterSecretPath: config.clusterSecretFile ?? join(dataDir, '..', 'cluster-secret'),
    catalogCsvPath: join(dataDir, 'catalog.csv'),
    isStoreNameSet: Boolean(env['STORE_NAME']),
  });
}

type MembershipSettings = Pick<ConfigOf<typeof schema>, 'members' | 'nodeId' | 'host' | 'port' | 'engine'>;

function membersProblems({ members, nodeId, engine }: MembershipSettings): SettingProblem[] {
  if (members.length === 0) return [];
  const ids = members.map(({ id }) => id).join(', ');
  const problems: SettingProblem[] = [];
  // Unless PostgreSQL or etcd stores the log, the catalogs themselves must form a majority.
  if (members.length % 2 === 0 && engine === undefined) {
    const majority = members.length / 2 + 1;
    const wanted = `an odd number of catalogs: a majority of ${members.length} is ${majority}, so they survive no more failures than ${members.length - 1}`;
    problems.push({ variable: 'MEMBERS', given: ids, wanted });
  }
  if (!members.some(({ id }) => id === nodeId))
    problems.push({ variable: 'NODE_ID', given: nodeId, wanted: `one of the members ${ids}` });
  return problems;
}

function soleMember({ nodeId, host, port }: MembershipSettings): readonly MemberSetting[] {
  return [{ id: nodeId, url: listenerUrl(host, port), priority: 1 }];
}
