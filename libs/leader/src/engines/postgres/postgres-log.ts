import { setTimeout as sleep } from 'node:timers/promises';
import type { QueryResultRow } from 'pg';
import type {
  AppendOptions,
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
import { WriteRefusedError } from '../../log-store/write-refused-error.js';
import { pooledJobsTimes } from '../engine-options.js';
import { rejectTooLarge } from '../shared-log/snapshot-too-large-error.js';
import { appendAtEndStatements } from './append-at-end.js';
import { isSideLog, type NotifiedLog } from './append-notifications.js';
import { appendStatements } from './append-statements.js';
import { awaitedStandby } from './awaited-standby.js';
import { passBarrier } from './barriers.js';
import { DurableSlots } from './durable-slots.js';
import { LogConnections } from './log-connections.js';
import { adviceOn, type OpeningOptions, openLog, splitLogOf } from './log-opening.js';
import { hadNoEffect } from './postgres-connection.js';
import { PostgresInbox } from './postgres-inbox.js';
import { holdPresence, pollPresence } from './postgres-presence.js';
import { PostgresSlots, responseBytes } from './postgres-slots.js';
import { PostgresSnapshots } from './postgres-snapshots.js';
import { PostgresTables } from './postgres-tables.js';
import { ownSchema } from './schema-survey.js';
import type { SchemasInUse } from './schemas-in-use.js';
import { lossRiskOf, stateOf, unsafeSettings } from './server-settings.js';
import type { SharedConnections } from './shared-connections.js';
import type { Statement } from './statement-batch.js';
import { explainMissingTable } from './table-loss.js';

export interface PostgresLogOptions extends OpeningOptions {
  readonly maxSnapshotBytes: number;
}

/** The minimum interval between searches for a second log of the group, in ms. Each costs several queries. */
const splitCheckMs = 60_000;
/** How long an error waits for its explanation where that would delay a retry (a pooler) or a shutdown (jobs), in ms. */
const explanationMs = 500;

/** Stores a group's log in three PostgreSQL tables, using the connections that all logs of the engine share. */
export class PostgresLog implements SharedLog {
  advice: readonly string[] = [];
  created: string | undefined;
  /** Notifications are lost only if their sender dies, because a new connection wakes all followers. */
  readonly pollMs = 10_000;
  readonly fullReadBytes = responseBytes;
  readonly inbox: PostgresInbox;
  private readonly connections: LogConnections;
  private readonly wakes = new Set<() => void>();
  private readonly tables: PostgresTables;
  private readonly durable = new DurableSlots();
  private readonly notified: NotifiedLog;
  private readonly slots: PostgresSlots;
  private readonly snapshots: PostgresSnapshots;
  private split: { readonly warning?: string | undefined; readonly checkedAt: number } = { checkedAt: -Infinity };
  private releasePresence: (() => Promise<void>) | undefined;

  constructor(
    private readonly options: PostgresLogOptions,
    private readonly shared: SharedConnections,
    private readonly schemasInUse: SchemasInUse,
  ) {
    const { schema = ownSchema, group } = options;
    this.tables = new PostgresTables(schema);
    this.connections = new LogConnections(shared, options);
    this.slots = new PostgresSlots(this.connections, this.tables, group, this.durable);
    this.snapshots = new PostgresSnapshots(this.connections, this.tables, group);
    this.inbox = new PostgresInbox(
      {
        connections: this.connections,
        tables: this.tables,
        moveToLog: (positions, ...write) => this.appendAtEnd(...write, positions),
        announce: () => shared.notifications.announce(this.notified),
        writeDurably: (statement) => this.writeDurably([statement], { text: 'SELECT' }),
      },
      options,
      shared,
    );
    this.notified = { tables: this.tables, name: group, wakes: this.wakes, durable: this.durable, inbox: this.inbox };
    shared.notifications.add(this.notified);
  }

  get withoutPresence(): SharedLog['withoutPresence'] {
    return this.shared.primary.isPooled ? pooledJobsTimes : undefined;
  }

  async open(): Promise<void> {
    const { options, schemasInUse, connections } = this;
    const { schema, created } = await openLog(connections.writer, options, schemasInUse.of(options.group));
    this.tables.schema = schema;
    this.created ??= created;
    if (!connections.isClosed) schemasInUse.add(this, options.group, this.tables.schema);
    // The group's own log has already reported the advice.
    if (isSideLog(this.notified) && this.shared.primary.isPooled) return;
    // This query also opens the read connection, so the process now has all connections that it needs to lead.
    this.advice = await adviceOn(connections.reader, options, { schema, created: this.created });
  }

  async inspect(): Promise<ServerFindings> {
    const { options } = this;
    const { reader } = this.connections;
    const state = await stateOf(reader);
    const risks = [
      ...(options.onlyJobs ? unsafeSettings(state) : []),
      ...(options.acceptLoss ? [] : [lossRiskOf(state) ?? []].flat()),
    ];
    if (performance.now() >= this.split.checkedAt + splitCheckMs)
      this.split = { warning: await splitLogOf(reader, options), checkedAt: performance.now() };
    const consequence = options.onlyJobs
      ? 'a failure of the server could repeat a job or a fencing token, because'
      : 'the group keeps running, but';
    const warnings = [risks.length > 0 ? `${consequence} ${risks.join('; ')}` : undefined, this.split.warning];
    return { risksLoss: risks.length > 0, warnings: warnings.filter((warning) => warning !== undefined) };
  }

  append(...write: Parameters<SharedLog['append']>): Promise<'appended' | 'refused'> {
    return this.appendWith({}, ...write) as Promise<'appended' | 'refused'>;
  }

  async appendWith(
    { taken, isQuiet }: AppendOptions,
    ...[slot, after, id, record]: Parameters<SharedLog['append']>
  ): Promise<'appended' | 'refused' | 'gone'> {
    const { log } = this.tables;
    const { group } = this.options;
    const { lock, write } = appendStatements(this.tables, { group, slot, after, id, record, taken });
    const [found] = await this.writeDurably<{ id: string | null; first: string | null }>(
      write,
      // An earlier attempt may already have stored the same write.
      {
        text: `SELECT (SELECT id FROM ${log} WHERE name = $1 AND slot = $2) AS id, (SELECT min(slot) FROM ${log} WHERE name = $1) AS first`,
        values: [group, slot],
      },
      lock,
    );
    if (found !== undefined && (found.first === null || slot < Number(found.first)))
      throw new Error(`Slot ${slot} was removed, so its content can no longer be determined.`);
    if (found !== undefined && found.id !== id) return taken !== undefined && found.id === null ? 'gone' : 'refused';
    this.appended(slot, isQuiet);
    return 'appended';
  }

  async appendAtEnd(
    after: SlotPosition,
    id: SlotId,
    record: Uint8Array,
    positions?: readonly number[],
  ): Promise<number | 'refused'> {
    const { write, find } = appendAtEndStatements({
      table: this.tables.log,
      group: this.options.group,
      after,
      id,
      record,
      moved: positions && { table: this.tables.inbox, positions },
    });
    const [stored] = await this.writeDurably<{ slot: string }>(write, find);
    if (stored === undefined) return 'refused';
    this.appended(Number(stored.slot));
    return Number(stored.slot);
  }

  last(): Promise<Slot | undefined> {
    return this.reportingLoss(this.slots.last());
  }

  async read(from: number, slotsMax: number): Promise<readonly Slot[]> {
    const { primary } = this.shared;
    for (;;) {
      const { started } = primary;
      const slots = await this.reportingLoss(this.slots.read(from, slotsMax));
      if (started !== primary.started) continue;
      if (!this.durable.cover(slots)) await this.ensureDurable(slots).catch((error: unknown) => this.explain(error));
      // If the primary has changed during the read, read again. What is durable on the new primary proves nothing about
      // the log slots that came from the old one.
      if (started === primary.started && this.durable.cover(slots)) return slots;
    }
  }

  probeRead(sent: () => void): Promise<unknown> {
    const { isPooled } = this.shared.primary;
    if (!isPooled) sent();
    return this.connections.reader.use(({ session }) => {
      if (isPooled) sent();
      return session.query('SELECT 1', []);
    });
  }

  follow(wake: () => void): () => void {
    this.wakes.add(wake);
    this.shared.notifications.expectAppends();
    return () => {
      this.wakes.delete(wake);
      this.shared.notifications.unfollowed(this.notified);
    };
  }

  holdPresence(changed: (presence: Presence | undefined) => void): Promise<void> {
    return this.connections.writer.use(async ({ session, isPooled }) => {
      if (!isPooled) this.releasePresence = await holdPresence(session, changed);
    });
  }

  pollPresence(presence: Presence, from: number): Promise<PresencePoll> {
    const log = { table: this.tables.log, group: this.options.group, from };
    return this.reportingLoss(pollPresence(this.connections.reader, presence, log));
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
    const { shared } = this;
    await shared.notifications.delete(this.notified);
    this.schemasInUse.delete(this);
    this.connections.close();
    // Other logs may keep the connection open. If the release fails, followers wait for the lease to expire.
    if (this.releasePresence !== undefined && !shared.isClosed)
      void Promise.allSettled([shared.writer.use(this.releasePresence)]);
  }

  /**
   * Runs `write`, which is one transaction at READ COMMITTED, and returns the rows of its last statement. If that
   * statement affects no row, it runs `otherwise` and returns its rows instead. Everything that the statements wrote or
   * saw is then durable.
   */
  private writeDurably<Row extends QueryResultRow>(
    write: readonly Statement[],
    otherwise: Statement,
    lock = this.options.group,
  ): Promise<readonly Row[]> {
    const { writer } = this.connections;
    const { group } = this.options;
    const committing = writer.sharing(lock).write<Row>(...write);
    const writing = committing.then(({ result, warning, session }) => {
      const hasWritten = Boolean(result.rowCount);
      if (hasWritten && warning === undefined) return result.rows;
      // A commit that wrote nothing has not waited for the standby, and one with a warning may have stopped waiting.
      return writer.use(async (opened) => {
        // A new connection may lead to another server, where a barrier proves nothing about this write.
        if (opened.session !== session) throw new Error('the connection was closed before the write was confirmed');
        const { rows } = hasWritten ? result : await session.query<Row>(otherwise.text, [...(otherwise.values ?? [])]);
        await passBarrier(session, this.tables, group);
        return rows;
      });
    });
    return writing.catch(async (error: unknown) => {
      if (!(await committing.then(() => false, hadNoEffect))) return this.explain(error);
      throw new WriteRefusedError(explainMissingTable(error, this.tables.schema) as Error);
    });
  }

  private appended(slot: number, isQuiet = false): void {
    this.durable.note(slot);
    if (isQuiet) this.shared.notifications.announceLater(this.notified);
    else this.shared.notifications.announce(this.notified);
  }

  private reportingLoss<Result>(call: Promise<Result>): Promise<Result> {
    return call.catch((error: unknown) => Promise.reject(explainMissingTable(error, this.tables.schema)));
  }

  /**
   * Rethrows an error with its likely cause. A commit that is waiting for a standby otherwise looks like an
   * unresponsive server.
   */
  private async explain(error: unknown): Promise<never> {
    const finding = awaitedStandby(this.connections.reader).catch(() => undefined);
    const limit =
      this.shared.primary.isPooled || this.options.onlyJobs ? [sleep(explanationMs, undefined, { ref: false })] : [];
    const why = await Promise.race([finding, ...limit]);
    if (why === undefined) throw explainMissingTable(error, this.tables.schema);
    throw new Error(`${why}: ${(error as Error).message}`, { cause: error });
  }

  private async ensureDurable(slots: readonly Slot[]): Promise<void> {
    if (!this.shared.primary.isPooled) await this.durable.awaitNotification(slots);
    if (this.durable.cover(slots)) return;
    const { group } = this.options;
    this.durable.note(await passBarrier(this.connections.reader.sharing(`${group} barrier`), this.tables, group));
  }
}
