import type { DatabaseSource } from '../serving/followed-database.js';
import { parseFollowOptions, parseSelection, type FollowPostgresOptions } from './follow-options.js';
import { FollowedPostgres } from './followed-postgres.js';
import { installChangeLog, uninstallChangeLog } from './sql/change-log.js';
import type { TableSelection } from './sql/table-selection.js';

/**
 * Makes the cache follow a PostgreSQL database (version 13 or later). Pass the result as the `database` option of
 * `CoherentCacheModule`.
 *
 * A cached response then reflects every transaction that committed before its request arrived, provided that it depends
 * only on the request and on the tables that it reads. Other inputs need an explicit `ttlMs` on the route. Schema
 * changes are detected within one second.
 *
 * @example
 * ```ts
 * CoherentCacheModule.forRoot({
 *   database: followPostgres(process.env.DATABASE_URL, { tables: 'all', install: true }),
 * });
 * ```
 *
 * @param connection - A URL, or the connection options of `pg`. The host, port and database must be those that the
 * application reads from. The cache opens up to two connections of its own.
 * @param options - The tables to watch, and further options.
 * @throws `CacheOptionsError` if the connection or the options are invalid.
 */
export function followPostgres(
  connection: string | object | undefined,
  options: FollowPostgresOptions,
): DatabaseSource {
  const settings = parseFollowOptions(connection, options);
  return { follow: (runtime) => new FollowedPostgres(runtime, settings) };
}

/**
 * Returns the SQL that creates the schema `quorumkit_cache` and installs the trigger on the selected tables, for use in
 * a migration. The SQL consists of several statements without parameters. Run it again after you add a table or a
 * partition, and after an upgrade of this package. With `tables: 'all'`, it skips the tables of other roles with a
 * warning.
 *
 * @example
 * ```ts
 * await queryRunner.query(installSql({ tables: 'all' }));
 * ```
 *
 * @param selection - The `tables` and `ignoreTables`, as in {@link FollowPostgresOptions}.
 * @throws `CacheOptionsError` if the selection is invalid.
 */
export function installSql(selection: TableSelection): string {
  return installChangeLog(parseSelection(selection));
}

/** Returns the SQL that removes the schema `quorumkit_cache` and all its triggers. */
export function uninstallSql(): string {
  return uninstallChangeLog;
}
