import { messageOf } from '../../log-store/errors.js';
import { quoted, relationNames } from './postgres-tables.js';
import type { Queries } from './server-settings.js';
import { existingRelations, listOf } from './table-privileges.js';

const mayRead = `(has_schema_privilege(r.oid, relnamespace, 'USAGE') AND has_table_privilege(r.oid, t.oid, 'SELECT'))`;

/**
 * Lists the backup roles that cannot read the engine's tables. A backup role can log in, unlike the anonymous role of
 * an API. It has read-only access to new tables in `public`, or to all of the application's tables. With `$3`, the
 * database's owner counts too.
 */
const excludedBackupRoles = `WITH tables AS (
    SELECT c.oid, relnamespace, nspname = $1 AND relname = ANY ($2) AS is_own,
        nspname <> 'quorumkit_cache' AND relname !~ '^quorumkit_' AS is_application
      FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind IN ('r', 'p') AND nspname !~ '^pg_' AND nspname <> 'information_schema'
        AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
  ), defaults AS (
    SELECT grantee, privilege_type FROM pg_default_acl, aclexplode(defaclacl)
      WHERE defaclobjtype = 'r' AND defaclnamespace IN (0, to_regnamespace('public')::oid)
        AND privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
  )
  SELECT string_agg(quote_ident(rolname), ', ' ORDER BY rolname) AS roles, ${existingRelations} AS relations,
      EXISTS (SELECT FROM tables WHERE is_application AND relnamespace = to_regnamespace(quote_ident($1))) AS "isShared"
    FROM pg_roles r
    WHERE rolcanlogin AND rolname NOT IN (current_user, session_user)
      AND has_database_privilege(r.oid, current_database(), 'CONNECT')
      AND EXISTS (SELECT FROM tables t WHERE is_own AND NOT ${mayRead})
      AND ($3 AND r.oid = (SELECT datdba FROM pg_database WHERE datname = current_database())
        OR (SELECT bool_and(privilege_type = 'SELECT') FROM defaults WHERE grantee = 0 OR pg_has_role(r.oid, grantee, 'USAGE'))
        OR EXISTS (SELECT FROM tables WHERE is_application) AND NOT EXISTS (SELECT FROM tables t WHERE is_application
          AND (NOT ${mayRead} OR has_table_privilege(r.oid, t.oid, 'INSERT, UPDATE, DELETE'))))`;

/**
 * Returns a warning if the tables in `schema` make a backup role's `pg_dump` fail. Never rejects. The database's owner
 * may never make backups, so it is named only when the tables are new.
 */
export async function backupWarningOf(
  queries: Queries,
  schema: string,
  { isNew }: { readonly isNew: boolean },
): Promise<string | undefined> {
  try {
    const { rows } = await queries.query<{
      readonly roles: string | null;
      readonly relations: string[];
      readonly isShared: boolean;
    }>(excludedBackupRoles, [schema, relationNames, isNew]);
    const { roles, relations = [], isShared } = rows[0] ?? {};
    if (!roles) return undefined;
    // The inbox may be created between this warning and the grant.
    const objects = isShared
      ? [listOf(schema, relations)]
      : ['TABLES', 'SEQUENCES'].map((kind) => `ALL ${kind} IN SCHEMA ${quoted(schema)}`);
    const grants = objects.map((each) => `GRANT SELECT ON ${each} TO ${roles}`).join('; ');
    return `${roles} cannot read the group's tables, so pg_dump fails for such a role. Nothing was granted. If it makes backups, run: GRANT USAGE ON SCHEMA ${quoted(schema)} TO ${roles}; ${grants}`;
  } catch (error) {
    return `could not check whether the roles that run pg_dump may read the group's tables: ${messageOf(error)}`;
  }
}
