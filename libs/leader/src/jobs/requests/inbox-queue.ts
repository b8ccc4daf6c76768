import type { Inbox, InboxCursor, InboxRow, TakenRows } from '../../log-store/inbox.js';
import type { TimedRequest } from '../core/job-request.js';
import { recordName, targetOf } from '../core/record-name.js';
import { RoundRobinQueue } from '../scheduling/round-robin-queue.js';
import { decodeInboxRow } from './inbox-record.js';

/** These limits bound the size of one log entry, and how long building it blocks the event loop. */
const takenRowsMax = 500;
const takenBytesMax = 128 * 1024;
/** A refresh fetches about this many rows, so that jobs can start in between. */
const rowsPerRefresh = 2000;
/** A one-off run that is due within this time is applied ahead of other rows. */
const urgentMs = 5000;

interface WaitingRow {
  readonly position: number;
  readonly request: TimedRequest;
  readonly bytes: number;
}

/** The rows of the inbox that one log entry applies. */
export interface Take extends TakenRows {
  readonly requests: readonly TimedRequest[];
  /** The names of the records for which no further row is waiting. */
  readonly settled: ReadonlySet<string>;
}

export interface InboxQueuePorts {
  epochMs(): number;
  /** The rows that a read finds now were committed after this time, whatever they state. */
  committedAfter(): number;
  /** Called when a record may no longer have to wait, although no row for it was taken. */
  released(name: string): void;
}

/**
 * The committed rows of the inbox that the leader has read but not applied. Requests for different records do not
 * depend on each other, so a large backlog delays only the records that it concerns, and those go first when needed.
 */
export class InboxQueue {
  private readonly rows = new Map<string, WaitingRow[]>();
  /** The name of each row's record, by position. */
  private readonly names = new Map<number, string>();
  private readonly urgent = new RoundRobinQueue();
  /** These go ahead of the rows of transactions, which can be many. */
  private readonly plain = new RoundRobinQueue();
  private readonly all = new RoundRobinQueue();
  private cursor: InboxCursor | undefined;
  /** The positions of the rows that have been found but not fetched, oldest read first. */
  private unread = new Set<number>();
  private committedAfter = 0;
  /** The schedules that wait because an unread row, or one that was moved into the log, may concern them. */
  private readonly stalled = new Set<string>();
  /** The positions of a take that has failed, because another process has moved some of them. */
  private doubtful: readonly number[] = [];
  /** Whether the last refresh could use the inbox. */
  isUsable = false;
  /** Whether the last pass has left unread rows. They may concern any schedule, but no job itself. */
  isReading = false;

  constructor(private readonly ports: InboxQueuePorts) {}

  /** Returns whether rows for this record may be waiting, and if so, has them taken soon. */
  expedite(name: string): boolean {
    if (this.isReading && targetOf(name).id !== undefined) this.stalled.add(name);
    if (this.rows.has(name)) this.urgent.add(name, 0);
    return this.rows.has(name) || this.stalled.has(name);
  }

  /**
   * Adds the newly committed rows, and returns the result of a `readLog` that began after they were read. That usually
   * costs no additional round trip.
   */
  async refresh<Result>(inbox: Inbox, readLog: () => Promise<Result>): Promise<Result> {
    const { doubtful } = this;
    const [page, remaining, result] = await Promise.all([
      inbox.read({ after: this.cursor }),
      doubtful.length > 0 ? inbox.read({ positions: doubtful }) : undefined,
      readLog(),
    ]);
    const isSameServer = page.cursor.server === this.cursor?.server;
    const present = new Set(remaining?.positions);
    const gone = isSameServer ? doubtful.filter((position) => !present.has(position)) : [...this.names.keys()];
    for (const name of this.remove(gone)) this.stalled.add(name);
    if (!isSameServer) this.unread = new Set();
    const wasReading = this.unread.size > 0;
    if (!wasReading) this.committedAfter = this.ports.committedAfter();
    for (const position of page.positions) if (!this.names.has(position)) this.unread.add(position);
    [this.cursor, this.doubtful, this.isUsable] = [page.cursor, [], inbox.isUsable];
    if (!wasReading) this.add(page.rows);
    const needsFetch = this.unread.size > 0;
    if (needsFetch) await this.fetch(inbox);
    // More such rows are likely to follow, and behind a pooler only a poll finds them.
    if (inbox.isPooled && !this.urgent.isEmpty) inbox.announce();
    return isSameServer && !needsFetch ? result : readLog();
  }

