import { randomUUID } from 'node:crypto';
import type { Mark, StoredSnapshot } from '../../log-store/shared-log.js';
import { type LogConnection, type LogConnections, longTimeoutMs } from './log-connections.js';
import { encodeOutline, outlineIn } from './snapshot-outline.js';
import type { PostgresTables } from './postgres-tables.js';

interface FoundSnapshot {
  readonly mark: Mark;
  readonly bytes: number;
  readonly beginning: Buffer;
}

/** The size of one snapshot chunk. In Base64, it crosses a 1.5 Mbit/s link within the default call timeout. */
const pieceBytes = 256 * 1024;
/**
 * The maximum number of queries for reading a snapshot that is stored as one value, as releases up to 0.10.0 did with
 * up to 64 MiB. The server may have compressed the value, and then decompresses it from the start for each query.
 */
const readQueriesMax = 64;

/**
 * Stores the latest snapshot of a group in the row that has the group's name. A large snapshot is written and read in
 * pieces, on a separate connection from the commands. The pieces are rows of the same table, so they require no
 * additional privileges. Their names consist of the group's name and a suffix that no other group's name can have.
 */
export class PostgresSnapshots {
  constructor(
    private readonly connections: LogConnections,
    private readonly tables: PostgresTables,
    private readonly group: string,
  ) {}

  async save(mark: Mark, state: Uint8Array): Promise<void> {
    const { connections } = this;
    if (state.length <= pieceBytes) await this.saveOn(connections.writer, mark, state);
    else await connections.inBackground((connection) => this.saveOn(connection, mark, state), longTimeoutMs);
  }

  async load(): Promise<StoredSnapshot | undefined> {
    for (let incomplete: Mark | undefined; ;) {
      const found = await this.find(pieceBytes);
      if (found === undefined) return undefined;
      const { mark } = found;
      const state = await this.stateOf(found);
      if (state !== undefined) return { mark, state };
      if (mark.index === incomplete?.index)
        throw new Error(
          `Pieces of the snapshot of the first ${mark.index} entries are missing from ${this.tables.snapshots}. A running member still has the state, and its next snapshot will replace this one.`,
        );
      // The snapshot was probably replaced while it was being loaded. Try again with its successor, which is complete.
      incomplete = mark;
    }
  }

  async newest(): Promise<Mark | undefined> {
    return (await this.find(0))?.mark;
  }

  private async saveOn(connection: LogConnection, mark: Mark, state: Uint8Array): Promise<void> {
    const prefix = `${this.group}/${randomUUID()}/`;
    const stored = state.length <= pieceBytes ? state : await this.savePieces(connection, prefix, mark, state);
    const isNewest = await this.publish(connection, mark, stored);
    // Delete the rows of snapshot chunks that are no longer needed, including those of members that crashed mid-save.
    const superfluous = isNewest ? 'slot <= $3 AND NOT starts_with(name, $2)' : 'starts_with(name, $2)';
    await connection.write({
      text: `DELETE FROM ${this.tables.snapshots} WHERE starts_with(name, $1) AND ${superfluous}`,
      values: [`${this.group}/`, prefix, ...(isNewest ? [mark.slot] : [])],
    });
  }

  /** Stores the pieces of a state, and returns the outline that stands for them in the snapshot's row. */
  private async savePieces(
    connection: LogConnection,
    prefix: string,
    mark: Mark,
    state: Uint8Array,
  ): Promise<Uint8Array> {
    for (let start = 0; start < state.length; start += pieceBytes) {
      const values = [nameOf(prefix, start), mark.slot, state.subarray(start, start + pieceBytes)];
      const text = `INSERT INTO ${this.tables.snapshots} VALUES ($1, 0, 0, $2, '', $3)`;
      await connection.write({ text, values });
    }
    return encodeOutline({ prefix, bytes: state.length });
  }

  /** Stores the snapshot unless the table has one that is at least as recent, and returns whether it was stored. */
  private async publish(connection: LogConnection, mark: Mark, state: Uint8Array): Promise<boolean> {
    const { index, term, slot, after } = mark;
    const { result } = await connection.write({
      text: `INSERT INTO ${this.tables.snapshots} AS kept VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (name) DO UPDATE
        SET index = excluded.index, term = excluded.term, slot = excluded.slot, after = excluded.after, state = excluded.state
        WHERE kept.slot < excluded.slot`,
      values: [this.group, index, term, slot, after, state],
    });
    return result.rowCount === 1;
  }

  private async find(bytes: number): Promise<FoundSnapshot | undefined> {
    const { rows } = await this.connections.reader.query<
      Record<'index' | 'term' | 'slot' | 'after' | 'beginning', string> & { bytes: number }
    >(
      `SELECT index, term, slot, after, octet_length(state) AS bytes, encode(substring(state FOR $2), 'base64') AS beginning
          FROM ${this.tables.snapshots} WHERE name = $1`,
      [this.group, bytes],
    );
    const [row] = rows;
    if (row === undefined) return undefined;
    const mark = { index: Number(row.index), term: Number(row.term), slot: Number(row.slot), after: row.after };
    return { mark, bytes: row.bytes, beginning: Buffer.from(row.beginning, 'base64') };
  }

  /** Reads the complete state of a snapshot. Returns undefined if another snapshot has replaced it in the meantime. */
  private async stateOf({ mark, bytes: stored, beginning }: FoundSnapshot): Promise<Uint8Array | undefined> {
    const outline = outlineIn(beginning);
    if (outline === undefined && beginning.length === stored) return beginning;
    const bytes = outline?.bytes ?? stored;
    const stretch = outline === undefined ? Math.max(pieceBytes, Math.ceil(bytes / readQueriesMax)) : pieceBytes;
    return this.connections.inBackground(async (connection) => {
      const state = Buffer.allocUnsafeSlow(bytes);
      for (let start = 0; start < bytes; start += stretch) {
        const [name, from] = outline === undefined ? [this.group, start + 1] : [nameOf(outline.prefix, start), 1];
        const { rows } = await connection.query<{ piece: string }>(
          `SELECT encode(substring(state FROM $3 FOR $4), 'base64') AS piece FROM ${this.tables.snapshots} WHERE name = $1 AND slot = $2`,
          [name, mark.slot, from, stretch],
        );
        if (rows[0] === undefined) return undefined;
        state.write(rows[0].piece, start, 'base64');
      }
      return state;
    });
  }
}

/** Returns the row name of a snapshot piece. The offset is padded, so that the names sort in piece order. */
function nameOf(prefix: string, start: number): string {
  return prefix + String(start).padStart(12, '0');
}
