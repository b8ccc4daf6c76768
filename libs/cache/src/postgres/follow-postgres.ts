import type { DatabaseSource } from '../serving/followed-database.js';
import { parseFollowOptions, parseSelection, type FollowPostgresOptions } from './follow-options.js';
import { FollowedPostgres } from './followed-postgres.js';
import { installChangeLog, uninstallChangeLog } from './sql/change-log.js';
import type { TableSelection } from './sql/table-selection.js';

/**
 * Makes the cache follow a PostgreSQL database (13 or later). A cached response then reflects every transaction that
 * committed before its request arrived, whoever ran it. Changes of the schema are noticed within one second.
 *
 * @param connection A URL, or the connection options of `pg`. The host, port and database must be those that the
 * application reads from. The cache opens up to two connections of its own.
 * @throws CacheOptionsError
 * @example
 * CoherentCacheModule.forRoot({ database: followPostgres(process.env.DATABASE_URL, { tables: 'all', install: true }) })
 */
export function followPostgres(
  connection: string | object | undefined,
  options: FollowPostgresOptions,
): DatabaseSource {
  const settings = parseFollowOptions(connection, options);
  return { follow: (runtime) => new FollowedPostgres(runtime, settings) };
}

/**
 * The SQL that creates the schema `quorumkit_cache` and puts the trigger on the selected tables, for use in a migration.
 * It consists of several statements without parameters, and can be run again after tables were added.
 * @throws CacheOptionsError
 */
export function installSql(selection: TableSelection): string {
  return installChangeLog(parseSelection(selection));
}

/** The SQL that removes the schema `quorumkit_cache` and all its triggers. */
export function uninstallSql(): string {
  return uninstallChangeLog;
}
