import type { Slot } from '../../log-store/shared-log.js';
import type { PostgresConnection } from './postgres-connection.js';
import type { PostgresTables } from './postgres-tables.js';
import { type TemporaryConnections, longTimeoutMs } from './temporary-connections.js';

interface SlotRow {
  readonly slot: string;
  readonly id: string;
  readonly length: number;
  readonly record: string;
}

/**
 * The approximate size limit of one response. In Base64, that much data can cross a 3 Mbit/s link within the default
 * `callMs`.
 */
const responseBytes = 256 * 1024;
const deleteBatchSize = 1024;

/** Reads a group's committed log slots (batches of entries) in order, and removes those that a snapshot covers. */
export class PostgresSlots {
  constructor(
    private readonly reader: PostgresConnection,
    private readonly connections: TemporaryConnections,
    private readonly tables: PostgresTables,
    private readonly group: string,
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

  last(): Promise<Slot | undefined> {
    return this.reader.use(async (client) => {
      const { rows } = await client.query<Omit<SlotRow, 'length'>>(
        `SELECT slot, id, encode(record, 'base64') AS record FROM ${this.tables.log} WHERE name = $1 ORDER BY slot DESC LIMIT 1`,
        [this.group],
      );
      return rows.map(({ slot, id, record }) => ({ slot: Number(slot), id, record: Buffer.from(record, 'base64') }))[0];
    });
  }

  /** Deletes the log rows below `before` in batches, because a long log cannot be removed within one query. */
  async trim(before: number): Promise<void> {
    await this.connections.during(async (connection) => {
      for (let removed = deleteBatchSize; removed === deleteBatchSize;)
        removed = await this.removeSome(connection, before);
    }, longTimeoutMs);
  }

  private rowsFrom(from: number, slotsMax: number): Promise<readonly SlotRow[]> {
    return this.reader.use(async (client) => {
      const { rows } = await client.query<SlotRow>({
        name: 'read',
        text: `SELECT slot, id, length, encode(substring(record FOR ${responseBytes}), 'base64') AS record
          FROM (SELECT slot, id, record, octet_length(record) AS length,
              sum(octet_length(record)) OVER (ORDER BY slot) - octet_length(record) AS before
            FROM (SELECT * FROM ${this.tables.log} WHERE name = $1 AND slot >= $2 ORDER BY slot LIMIT $3) AS next) AS measured
          WHERE before < ${responseBytes} ORDER BY slot`,
        values: [this.group, from, slotsMax],
      });
      return rows;
    });
  }

  private async whole(slot: number, beginning: Buffer, length: number): Promise<Buffer | undefined> {
    const stretches = [beginning];
    for (let at = beginning.length; at < length;) {
      const stretch = await this.reader.use(async (client) => {
        const { rows } = await client.query<{ stretch: string }>({
          name: 'read-on',
          text: `SELECT encode(substring(record FROM $3 FOR ${responseBytes}), 'base64') AS stretch
            FROM ${this.tables.log} WHERE name = $1 AND slot = $2`,
          values: [this.group, slot, at + 1],
        });
        return rows[0] && Buffer.from(rows[0].stretch, 'base64');
      });
      if (stretch === undefined) return undefined;
      stretches.push(stretch);
      at += stretch.length;
    }
    return stretches.length === 1 ? beginning : Buffer.concat(stretches);
  }

  private removeSome(connection: PostgresConnection, before: number): Promise<number> {
    return connection.use(async (client) => {
      const { rowCount } = await client.query(
        `DELETE FROM ${this.tables.log} WHERE name = $1 AND slot < $2
          AND slot < (SELECT max(slot) FROM ${this.tables.log} WHERE name = $1)
          AND slot < (SELECT min(slot) FROM ${this.tables.log} WHERE name = $1) + ${deleteBatchSize}`,
        [this.group, before],
      );
      return rowCount ?? 0;
    });
  }
}
