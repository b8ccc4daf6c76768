import { hash } from 'node:crypto';
import type { SlotId, SlotPosition } from '../../log-store/shared-log.js';
import { rowsAt } from './inbox-statements.js';
import type { Statement } from './statement-batch.js';

interface EndWrite {
  readonly table: string;
  readonly group: string;
  readonly after: SlotPosition;
  readonly id: SlotId;
  readonly record: Uint8Array;
  /** The rows that the record replaces. See `Inbox.moveToLog`. */
  readonly moved?: { readonly table: string; readonly positions: readonly number[] } | undefined;
}

/** Returns a statement that waits for the lock on which the writers of a side log take turns. */
export function writersLockOf(table: string, group: string): Statement {
  const lock = hash('sha256', `${table} ${group}`, 'buffer').readBigInt64BE();
  return { text: 'SELECT pg_advisory_xact_lock($1)', values: [String(lock)] };
}

/**
 * Returns the statements of `SharedLog.appendAtEnd`. `write` takes one round trip, and returns the new slot. If it
 * inserts nothing, `find` returns the slot that an earlier attempt has written, if any.
 *
 * The server queues the writers on an advisory lock, so none starves, and no client can stall while it holds the lock.
 * The insert must see the rows of the lock's previous holder, so it is a statement of its own at `READ COMMITTED`.
 */
export function appendAtEndStatements({ table, group, after, id, record, moved }: EndWrite): {
  readonly write: readonly Statement[];
  readonly find: Statement;
} {
  const find = {
    text: `SELECT slot FROM ${table} WHERE name = $1 AND slot > $2 AND id = $3`,
    values: [group, after.slot, id],
  };
  // `SharedLog.append` takes no lock, so the slot can still be taken.
  const insert = `INSERT INTO ${table} SELECT $1, (SELECT max(slot) + 1 FROM ${table} WHERE name = $1), $3, $4
    WHERE EXISTS (SELECT FROM ${table} WHERE name = $1 AND slot = $2 AND id = $5) AND NOT EXISTS (${find.text})
    ${moved ? `AND cardinality($6::bigint[]) = (SELECT count(*) FROM ${rowsAt(moved.table, '$1', '$6')})` : ''}
    ON CONFLICT DO NOTHING RETURNING slot`;
  const positions = moved ? [moved.positions.map(String)] : [];
  const write: Statement[] = [
    writersLockOf(table, group),
    { text: insert, values: [...find.values, record, after.id, ...positions] },
  ];
  if (moved)
    write.push({
      text: `DELETE FROM ${moved.table} USING (${find.text}) AS stored
        WHERE ctid = ANY (ARRAY(SELECT ctid FROM ${rowsAt(moved.table, '$1', '$4')})) RETURNING slot`,
      values: [...find.values, ...positions],
    });
  return { write, find };
}
