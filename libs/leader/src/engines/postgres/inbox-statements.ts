import type { InboxCursor, InboxFilter } from '../../log-store/inbox.js';
import type { PostgresTables } from './postgres-tables.js';
import { responseBytes } from './postgres-slots.js';
import type { Statement } from './statement-batch.js';

const receiptPrefix = 'receipt ';

/** Identifies one batch. Each of a sender's batches has a later time than the previous one, in ms since 1970. */
export interface Receipt {
  readonly sender: string;
  readonly time: number;
}

/** The rows that a query examines: those of one group, and with a cursor only those that it has not seen. */
export interface InboxScope {
  readonly tables: PostgresTables;
  readonly group: string;
  readonly cursor: InboxCursor | undefined;
}

/**
 * Returns a subquery of the rows in scope, whose first parameter has the given number. While any session holds an old
 * snapshot, PostgreSQL keeps deleted rows. Selecting by transaction skips them, and those of open transactions too.
 */
export function rowsIn({ tables, group, cursor }: InboxScope, first = 1): Required<Statement> {
  const own = `SELECT * FROM ${tables.inbox} WHERE name`;
  if (cursor === undefined) return { text: `(${own} = $${first}) AS inbox`, values: [group] };
  return {
    text: `(${own} COLLATE "C" = $${first} AND xid >= $${first + 1}::xid8
      UNION ALL SELECT found.* FROM unnest($${first + 2}::xid8[]) AS id, LATERAL (${own} COLLATE "C" = $${first} AND xid = id
        AND pg_visible_in_snapshot(id, pg_current_snapshot()) OFFSET 0) AS found) AS inbox`,
    values: [group, cursor.from, cursor.open],
  };
}

/**
 * Returns a `FROM` list of the rows at the given positions. Each row is looked up by itself, because for a table that is
 * usually empty, the planner would test `= ANY` on every row, including the deleted ones.
 *
 * @param name - The placeholder of the group's name, as `positions` is that of an array.
 */
export function rowsAt(inbox: string, name: string, positions: string): string {
  return `unnest(${positions}::bigint[]) AS wanted,
    LATERAL (SELECT ctid, * FROM ${inbox} WHERE name = ${name} AND position = wanted OFFSET 0) AS inbox`;
}

export function countStatement(scope: InboxScope): Required<Statement> {
  const { text, values } = rowsIn(scope);
  const lowest = scope.cursor === undefined ? 'NULL' : 'min(xid::text::bigint)';
  return {
    text: `SELECT pg_current_snapshot()::text AS snapshot, count(*), ${lowest} AS lowest FROM ${text}`,
    values,
  };
}

/** The result is one row, with the positions and the first records separated by commas. */
export function readStatement(scope: InboxScope, { texts, positions }: InboxFilter): Required<Statement> {
  const { text, values } = positions
    ? { text: rowsAt(scope.tables.inbox, '$1', '$2'), values: [scope.group, positions.map(String)] }
    : rowsIn(scope);
  const hasText = `EXISTS (SELECT FROM unnest($${values.length + 1}::bytea[]) AS text WHERE position(text IN record) > 0)`;
  return {
    text: `SELECT pg_current_snapshot()::text AS snapshot, string_agg(position::text, ',') AS positions,
        string_agg(encode(record, 'base64'), ',') FILTER (WHERE before < ${responseBytes}) AS records
      FROM (SELECT position, record, sum(octet_length(record)) OVER (ORDER BY position) - octet_length(record) AS before
        FROM ${text} WHERE ${texts ? hasText : 'true'} ORDER BY position) AS selected`,
    values: texts ? [...values, texts.map(hexOf)] : values,
  };
}

/**
 * Returns a statement that inserts the records once, however often and however late it runs. It stores a receipt in the
 * table of barriers, because the rows themselves may be gone when the statement is repeated.
 */
export function insertStatement(
  { tables, group }: Omit<InboxScope, 'cursor'>,
  { sender, time }: Receipt,
  records: readonly Uint8Array[],
): Statement {
  return {
    text: `WITH receipt AS (INSERT INTO ${tables.barriers} AS earlier VALUES ($3, $4)
        ON CONFLICT (name) DO UPDATE SET count = excluded.count WHERE earlier.count < excluded.count RETURNING 1)
      INSERT INTO ${tables.inbox} (name, record) SELECT $1, unnest($2::bytea[]) FROM receipt`,
    values: [group, records.map(hexOf), `${receiptPrefix}${sender}`, time],
  };
}

export function receiptRemovalStatement({ barriers }: PostgresTables, before: number): Statement {
  return {
    text: `DELETE FROM ${barriers} WHERE starts_with(name, $1) AND count < $2`,
    values: [receiptPrefix, before],
  };
}

function hexOf(data: string | Uint8Array): string {
  return `\\x${Buffer.from(data).toString('hex')}`;
}
