import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import {
  type Inbox,
  type InboxCursor,
  type InboxFilter,
  type InboxInsertion,
  type InboxPage,
  InboxUnavailableError,
} from '../../log-store/inbox.js';
import {
  type InboxScope,
  type Receipt,
  countStatement,
  insertStatement,
  readStatement,
  receiptRemovalStatement,
  rowsIn,
} from './inbox-statements.js';
import { inboxCreationOf, inboxUpgradeOf, indexingOf } from './inbox-table.js';
import { isDatabaseError } from './installed-pg.js';
import type { LogConnections } from './log-connections.js';
import type { OpeningOptions } from './log-opening.js';
import { type PostgresTables, quoted } from './postgres-tables.js';
import { serverId } from './server-settings.js';
import type { SharedConnections } from './shared-connections.js';
import type { Statement } from './statement-batch.js';
import { insufficientPrivilege } from './table-privileges.js';

/** The error codes of a missing table, a missing schema and a missing privilege. */
const inaccessible = `42P01|3F000|${insufficientPrivilege}`;
const undefinedColumn = '42703';
const notNullViolation = '23502';
/** A receipt's row takes only this many updates, because under an old snapshot each update passes all earlier ones. */
const batchesPerSender = 100;
/** How long a receipt is kept, in ms. No repeated or delayed statement arrives that late. */
const receiptMs = 3_600_000;
/** How long to wait before another attempt to upgrade a table that was in use, in ms. */
const upgradeEveryMs = 10_000;
const start: InboxCursor = { server: '', from: '0', open: [] };
const emptyPage: InboxPage = { positions: [], rows: [], cursor: start };

interface Survey {
  readonly database: string;
  readonly role: string;
  readonly mayCreate: boolean;
  /** This field and the next are null if the table does not exist. */
  readonly isUsable: boolean | null;
  readonly isOwner: boolean | null;
  readonly isIndexed: boolean;
}

interface Seen {
  readonly server: string;
  readonly snapshot: string;
}

/** The log whose inbox this is. */
interface OwnLog extends Pick<Inbox, 'moveToLog' | 'announce'> {
  readonly connections: LogConnections;
  readonly tables: PostgresTables;
  writeDurably(statement: Statement): Promise<unknown>;
}

/** The table `quorumkit_inbox`, which the logs of all groups in a schema share. */
export class PostgresInbox implements Inbox {
  isUsable = false;
  readonly moveToLog: Inbox['moveToLog'];
  readonly announce: Inbox['announce'];
  private isIndexed = false;
  private upgradeAt = -Infinity;
  private database = '';
  /** It has seen only transactions whose rows are gone. */
  private floor = start;
  private receipt: Receipt & { readonly batch: number } = { sender: randomUUID(), time: 0, batch: 0 };
  private receiptsRemovedAt = -Infinity;

  constructor(
    private readonly log: OwnLog,
    private readonly options: OpeningOptions,
    private readonly shared: SharedConnections,
  ) {
    ({ moveToLog: this.moveToLog, announce: this.announce } = log);
  }

  get isConnected(): boolean {
    return this.shared.reader.isOpen;
  }

  get isPooled(): boolean {
    return this.shared.primary.isPooled;
  }

  async prepare(): Promise<string | undefined> {
    // The server has another id after a restart or a failover, and only a new connection learns it.
    if (this.isUsable && this.isConnected && (this.isIndexed || performance.now() < this.upgradeAt)) return undefined;
    const { connections, tables } = this.log;
    let survey = await this.survey();
    const exists = survey.isUsable !== null;
    this.upgradeAt = performance.now() + upgradeEveryMs;
    if (exists ? survey.isOwner && !survey.isIndexed : survey.mayCreate) {
      // The table also works without the upgrade.
      if (exists) await Promise.allSettled([connections.writer.write({ text: inboxUpgradeOf(tables) })]);
      else await connections.writer.write({ text: inboxCreationOf(tables) });
      survey = await this.survey();
    }
    const role = quoted(survey.role);
    const remedy = (verb: string, sql: string): string =>
      `The role ${role} may not ${verb} the table ${tables.inbox}. As a database administrator, run: ${sql}`;
    if (survey.isUsable === null) throw new InboxUnavailableError(remedy('create', inboxCreationOf(tables)), false);
    if (!survey.isUsable)
      throw new InboxUnavailableError(
        remedy('use', `GRANT SELECT, INSERT, DELETE ON ${tables.inbox} TO ${role}`),
        true,
      );
    return survey.isIndexed || survey.isOwner ? undefined : remedy('upgrade', indexingOf(tables.inbox));
  }

