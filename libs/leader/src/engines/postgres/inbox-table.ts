import { creationLock } from './log-opening.js';
import { inboxSequenceName, type PostgresTables, qualified } from './postgres-tables.js';

const columns = `name text, position bigint GENERATED ALWAYS AS IDENTITY, record bytea NOT NULL, PRIMARY KEY (name, position)`;

/**
 * Returns a statement that creates the inbox with the privileges of the log's table instead of the default ones. The
 * roles of other instances and of backups then keep working, and no other role can schedule a job.
 */
export function inboxCreationOf({ schema, log, inbox }: PostgresTables): string {
  const sequence = qualified(schema, inboxSequenceName);
  const accessTo = (...names: string[]): string => `SELECT DISTINCT privilege_type AS kind,
      CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
    FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
    WHERE oid IN (${names.map((name) => `${literal(name)}::regclass`).join(', ')})`;
  return `DO $inbox$ DECLARE access record; BEGIN
    PERFORM pg_advisory_xact_lock(${creationLock});
    CREATE TABLE ${inbox} (${columns}); ${indexingOf(inbox)};
    FOR access IN ${accessTo(inbox, sequence)} AND grantee <> relowner LOOP
      EXECUTE ${literal(`REVOKE ALL ON ${inbox}, ${sequence} FROM `)} || access.role;
    END LOOP;
    FOR access IN ${accessTo(log)} LOOP
      EXECUTE 'GRANT ' || access.kind || ${literal(` ON ${inbox} TO `)} || access.role;
      IF access.kind = 'SELECT' THEN EXECUTE ${literal(`GRANT SELECT ON ${sequence} TO `)} || access.role; END IF;
    END LOOP;
  EXCEPTION WHEN duplicate_table THEN NULL; END $inbox$`.replaceAll(/\n */g, ' ');
}

/**
 * Returns a statement that upgrades an inbox of format 13. It does nothing while the table is in use, because inserts
 * would queue behind a statement that waits for the lock.
 */
export function inboxUpgradeOf({ inbox }: PostgresTables): string {
  return `DO $inbox$ BEGIN LOCK TABLE ${inbox} NOWAIT; ${indexingOf(inbox)};
    EXCEPTION WHEN lock_not_available OR duplicate_column THEN NULL; END $inbox$`;
}

/**
 * Returns statements that index the rows by the transaction that inserts them. The collation keeps the planner from
 * using the primary key for a query that is meant for this index.
 */
export function indexingOf(inbox: string): string {
  return `ALTER TABLE ${inbox} ADD xid xid8 NOT NULL DEFAULT pg_current_xact_id(); CREATE INDEX ON ${inbox} (name COLLATE "C", xid)`;
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
