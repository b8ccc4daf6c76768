import { createHash } from 'node:crypto';
import type { Client, QueryResult } from 'pg';
import type { SlotId, SlotPosition } from '../../log-store/shared-log.js';

export interface EndWrite {
  readonly table: string;
  readonly group: string;
  readonly after: SlotPosition;
  readonly id: SlotId;
  readonly record: Uint8Array;
}

/**
 * Inserts a record after the last slot, in one round trip. The server queues the writers on an advisory lock, so none
 * starves, and no client can stall while it holds the lock.
 *
 * The insert must see the rows of the lock's previous holder, so it is a statement of its own at `READ COMMITTED`.
 * Several statements in one message cannot have parameters, which is why the values are literals.
 *
 * @returns The slot that has the id, if any, and whether this call inserted it.
 */
export async function insertAtEnd(
  client: Client,
  { table, group, after, id, record }: EndWrite,
): Promise<{ readonly slot: number | undefined; readonly isInserted: boolean }> {
  const lock = createHash('sha256').update(`${table} ${group}`).digest().readBigInt64BE();
  const [name, ownId, afterId] = [group, id, after.id].map((text) => client.escapeLiteral(text));
  const own = `SELECT slot FROM ${table} WHERE name = ${name} AND slot > ${after.slot} AND id = ${ownId}`;
  const statements = [
    'SET TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE',
    `SELECT set_config('synchronous_commit', 'on', true), pg_advisory_xact_lock('${lock}'::bigint)`,
    // A writer of the previous release takes no lock, so the slot can still be taken.
    `INSERT INTO ${table}
      SELECT ${name}, (SELECT max(slot) + 1 FROM ${table} WHERE name = ${name}), ${ownId}, decode('${Buffer.from(record).toString('base64')}', 'base64')
      WHERE EXISTS (SELECT FROM ${table} WHERE name = ${name} AND slot = ${after.slot} AND id = ${afterId}) AND NOT EXISTS (${own})
      ON CONFLICT DO NOTHING`,
    own,
  ];
  const results = (await client.query(statements.join('; '))) as unknown as QueryResult<{ readonly slot: string }>[];
  const [inserted, found] = results.slice(-2);
  const slot = found?.rows[0]?.slot;
  return { slot: slot === undefined ? undefined : Number(slot), isInserted: inserted?.rowCount === 1 };
}
