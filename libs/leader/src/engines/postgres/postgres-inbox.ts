import { inspect } from 'node:util';
import { type Inbox, type InboxInsertion, type InboxPage, InboxUnavailableError } from '../../log-store/inbox.js';
import { isDatabaseError } from './installed-pg.js';
import type { LogConnections } from './log-connections.js';
import { creationLock, type OpeningOptions } from './log-opening.js';
import { inboxSequenceName, type PostgresTables, qualified, quoted } from './postgres-tables.js';
import { serverId } from './server-settings.js';
import type { SharedConnections } from './shared-connections.js';
import { insufficientPrivilege } from './table-privileges.js';

const columns = `name text, position bigint GENERATED ALWAYS AS IDENTITY, record bytea NOT NULL, PRIMARY KEY (name, position)`;
const rowsPerRead = 64;
/** The error codes of a missing table, a missing schema and a missing privilege. */
const inaccessible = `42P01|3F000|${insufficientPrivilege}`;
const notNullViolation = '23502';

interface Survey {
  readonly database: string;
  readonly role: string;
  readonly mayCreate: boolean;
  /** It is null if the table does not exist. */
  readonly isUsable: boolean | null;
}

/** The table `quorumkit_inbox`, which the logs of all groups in a schema share. */
export class PostgresInbox implements Inbox {
  private isUsable = false;
  private database = '';

  constructor(
    private readonly log: { readonly connections: LogConnections; readonly tables: PostgresTables },
    private readonly options: OpeningOptions,
    private readonly shared: SharedConnections,
    readonly moveToLog: Inbox['moveToLog'],
  ) {}

  async prepare(): Promise<void> {
    // The server has another id after a restart or a failover, and only a new connection learns it.
    if (this.isUsable && this.shared.reader.isOpen) return;
    const { connections, tables } = this.log;
    let survey = await this.survey();
    if (survey.isUsable === null && survey.mayCreate) {
      await connections.writer.write({ text: creationOf(tables) });
      survey = await this.survey();
    }
    if (survey.isUsable === true) return;
    const [exists, role] = [survey.isUsable === false, quoted(survey.role)];
    throw new InboxUnavailableError(
      `The role ${role} may not ${exists ? 'use' : 'create'} the table ${tables.inbox}. As a database administrator, run: ` +
        (exists ? `GRANT SELECT, INSERT, DELETE ON ${tables.inbox} TO ${role}` : creationOf(tables)),
      exists,
    );
  }

  insertionOf(record: Uint8Array): InboxInsertion {
    const { shared, options } = this;
    const { inbox, schema } = this.log.tables;
    return {
      // The statement must fail by itself, because every ORM returns results in another form.
      text: `INSERT INTO ${inbox} (name, record)
        VALUES ((SELECT $1::text WHERE ${serverId} = $2 AND current_database() = $3), decode($4, 'base64'))`,
      values: [options.group, shared.primary.started as string, this.database, Buffer.from(record).toString('base64')],
      problemOf: (error) => {
        // Each ORM has the code in another property, or only in its message.
        const code = new RegExp(`\\b(${inaccessible}|${notNullViolation})\\b`).exec(inspect(error))?.[0];
        if (code === insufficientPrivilege)
          return `The transaction's role needs USAGE on the schema ${quoted(schema)}, and INSERT on ${inbox}`;
        return (
          code &&
          `The transaction must be in the group's own database (${options.address.name}). If that server was just replaced, repeat the transaction`
        );
      },
    };
  }

  async mayHaveRows(): Promise<boolean> {
    if (!this.isUsable) return (await this.survey()).isUsable === true;
    const rows = await this.query(`SELECT FROM ${this.log.tables.inbox} WHERE name = $1 LIMIT 1`);
    return rows.length > 0;
  }

  async read(): Promise<InboxPage> {
    const own = `FROM ${this.log.tables.inbox} WHERE name = $1`;
    const rows = await this.query<{ position: string; record: string; last: string }>(
      `SELECT position, encode(record, 'base64') AS record, (SELECT max(position) ${own}) AS last
        ${own} ORDER BY position LIMIT ${rowsPerRead}`,
    );
    return {
      rows: rows
        .map(({ position, record }) => ({ position: Number(position), record: Buffer.from(record, 'base64') }))
        .sort((left, right) => left.position - right.position),
      end: Number(rows[0]?.last ?? 0),
    };
  }

  /** A table that was dropped, or whose privileges were revoked, counts as empty, so that other requests still work. */
  private async query<Row extends object>(text: string): Promise<readonly Row[]> {
    try {
      return (await this.log.connections.reader.query<Row>(text, [this.options.group])).rows;
    } catch (error) {
      if (!isDatabaseError(error) || !new RegExp(inaccessible).test(error.code ?? '')) throw error;
      this.isUsable = false;
      return [];
    }
  }

  private async survey(): Promise<Survey> {
    const { connections, tables } = this.log;
    const { rows } = await connections.reader.query<Survey>(
      `SELECT current_database()::text AS database, current_user::text AS role, has_schema_privilege($1, 'CREATE') AS "mayCreate",
        (SELECT bool_and(has_table_privilege(to_regclass($2), kind)) FROM unnest('{SELECT,INSERT,DELETE}'::text[]) AS kind) AS "isUsable"`,
      [tables.schema, tables.inbox],
    );
    const survey = rows[0] as Survey;
    [this.isUsable, this.database] = [survey.isUsable === true, survey.database];
    return survey;
  }
}

/**
 * Returns a statement that creates the table with the privileges of the log's table instead of the default ones. The
 * roles of other instances and of backups then keep working, and no other role can schedule a job.
 */
function creationOf({ schema, log, inbox }: PostgresTables): string {
  const sequence = qualified(schema, inboxSequenceName);
  const accessTo = (...names: string[]): string => `SELECT DISTINCT privilege_type AS kind,
      CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
    FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
    WHERE oid IN (${names.map((name) => `${literal(name)}::regclass`).join(', ')})`;
  return `DO $inbox$ DECLARE access record; BEGIN
    PERFORM pg_advisory_xact_lock(${creationLock});
    CREATE TABLE ${inbox} (${columns});
    FOR access IN ${accessTo(inbox, sequence)} AND grantee <> relowner LOOP
      EXECUTE ${literal(`REVOKE ALL ON ${inbox}, ${sequence} FROM `)} || access.role;
    END LOOP;
    FOR access IN ${accessTo(log)} LOOP
      EXECUTE 'GRANT ' || access.kind || ${literal(` ON ${inbox} TO `)} || access.role;
      IF access.kind = 'SELECT' THEN EXECUTE ${literal(`GRANT SELECT ON ${sequence} TO `)} || access.role; END IF;
    END LOOP;
  EXCEPTION WHEN duplicate_table THEN NULL; END $inbox$`.replaceAll(/\n */g, ' ');
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