  insertionOf(record: Uint8Array, condition = 'true'): InboxInsertion {
    const { shared, options } = this;
    const { inbox, schema } = this.log.tables;
    return {
      // The statement must fail by itself, because every ORM returns results in another form.
      text: `INSERT INTO ${inbox} (name, record)
        VALUES ((SELECT $1::text WHERE ${condition} AND ${serverId} = $2 AND current_database() = $3), decode($4, 'base64'))`,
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

  async insert(batch: number, records: readonly Uint8Array[]): Promise<void> {
    const { connections, tables, writeDurably } = this.log;
    const now = Date.now();
    if (batch !== this.receipt.batch) {
      const sender = batch % batchesPerSender === 0 ? randomUUID() : this.receipt.sender;
      this.receipt = { sender, batch, time: Math.max(now, this.receipt.time + 1) };
    }
    await writeDurably(insertStatement(this.scope(start), this.receipt, records));
    if (now < this.receiptsRemovedAt + receiptMs) return;
    this.receiptsRemovedAt = now;
    // A failure is ignored, because the next removal includes the same receipts.
    void Promise.allSettled([connections.writer.write(receiptRemovalStatement(tables, now - receiptMs))]);
  }

  async count(): Promise<number> {
    const row = await this.query<{ count: string; lowest: string | null }>(this.floor, countStatement);
    if (row === undefined) return 0;
    const { cursor } = row;
    const from = row.lowest !== null && BigInt(row.lowest) < BigInt(cursor.from) ? row.lowest : cursor.from;
    this.floor = { ...cursor, from, open: cursor.open.filter((id) => BigInt(id) < BigInt(from)) };
    return Number(row.count);
  }

  async read(filter: InboxFilter): Promise<InboxPage> {
    const row = await this.query<{ positions: string | null; records: string | null }>(
      filter.after ?? this.floor,
      (scope) => readStatement(scope, filter),
    );
    if (row === undefined) return emptyPage;
    const positions = row.positions?.split(',').map(Number) ?? [];
    const records = row.records?.split(',') ?? [];
    const rows = records.map((text, at) => ({
      position: positions[at] as number,
      record: Buffer.from(text, 'base64'),
    }));
    return { positions, rows, cursor: row.cursor };
  }

  /** Returns a subquery whose value changes when a row is committed, and whose first parameter has the given number. */
  changeProbe(first: number): Statement | undefined {
    if (!this.isUsable) return undefined;
    const { text, values } = rowsIn(this.scope(this.floor), first);
    return { text: `(SELECT sum(position) FROM ${text})`, values };
  }

  private scope(cursor: InboxCursor): InboxScope {
    return { tables: this.log.tables, group: this.options.group, cursor: this.isIndexed ? cursor : undefined };
  }

  /** A table that was dropped, or whose privileges were revoked, counts as empty, so that other requests still work. */
  private async query<Row extends object>(
    cursor: InboxCursor,
    statementOf: (scope: InboxScope) => Required<Statement>,
  ): Promise<(Row & Pick<InboxPage, 'cursor'>) | undefined> {
    if (!this.isUsable && (await this.survey()).isUsable !== true) return undefined;
    const scope = this.scope(cursor);
    const { text, values } = statementOf(scope);
    try {
      const row = (await this.log.connections.reader.query<Row & Seen>(text, [...values])).rows[0] as Row & Seen;
      // Without the index, the rows have no transaction ids, so a cursor could not tell them apart.
      if (scope.cursor === undefined) return { ...row, cursor: { ...start, server: row.server } };
      // After a failover, the new server may reuse the ids of transactions that it has lost.
      if (cursor.from !== start.from && row.server !== cursor.server) return await this.query(start, statementOf);
      return { ...row, cursor: cursorOf(row) };
    } catch (error) {
      const code = isDatabaseError(error) ? (error.code ?? '') : '';
      if (code !== undefinedColumn && !new RegExp(inaccessible).test(code)) throw error;
      this.isUsable = false;
      if (code === undefinedColumn) throw error;
      return undefined;
    }
  }

  private async survey(): Promise<Survey> {
    const { connections, tables } = this.log;
    const { rows } = await connections.reader.query<Survey>(
      `SELECT current_database()::text AS database, current_user::text AS role, has_schema_privilege($1, 'CREATE') AS "mayCreate",
        (SELECT bool_and(has_table_privilege(to_regclass($2), kind)) FROM unnest('{SELECT,INSERT,DELETE}'::text[]) AS kind) AS "isUsable",
        (SELECT pg_has_role(relowner, 'USAGE') AND has_schema_privilege($1, 'CREATE') FROM pg_class WHERE oid = to_regclass($2)) AS "isOwner",
        EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass($2) AND attname = 'xid') AS "isIndexed"`,
      [tables.schema, tables.inbox],
    );
    const survey = rows[0] as Survey;
    [this.isUsable, this.isIndexed, this.database] = [survey.isUsable === true, survey.isIndexed, survey.database];
    return survey;
  }
}

/** A snapshot has the form `xmin:xmax:xip,xip`. */
function cursorOf({ server, snapshot }: Seen): InboxCursor {
  const [, from = start.from, open = ''] = snapshot.split(':');
  return { server, from, open: open === '' ? [] : open.split(',') };
}
