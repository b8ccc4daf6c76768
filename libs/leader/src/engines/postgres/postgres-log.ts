import type { Client } from 'pg';
import type {
  Mark,
  Presence,
  PresencePoll,
  ServerFindings,
  SharedLog,
  Slot,
  SlotId,
  SlotPosition,
  StoredSnapshot,
} from '../../log-store/shared-log.js';
import { insertAtEnd } from './append-at-end.js';
import { Barriers } from './barriers.js';
import { DurableSlots } from './durable-slots.js';
import { rejectTooLarge } from '../shared-log/snapshot-too-large-error.js';
import { awaitedStandby } from './awaited-standby.js';
import { adviceOn, type OpeningOptions, openLog, splitLogOf } from './log-opening.js';
import { PostgresConnection, PrimaryServer } from './postgres-connection.js';
import { holdPresence, pollPresence } from './postgres-presence.js';
import { PostgresSlots } from './postgres-slots.js';
import { PostgresSnapshots } from './postgres-snapshots.js';
import { PostgresTables } from './postgres-tables.js';
import { ownSchema } from './schema-survey.js';
import type { SchemasInUse } from './schemas-in-use.js';
import { lossRiskOf, stateOf } from './server-settings.js';
import { explainMissingTable } from './table-loss.js';
import { TemporaryConnections } from './temporary-connections.js';

export interface PostgresLogOptions extends OpeningOptions {
  readonly callMs: number;
  readonly maxSnapshotBytes: number;
}

/** The `NOTIFY` channel that announces durable appends. A payload names a group and its last durable log position. */
const durableChannel = 'quorumkit_kept';
/** Appends within this many ms are announced in a single `NOTIFY`. */
const notifyEveryMs = 5;
/** How long after its last append an auxiliary log (`SideLog`) keeps its writer's connection open, in ms. */
const writerIdleMs = 60_000;

/**
 * Stores a group's log in three PostgreSQL tables, using two connections. The writer appends and waits for durable
 * commits. The reader reads, listens for notifications and sends them. `NOTIFY` never runs in an append's transaction,
 * because it holds a server-wide lock until the commit is durable.
 */
export class PostgresLog implements SharedLog {
  advice: readonly string[] = [];
  private readonly writer: PostgresConnection;
  private readonly reader: PostgresConnection;
  private readonly wakes = new Set<() => void>();
  private readonly tables: PostgresTables;
  private readonly barriers: Barriers;
  private readonly primary = new PrimaryServer();
  private readonly durable = new DurableSlots();
  private readonly temporary: TemporaryConnections;
  private readonly slots: PostgresSlots;
  private readonly snapshots: PostgresSnapshots;
  private appendedAt = -Infinity;
  private isNotifying = false;
  private closed = false;

  constructor(
    private readonly options: PostgresLogOptions,
    private readonly schemasInUse: SchemasInUse,
  ) {
    const { schema = ownSchema, group } = options;
    const { primary } = this;
    this.tables = new PostgresTables(schema);
    this.barriers = new Barriers(this.tables, group);
    this.writer = new PostgresConnection({
      ...options,
      primary,
      settings: 'SET synchronous_commit = on',
      // The connection for a group's main log stays open, so that the member can claim leadership without delay.
      // Auxiliary logs (names with a dot, such as `jobs.reports`) are often only read, so theirs closes when idle.
      staysOpen: () => !group.includes('.') || performance.now() < this.appendedAt + writerIdleMs,
    });
    this.reader = new PostgresConnection({
      ...options,
      primary,
      // This connection mostly writes notifications, which are only hints and do not have to be durable.
      settings: 'SET synchronous_commit = off',
      opened: (client) => this.listen(client),
    });
    this.temporary = new TemporaryConnections({ ...options, primary });
    const { writer, reader, temporary } = this;
    this.slots = new PostgresSlots(reader, temporary, this.tables, group);
    this.snapshots = new PostgresSnapshots({ writer, reader, temporary }, this.tables, group);
  }

  async open(): Promise<void> {
    const { options, schemasInUse } = this;
    await this.writer.use(async (client) => {
      this.tables.schema = await openLog(client, options, schemasInUse.of(options.group));
      if (!this.closed) schemasInUse.add(this, options.group, this.tables.schema);
    });
    // This query also opens the read connection, which from then on listens for `NOTIFY` messages about appends.
    this.advice = await this.reader.use((client) => adviceOn(client, options, this.tables.schema));
  }

  inspect(): Promise<ServerFindings> {
    return this.reader.use(async (client) => {
      const risk = this.options.acceptLoss ? undefined : lossRiskOf(await stateOf(client));
      const split = await splitLogOf(client, this.options);
      const warnings = [risk && `the group keeps running, but ${risk}`, split];
      return { risksLoss: risk !== undefined, warnings: warnings.filter((warning) => warning !== undefined) };
    });
  }

  append(slot: number, after: SlotId, id: SlotId, record: Uint8Array): Promise<'appended' | 'refused'> {
    const { log } = this.tables;
    this.appendedAt = performance.now();
    const appending = this.writer.use(async (client): Promise<'appended' | 'refused'> => {
      this.writer.warning = undefined;
      const { rowCount } = await client.query({
        name: 'append',
        text: `INSERT INTO ${log} SELECT $1, $2::bigint, $3, $4
          WHERE EXISTS (SELECT FROM ${log} WHERE name = $1 AND slot = $2::bigint - 1 AND id = $5) ON CONFLICT DO NOTHING`,
        values: [this.options.group, slot, id, record, after],
      });
      const isThere = rowCount === 1 || (await this.isThere(client, slot, id));
      // Run an extra commit to confirm that the row is durable in two cases. If nothing was inserted, a row that
      // already exists at this log position may not be durable yet. If there was a warning, the commit may have been
      // cancelled while it waited for the standby, which PostgreSQL reports as success.
      if (rowCount !== 1 || this.writer.warning !== undefined) await this.barriers.pass(this.writer, client);
      if (!isThere) return 'refused';
      this.durable.note(slot);
      this.notify();
      return 'appended';
    });
    return appending.catch((error: unknown) => this.explain(error));
  }

