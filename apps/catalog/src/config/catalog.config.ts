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
  members,
  type MemberSetting,
  oneOf,
  optional,
  optionalText,
  loadSettings,
  readConfig,
  refuseSettings,
  type SettingProblem,
  shutdownDelay,
  text,
} from '@toystore/service';
import { listenerUrl } from '@toystore/service/settings';

export const restockIntervalMsDefault = 10_000;

const common = commonFields({ nodeId: 'catalog', port: 8082, dataDir: 'data/var/catalog' });

/** The doc comments of these fields become the descriptions in docs/reference/settings.md. */
export const schema = {
  ...common,
  /**
   * The port on which the catalog listens.
   *
   * @withNpmStart `PORT` + 2
   */
  port: common.port,
  /** The folder for the catalog's log and `catalog.csv`. No other process may use it. */
  dataDir: common.dataDir,
  /**
   * [All catalogs](docs/store/deploy.md#standby-catalogs) of the store. If it is not set, this process is the only
   * catalog.
   *
   * Every catalog must have the same list. Unless `ENGINE` is set, the number of catalogs must be odd. A catalog
   * derives its default port from its own entry, and with several catalogs its default data folder is
   * `data/var/<NODE_ID>`.
   */
  members: members('MEMBERS', { default: [] }),
  /** The [toy list](docs/store/catalog.md) with the initial stock. It is read only at the first start. */
  toysCsvPath: text('TOYS_CSV', { lengthMax: 4096, default: 'data/toys.csv', wanted: 'the path of a CSV file' }),
  /** The encoding of `TOYS_CSV`, such as `windows-1252`. The default is UTF-8. A byte-order mark takes precedence. */
  toysCsvEncoding: optionalText('TOYS_CSV_ENCODING', { lengthMax: 64 }),
  /** The options of `lab toys import` for `TOYS_CSV`, written as on the command line. */
  toysCsvOptions: optionalText('TOYS_CSV_OPTIONS', { lengthMax: 4096 }),
  /**
   * The [currency](docs/store/catalog.md#currency-and-restocking) of all prices. `--currency` overrides it. A catalog
   * stores it when it begins to lead. If it is not set, the stored currency applies, and `USD` if there is none.
   *
   * Amounts have at most two decimals in every currency, and are never rounded for display. With `JPY`, 1500 is shown
   * as ¥1,500 and 25.99 as ¥25.99. With `KWD`, 1.25 is shown as KWD 1.250, and 1.255 is not a valid price.
   */
  currency: currencyField(),
  /**
   * Whether sold-out toys are [restocked](docs/store/catalog.md#currency-and-restocking). `--no-restock` turns it off.
   * A catalog stores it when it begins to lead. If it is not set, the stored value applies, and `on` if there is none.
   */
  isRestocking: optional(flag('RESTOCK')),
  /** How often sold-out toys are restocked. */
  restockIntervalMs: durationMs('RESTOCK_INTERVAL_MS', {
    minMs: 10,
    maxMs: 24 * 60 * 60 * 1000,
    default: restockIntervalMsDefault,
  }),
  /** The quantity to which a sold-out toy is restocked. */
  restockLevel: integer('RESTOCK_LEVEL', { min: 1, max: 1_000_000, default: 100 }),
  /**
   * How long a frontend may serve its cache without contact with the catalog. With several catalogs, the default is
   * {@link leaseMsWithStandbys}.
   *
   * The lease also determines how long a sale waits for an unreachable frontend. After a restart with a lower value,
   * sales wait once for the previous, longer lease.
   */
  leaseMs: durationMs('LEASE_MS', { minMs: 100, maxMs: 600_000, default: 2_000 }),
  /**
   * Whether sales wait for cache invalidation.
   *
   * With `background`, sales do not wait for the caches, so a frontend can serve stock that is stale by up to one
   * lease. A client that sends the [`Min-Catalog-Seq` header](docs/store/api.md#headers) back still sees the effect of
   * its own orders.
   */
  invalidationMode: oneOf('INVALIDATION_MODE', ['strict', 'background'], { default: 'strict' }),
  /**
   * How long the process keeps serving after `SIGTERM`. `SIGINT` skips the delay.
   *
   * These processes usually need no delay, because they are not behind a load balancer, and their callers find the next
   * leader themselves.
   */
  shutdownDelayMs: shutdownDelay({ defaultMs: 0 }),
  ...engineFields,
  /**
   * Whether the [lab](docs/store/lab.md#faults-inside-a-process) may inject faults, as with `npm start -- --faults`.
   * Never enable it in production.
   */
  faultInjection: flag('FAULT_INJECTION', { default: false }),
};

/**
 * The default of `LEASE_MS` if there are stand-bys. It is shorter because, after a failover, sales wait until the
 * leases that the previous leader granted have expired. A single catalog has no failover, so its caches can renew less
 * often.
 */
const leaseMsWithStandbys = 1_000;

export type CatalogConfig = ConfigOf<typeof schema> & {
  readonly clusterSecretPath: string;
  readonly catalogCsvPath: string;
  readonly isStoreNameSet: boolean;
  /** Whether other catalog processes replicate the stock and can take over as leader. */
  readonly hasStandbys: boolean;
};

const checkout = new URL('../../../../', import.meta.url);

/** Inject the `CatalogConfig` with `@Inject(catalogConfig.KEY)`. */
export const catalogConfig = registerAs('catalog', loadSettings(checkout, readCatalogConfig));

/**
 * Reads the catalog's settings. Default paths are resolved against `home`. With `MEMBERS`, the default port and data
 * folder are derived from this process's entry in that list. Without `MEMBERS`, this process is the only catalog.
 *
 * @throws ConfigError that lists all invalid settings
 */
export function readCatalogConfig(env: Environment, home = ''): CatalogConfig {
  const config = readConfig(schema, env);
  const hasStandbys = config.members.length > 1;
  refuseSettings(membersProblems(config));
  const self = config.members.find(({ id }) => id === config.nodeId);
  const port = self === undefined || env['PORT'] ? config.port : Number(new URL(self.url).port);
  const folder = hasStandbys ? join('data', 'var', config.nodeId) : config.dataDir;
  const dataDir = env['DATA_DIR'] ? config.dataDir : join(home, folder);
  return Object.freeze({
    ...config,
    port,
    dataDir,
    members: self === undefined ? soleMember(config) : config.members,
    hasStandbys,
    leaseMs: hasStandbys && !env['LEASE_MS'] ? leaseMsWithStandbys : config.leaseMs,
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
