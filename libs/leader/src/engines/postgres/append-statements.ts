import type { TakenRows } from '../../log-store/inbox.js';
import type { SlotId } from '../../log-store/shared-log.js';
import { writersLockOf } from './append-at-end.js';
import { rowsAt } from './inbox-statements.js';
import type { PostgresTables } from './postgres-tables.js';
import { serverId } from './server-settings.js';
import type { Statement } from './statement-batch.js';

interface SlotWrite {
  readonly group: string;
  readonly slot: number;
  readonly after: SlotId;
  readonly id: SlotId;
  readonly record: Uint8Array;
  readonly taken: TakenRows | undefined;
}

/**
 * Returns the statements of `SharedLog.append`, and a name for what they lock. The last statement affects a row if, and
 * only if, the slot was written.
 *
 * An append that takes rows of the inbox holds the lock of those who move rows into the request log, so that each row
 * goes only one of the two ways.
 */
export function appendStatements(
  { log, inbox }: PostgresTables,
  { group, slot, after, id, record, taken }: SlotWrite,
): { readonly lock: string; readonly write: readonly Statement[] } {
  const insert = `INSERT INTO ${log} SELECT $1, $2::bigint, $3, $4
    WHERE EXISTS (SELECT FROM ${log} WHERE name = $1 AND slot = $2::bigint - 1 AND id = $5)`;
  const values = [group, slot, id, record, after];
  if (taken === undefined) return { lock: group, write: [{ text: `${insert} ON CONFLICT DO NOTHING`, values }] };
  const requests = `${group}.requests`;
  const take = {
    text: `WITH taken AS (SELECT ctid FROM ${rowsAt(inbox, '$6', '$7')}),
      appended AS (${insert} AND ${serverId} = $8 AND cardinality($7::bigint[]) = (SELECT count(*) FROM taken)
        ON CONFLICT DO NOTHING RETURNING 1)
      DELETE FROM ${inbox} WHERE ctid = ANY (ARRAY(SELECT ctid FROM taken)) AND EXISTS (SELECT FROM appended)`,
    values: [...values, requests, taken.positions.map(String), taken.server],
  };
  return { lock: requests, write: [writersLockOf(log, requests), take] };
}
