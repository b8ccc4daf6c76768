const mayRead = `(has_schema_privilege(r.oid, relnamespace, 'USAGE') and has_table_privilege(r.oid, t.oid, 'SELECT'))`;

/**
 * Lists the backup roles that cannot read the change log. A backup role can log in, unlike the anonymous role of
 * an API. It has read-only access to new tables in `public`, or to all of the application's tables. The database's
 * owner may never make backups, so it counts only when the change log is new.
 */
export const excludedBackupRoles = ({
  isNew,
}: {
  readonly isNew: boolean;
}): string => `set local jit = off; with tables as (
    select c.oid, relnamespace, nspname = 'quorumkit_cache' as is_own,
        nspname <> 'quorumkit_cache' and relname !~ '^quorumkit_' as is_application
      from pg_class c join pg_namespace n on n.oid = relnamespace
      where relkind in ('r', 'p') and nspname !~ '^pg_' and nspname <> 'information_schema'
        and not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = c.oid and deptype = 'e')
  ), defaults as (
    select grantee, privilege_type from pg_default_acl, aclexplode(defaclacl)
      where defaclobjtype = 'r' and defaclnamespace in (0, to_regnamespace('public')::oid)
        and privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
  )
  select to_json(string_agg(quote_ident(rolname), ', ' order by rolname)) from pg_roles r
    where rolcanlogin and rolname not in (current_user, session_user)
      and has_database_privilege(r.oid, current_database(), 'CONNECT')
      and exists (select from tables t where is_own and not ${mayRead})
      and (${isNew} and r.oid = (select datdba from pg_database where datname = current_database())
        or (select bool_and(privilege_type = 'SELECT') from defaults where grantee = 0 or pg_has_role(r.oid, grantee, 'USAGE'))
        or exists (select from tables where is_application) and not exists (select from tables t where is_application
          and (not ${mayRead} or has_table_privilege(r.oid, t.oid, 'INSERT, UPDATE, DELETE'))))`;