  /** Call it when the log has been applied as far as the last `refresh` has read it. */
  passEnded(): void {
    this.isReading = this.unread.size > 0;
    if (this.isReading) return;
    for (const name of this.stalled) this.ports.released(name);
    this.stalled.clear();
  }

  private async fetch(inbox: Inbox): Promise<void> {
    const asked = this.unread.values().take(rowsPerRefresh).toArray();
    const { positions, rows, cursor } = await inbox.read({ positions: asked });
    // The next refresh starts over.
    if (cursor.server !== this.cursor?.server) return;
    const present = new Set(positions);
    for (const position of asked) if (!present.has(position)) this.unread.delete(position);
    this.add(rows);
  }

  /** Chooses the rows for the next entry. They stay in the queue until `taken`. */
  next(): Take | undefined {
    if (this.isReading) return undefined;
    const chosen: WaitingRow[] = [];
    const settled = new Set<string>();
    let bytes = 0;
    const hasRoom = (): boolean => chosen.length < takenRowsMax && bytes < takenBytesMax;
    for (let name; hasRoom() && (name = this.urgent.next() ?? this.plain.next() ?? this.all.next()) !== undefined;) {
      const rows = this.rows.get(name) as WaitingRow[];
      const before = chosen.length;
      for (const row of rows.values().filter(hasRoom)) {
        chosen.push(row);
        bytes += row.bytes;
      }
      if (chosen.length - before < rows.length) break;
      settled.add(name);
      this.dequeue(name);
    }
    if (chosen.length === 0) return undefined;
    const [positions, requests] = [chosen.map(({ position }) => position), chosen.map(({ request }) => request)];
    return { server: this.cursor?.server ?? '', positions, requests, settled };
  }

  /** Returns whether more rows are waiting. */
  taken({ positions }: Take): boolean {
    this.remove(positions);
    return this.rows.size > 0;
  }

  failed({ positions, settled }: Take): void {
    this.doubtful = positions;
    for (const name of settled) this.urgent.add(name, 0);
  }

  private add(rows: readonly InboxRow[]): void {
    const now = this.ports.epochMs();
    for (const row of rows.filter(({ position }) => this.unread.delete(position))) {
      const { position, request, calledAt, isPlain } = decodeInboxRow(row);
      const name = recordName(request);
      const storedAt = Math.max(calledAt, this.committedAfter);
      this.rows.getOrInsert(name, []).push({ position, request: { ...request, storedAt }, bytes: row.record.length });
      this.names.set(position, name);
      this.all.add(name, 0);
      if (isPlain) this.plain.add(name, 0);
      // The request has not been validated yet.
      const schedule = request.kind === 'schedule' ? request.schedule : undefined;
      if (schedule?.kind === 'once' && schedule.at <= now + urgentMs) this.urgent.add(name, 0);
    }
  }

  private dequeue(name: string): void {
    for (const queue of [this.urgent, this.plain, this.all]) queue.delete(name);
  }

  /** Returns the names of the rows' records. */
  private remove(positions: readonly number[]): ReadonlySet<string> {
    const names = new Set(positions.flatMap((position) => this.names.get(position) ?? []));
    for (const position of positions) this.names.delete(position);
    for (const name of names) {
      const rows = this.rows.get(name)?.filter(({ position }) => this.names.has(position)) ?? [];
      this.rows.set(name, rows);
      if (rows.length > 0) continue;
      this.rows.delete(name);
      this.dequeue(name);
    }
    return names;
  }
}