  appendAtEnd(after: SlotPosition, id: SlotId, record: Uint8Array): Promise<number | 'refused'> {
    const write = { table: this.tables.log, group: this.options.group, after, id, record };
    this.appendedAt = performance.now();
    const appending = this.writer.use(async (client): Promise<number | 'refused'> => {
      this.writer.warning = undefined;
      const { slot, isInserted } = await insertAtEnd(client, write);
      if (slot === undefined) return 'refused';
      if (!isInserted || this.writer.warning !== undefined) await this.barriers.pass(this.writer, client);
      this.durable.note(slot);
      this.notify();
      return slot;
    });
    return appending.catch((error: unknown) => this.explain(error));
  }

  last(): Promise<Slot | undefined> {
    return this.reportingLoss(this.slots.last());
  }

  async read(from: number, slotsMax: number): Promise<readonly Slot[]> {
    for (;;) {
      const { started } = this.primary;
      const slots = await this.reportingLoss(this.slots.read(from, slotsMax));
      if (started !== this.primary.started) continue;
      if (!this.durable.cover(slots)) await this.ensureDurable(slots).catch((error: unknown) => this.explain(error));
      // If the primary has changed during the read, read again. What is durable on the new primary proves nothing about
      // the log slots that came from the old one.
      if (started === this.primary.started && this.durable.cover(slots)) return slots;
    }
  }

  follow(wake: () => void): () => void {
    this.wakes.add(wake);
    return () => this.wakes.delete(wake);
  }

  holdPresence(changed: (presence: Presence | undefined) => void): Promise<void> {
    return this.writer.use((client) => holdPresence(client, changed));
  }

  pollPresence(presence: Presence, from: number): Promise<PresencePoll> {
    const log = { table: this.tables.log, group: this.options.group, from };
    return this.reportingLoss(this.reader.use((client) => pollPresence(client, presence, log)));
  }

  async saveSnapshot(mark: Mark, state: Uint8Array): Promise<void> {
    rejectTooLarge(state, this.options.maxSnapshotBytes);
    await this.reportingLoss(this.snapshots.save(mark, state));
  }

  loadSnapshot(): Promise<StoredSnapshot | undefined> {
    return this.reportingLoss(this.snapshots.load());
  }

  newestSnapshot(): Promise<Mark | undefined> {
    return this.reportingLoss(this.snapshots.newest());
  }

  trim(before: number): Promise<void> {
    return this.reportingLoss(this.slots.trim(before));
  }

  async close(): Promise<void> {
    this.closed = true;
    this.schemasInUse.delete(this);
    await Promise.all([this.writer.close(), this.reader.close(), this.temporary.close()]);
  }

  private reportingLoss<Result>(call: Promise<Result>): Promise<Result> {
    return call.catch((error: unknown) => Promise.reject(explainMissingTable(error, this.tables.schema)));
  }

  /**
   * Rethrows an error with its likely cause. A commit that is waiting for a standby otherwise looks like an
   * unresponsive server.
   */
  private async explain(error: unknown): Promise<never> {
    const why = await this.temporary.during((connection) => connection.use(awaitedStandby)).catch(() => undefined);
    throw why === undefined ? explainMissingTable(error, this.tables.schema) : new Error(why, { cause: error });
  }

  /** After an insert that had no effect, returns whether an earlier attempt has already stored the same write. */
  private async isThere(client: Client, slot: number, id: SlotId): Promise<boolean> {
    const { log } = this.tables;
    const { rows } = await client.query<{ id: string | null; first: string | null }>({
      name: 'who',
      text: `SELECT (SELECT id FROM ${log} WHERE name = $1 AND slot = $2) AS id, (SELECT min(slot) FROM ${log} WHERE name = $1) AS first`,
      values: [this.options.group, slot],
    });
    const [found] = rows;
    if (found?.first == null || slot < Number(found.first))
      throw new Error(`Slot ${slot} was removed, so its content can no longer be determined.`);
    return found.id === id;
  }

  private async ensureDurable(slots: readonly Slot[]): Promise<void> {
    this.durable.note((await this.reader.use((client) => this.barriers.passAlone(client))) ?? 0);
    await this.durable.awaitNotification(slots);
    if (!this.durable.cover(slots))
      this.durable.note(await this.reader.use((client) => this.barriers.pass(this.reader, client)));
  }

  private async listen(client: Client): Promise<void> {
    client.on('notification', ({ payload = '' }) => {
      if (!payload.startsWith(this.payloadPrefix)) return;
      this.durable.note(Number(payload.slice(this.payloadPrefix.length)));
      for (const wake of this.wakes) wake();
    });
    await client.query(`LISTEN ${durableChannel}`);
  }

  /** The prefix includes the table's qualified name, because other schemas may have groups with the same name. */
  private get payloadPrefix(): string {
    return `${this.tables.log} ${this.options.group} `;
  }

  private notify(): void {
    if (this.isNotifying || this.closed) return;
    this.isNotifying = true;
    setTimeout(() => {
      this.isNotifying = false;
      if (this.closed) return;
      const payload = `${this.payloadPrefix}${this.durable.newest}`;
      // A notification is only a hint. A member that misses it polls the log soon afterwards.
      this.reader
        .use((client) => client.query('SELECT pg_notify($1, $2)', [durableChannel, payload]))
        .catch(() => undefined);
    }, notifyEveryMs).unref();
  }
}
