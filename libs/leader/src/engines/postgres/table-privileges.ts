import type { Queries } from './server-settings.js';
import { isDatabaseError } from './installed-pg.js';
import { qualified, quoted, relationNames, type TableName, tableNames } from './postgres-tables.js';
import { publicSchema } from './schema-survey.js';

export const insufficientPrivilege = '42501';
/** The grantee of an `aclexplode` row as `REVOKE` expects it. */
const granteeName = `CASE access.grantee WHEN 0 THEN 'PUBLIC' ELSE access.grantee::regrole::text END`;
/** Those of the relations `$2` that exist in the schema `$1`, in the same order. */
export const existingRelations = `array(SELECT relname::text FROM pg_class JOIN pg_namespace AS place ON place.oid = relnamespace
  WHERE nspname = $1 AND relname = ANY ($2) ORDER BY array_position($2, relname))`;

interface Created {
  readonly schema: string;
  readonly isSchemaNew: boolean;
  /** Whether the engine chose the schema, because the `schema` option is not set. */
  readonly isDefault: boolean;
  readonly tables: readonly TableName[];
}

/**
 * Revokes what default privileges have granted on objects that this transaction has created, and describes the changes.
 * A named role that may only read keeps its access, because `pg_dump` fails on a table that it cannot read.
 */
export async function revokeFromOthers(queries: Queries, created: Created): Promise<string> {
  const { schema, isSchemaNew, tables } = created;
  const { rows } = await queries.query<{ readonly grantee: string; readonly onlyReads: boolean | null }>(
    `SELECT ${granteeName} AS grantee, access.grantee <> 0 AND bool_and(reads) AS "onlyReads" FROM (
        SELECT grantee, NULL::boolean AS reads FROM pg_namespace, aclexplode(nspacl)
          WHERE nspname = $1 AND $3 AND grantee <> nspowner
        UNION SELECT grantee, privilege_type = 'SELECT' FROM pg_class JOIN pg_namespace AS place ON place.oid = relnamespace, aclexplode(relacl)
          WHERE nspname = $1 AND relname = ANY ($2) AND grantee <> relowner
      ) AS access GROUP BY access.grantee ORDER BY 1`,
    [schema, tables, isSchemaNew],
  );
  if (rows.length === 0) return 'revoked nothing';
  const namesOf = (roles: typeof rows): string => roles.map(({ grantee }) => grantee).join(', ');
  const kept = (await mayBePublished(queries, created)) ? [] : rows.filter(({ onlyReads }) => onlyReads);
  const [readers, others] = [namesOf(kept), namesOf(rows.filter((row) => !kept.includes(row)))];
  if (others) await queries.query(`REVOKE ALL ON ${listOf(schema, tables)} FROM ${others}`);
  if (isSchemaNew) await queries.query(`REVOKE ALL ON SCHEMA ${quoted(schema)} FROM ${namesOf(rows)}`);
  if (isSchemaNew && readers) await queries.query(`GRANT USAGE ON SCHEMA ${quoted(schema)} TO ${readers}`);
  const revoked = others
    ? `the default privileges of ${others} (a role that runs pg_dump needs USAGE and SELECT)`
    : 'nothing';
  return `revoked ${revoked}${readers && `; ${readers} may read them`}`;
}

/** Whether a role that may read in the schema could be the anonymous role of an API such as PostgREST. */
async function mayBePublished(queries: Queries, { schema, isDefault }: Created): Promise<boolean> {
  if (schema === publicSchema) return true;
  if (isDefault) return false;
  const { rows } = await queries.query(
    `SELECT FROM pg_class WHERE relnamespace = $1::regnamespace AND relkind IN ('r', 'p', 'v', 'm') AND relname <> ALL ($2) LIMIT 1`,
    [quoted(schema), tableNames],
  );
  return rows.length > 0;
}

/**
 * Returns a warning if `PUBLIC`, or a role that is named in default privileges, may write to the tables. Such a grant
 * on existing tables is not revoked, because other instances of the application may depend on it.
 */
export async function exposureOf(queries: Queries, schema: string): Promise<string | undefined> {
  const { rows } = await queries.query<{ readonly grantee: string; readonly relations: string[] }>(
    `SELECT DISTINCT ${granteeName} AS grantee, ${existingRelations} AS relations
      FROM pg_class JOIN pg_namespace AS place ON place.oid = relnamespace, aclexplode(relacl) AS access
      WHERE nspname = $1 AND relname = ANY ($2) AND access.grantee <> relowner
        AND access.privilege_type IN ('INSERT', 'UPDATE', 'DELETE', 'TRUNCATE')
        AND (access.grantee = 0 OR access.grantee <> (SELECT oid FROM pg_roles WHERE rolname = current_user)
          AND access.grantee IN (SELECT (aclexplode(defaclacl)).grantee FROM pg_default_acl
            WHERE defaclobjtype = 'r' AND defaclnamespace IN (0, place.oid)))`,
    [schema, relationNames],
  );
  if (rows[0] === undefined) return undefined;
  const grantees = rows
    .map(({ grantee }) => grantee)
    .sort()
    .join(', ');
  return `${grantees} may write to the group's tables. Unless an instance connects with such a role, run: REVOKE ALL ON ${listOf(schema, rows[0].relations)} FROM ${grantees}`;
}

/** Creates the error for a PostgreSQL role that lacks privileges on the engine's existing tables. */
export function accessDenied(
  { schema, role }: { readonly schema: string; readonly role: string },
  cause?: unknown,
): Error {
  return denied(
    `the role ${quoted(role)} is not allowed to use the tables in the schema ${quoted(schema)}`,
    `GRANT USAGE ON SCHEMA ${quoted(schema)} TO ${quoted(role)}; GRANT SELECT, INSERT, UPDATE, DELETE ON ${listOf(schema, tableNames)} TO ${quoted(role)} (or set the schema option to another schema, if these tables belong to another application)`,
    cause,
  );
}

/** @param remedy - The SQL that an administrator should run if `work` fails for lack of a privilege. */
export async function withRemedy<Result>(work: Promise<Result>, problem: string, remedy: string): Promise<Result> {
  try {
    return await work;
  } catch (error) {
    throw lacksPrivilege(error) ? denied(problem, remedy, error) : error;
  }
}

export function lacksPrivilege(error: unknown): boolean {
  return isDatabaseError(error) && error.code === insufficientPrivilege;
}

function denied(problem: string, remedy: string, cause: unknown): Error {
  return new Error(`PostgreSQL denied permission: ${problem}. As a database administrator, run: ${remedy}`, { cause });
}

export function listOf(schema: string, tables: readonly string[]): string {
  return tables.map((table) => qualified(schema, table)).join(', ');
}
