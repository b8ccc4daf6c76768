import type { Queries } from './server-settings.js';
import { qualified, type TableName, tableNames } from './postgres-tables.js';

/** The PostgreSQL schema in which a new replication group creates its tables by default. */
export const ownSchema = 'quorumkit';
/** The schema of tables that early releases created, and the fallback for a role that may not create a schema. */
export const publicSchema = 'public';

/**
 * The name of a PostgreSQL domain (a type) that is created alongside the tables. Migration tools that drop unknown
 * tables do not drop it, so it proves that the tables existed.
 */
export const markerName = 'quorumkit_marker';
/**
 * The name of a dummy type (a PostgreSQL domain) in the `public` schema, created if the tables are in `quorumkit`.
 * It outlives that schema, and so proves that the schema existed.
 */
export const guardName = 'quorumkit_log';
/** The name of a domain that marks a schema which the engine chose because the role could use no default schema. */
export const fallbackName = 'quorumkit_fallback';

/** What one schema contains, and what the current role may do there. */
export interface SchemaSurvey {
  readonly schema: string;
  readonly role: string;
  readonly exists: boolean;
  /** Set if a new group uses this schema instead of the default ones. */
  readonly isFallback?: true;
  /** Whether the role may create tables in the schema, or the schema itself if it is missing. */
  readonly mayCreate: boolean;
  readonly tables: readonly TableName[];
  /** Whether a table lacks its primary key, which a restore creates only after it has loaded the rows. */
  readonly lacksKey?: boolean;
  readonly domains: readonly string[];
  /**
   * Whether the schema contains rows of the requested log. `group` means that the log is an auxiliary log (`SideLog`)
   * without rows, but its group has rows here. `unknown` means that the role may not read the table.
   */
  readonly holds: 'log' | 'group' | 'nothing' | 'unknown';
}

type CatalogRow = Omit<SchemaSurvey, 'holds'> & { readonly mayRead: boolean };

// One statement, so that it sees all or none of the tables that another instance is creating concurrently. It reads
// only PostgreSQL's system catalogs, which needs no privileges.
const catalogQuery = `SELECT wanted.name AS schema, current_user::text AS role, place.oid IS NOT NULL AS exists,
    coalesce(has_schema_privilege(place.oid, 'CREATE') AND has_schema_privilege(place.oid, 'USAGE'),
      has_database_privilege(current_database(), 'CREATE')) AS "mayCreate",
    array(SELECT relname::text FROM pg_class WHERE relnamespace = place.oid AND relname = ANY ($2)) AS tables,
    EXISTS (SELECT FROM pg_class WHERE relnamespace = place.oid AND relname = ANY ($2) AND relkind = 'r'
      AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = pg_class.oid AND indisunique)) AS "lacksKey",
    array(SELECT typname::text FROM pg_type WHERE typnamespace = place.oid AND typname = ANY ($3) AND typtype = 'd') AS domains,
    EXISTS (SELECT FROM pg_class WHERE relnamespace = place.oid AND relname = 'quorumkit_log'
      AND has_schema_privilege(place.oid, 'USAGE') AND has_table_privilege(pg_class.oid, 'SELECT')) AS "mayRead"
  FROM unnest($1::text[]) AS wanted (name) LEFT JOIN pg_namespace AS place ON nspname = wanted.name`;

/** Returns the contents of each schema and the role's privileges on it, in the order of the given schemas. */
export async function surveySchemas(
  queries: Queries,
  schemas: readonly string[],
  log: string,
): Promise<readonly SchemaSurvey[]> {
  const { rows } = await queries.query<CatalogRow>(catalogQuery, [
    schemas,
    tableNames,
    [markerName, guardName, fallbackName],
  ]);
  rows.sort((left, right) => schemas.indexOf(left.schema) - schemas.indexOf(right.schema));
  const surveys: SchemaSurvey[] = [];
  for (const { mayRead, ...row } of rows) {
    const withoutReading = row.tables.includes('quorumkit_log') ? 'unknown' : 'nothing';
    surveys.push({ ...row, holds: mayRead ? await contentOf(queries, row.schema, log) : withoutReading });
  }
  return surveys;
}

/** `log` is a group's name, which has no dot, or `<group>.<suffix>` for an additional log of that group (`SideLog`). */
async function contentOf(queries: Queries, schema: string, log: string): Promise<SchemaSurvey['holds']> {
  const table = qualified(schema, 'quorumkit_log');
  const { rows } = await queries.query<Pick<SchemaSurvey, 'holds'>>(
    `SELECT CASE WHEN EXISTS (SELECT FROM ${table} WHERE name = $1) THEN 'log'
      WHEN EXISTS (SELECT FROM ${table} WHERE name = split_part($1, '.', 1)) THEN 'group' ELSE 'nothing' END AS holds`,
    [log],
  );
  return rows[0]?.holds ?? 'nothing';
}
