import type { Slot } from '../../log-store/shared-log.js';
import { isSideLog } from './append-notifications.js';
import type { DurableSlots } from './durable-slots.js';
import { type LogConnection, type LogConnections, longTimeoutMs } from './log-connections.js';
import type { PostgresTables } from './postgres-tables.js';

interface SlotRow {
  readonly slot: string;
  readonly id: string;
  readonly length: number;
  readonly record: string;
  /** Whether the server has no synchronous standby, so that everything readable is durable. */
  readonly alone: boolean;
}

/**
 * The approximate size limit of one response. In Base64, that much data can cross a 3 Mbit/s link within the default
 * `callMs`.
 */
export const responseBytes = 256 * 1024;
const deleteBatchSize = 1024;

/** Reads a group's committed log slots (batches of entries) in order, and removes those that a snapshot covers. */
export class PostgresSlots {
  constructor(
    private readonly connections: LogConnections,
    private readonly tables: PostgresTables,
    private readonly group: string,
    private readonly durable: DurableSlots,
  ) {}

  /**
   * Returns as many log slots (batches of entries) as fit into one response, and at least one if there is any. A large
   * slot is fetched with several queries.
   */
  async read(from: number, slotsMax: number): Promise<readonly Slot[]> {
    const rows = await this.rowsFrom(from, slotsMax);
    const slots: Slot[] = [];
    for (const { slot, id, length, record: beginning } of rows) {
      const record = await this.whole(Number(slot), Buffer.from(beginning, 'base64'), length);
      // Log compaction deleted this row during the read. Return the rows before it, or read again if there are none.
      if (record === undefined) return slots.length > 0 ? slots : this.read(from, slotsMax);
      slots.push({ slot: Number(slot), id, record });
    }
    return slots;
  }

  async last(): Promise<Slot | undefined> {
    const { rows } = await this.connections.reader.query<Pick<SlotRow, 'slot' | 'id' | 'record'>>(
      `SELECT slot, id, encode(record, 'base64') AS record FROM ${this.tables.log} WHERE name = $1 ORDER BY slot DESC LIMIT 1`,
      [this.group],
    );
    const [row] = rows;
    return row && { slot: Number(row.slot), id: row.id, record: Buffer.from(row.record, 'base64') };
  }

  /** Deletes the log rows below `before` in batches, because a long log cannot be removed within one query. */
  async trim(before: number): Promise<void> {
    const { connections } = this;
    const removeAll = async (connection: LogConnection): Promise<void> => {
      for (let removed = deleteBatchSize; removed === deleteBatchSize;)
        removed = await this.removeSome(connection, before);
    };
    // A side log is trimmed often and by little, and its reader must not wait for a connection that may be unavailable.
    if (isSideLog({ name: this.group })) await removeAll(connections.reader);
    else await connections.inBackground(removeAll, longTimeoutMs);
  }

  private async rowsFrom(from: number, slotsMax: number): Promise<readonly SlotRow[]> {
    const { rows } = await this.connections.reader.query<SlotRow>(
      `SELECT slot, id, length, encode(substring(record FOR ${responseBytes}), 'base64') AS record,
          current_setting('synchronous_standby_names') = '' AS alone
        FROM (SELECT slot, id, record, octet_length(record) AS length,
            sum(octet_length(record)) OVER (ORDER BY slot) - octet_length(record) AS before
          FROM (SELECT * FROM ${this.tables.log} WHERE name = $1 AND slot >= $2 ORDER BY slot LIMIT $3) AS next) AS measured
        WHERE before < ${responseBytes}`,
      [this.group, from, slotsMax],
    );
    const last = rows.sort((left, right) => Number(left.slot) - Number(right.slot)).at(-1);
    if (last?.alone === true) this.durable.note(Number(last.slot));
    return rows;
  }

  private async whole(slot: number, beginning: Buffer, length: number): Promise<Buffer | undefined> {
    const stretches = [beginning];
    for (let at = beginning.length; at < length;) {
      const { rows } = await this.connections.reader.query<{ stretch: string }>(
        `SELECT encode(substring(record FROM $3 FOR ${responseBytes}), 'base64') AS stretch
          FROM ${this.tables.log} WHERE name = $1 AND slot = $2`,
        [this.group, slot, at + 1],
      );
      if (rows[0] === undefined) return undefined;
      const stretch = Buffer.from(rows[0].stretch, 'base64');
      stretches.push(stretch);
      at += stretch.length;
    }
    return stretches.length === 1 ? beginning : Buffer.concat(stretches);
  }

  private async removeSome(connection: LogConnection, before: number): Promise<number> {
    const { result } = await connection.write({
      text: `DELETE FROM ${this.tables.log} WHERE name = $1 AND slot < $2
        AND slot < (SELECT max(slot) FROM ${this.tables.log} WHERE name = $1)
        AND slot < (SELECT min(slot) FROM ${this.tables.log} WHERE name = $1) + ${deleteBatchSize}`,
      values: [this.group, before],
    });
    return result.rowCount ?? 0;
  }
}
