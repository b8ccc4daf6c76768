import { setTimeout as sleep } from 'node:timers/promises';
import type { PostgresTables } from './postgres-tables.js';
import type { PrimarySession } from './primary-session.js';
import type { Queries } from './server-settings.js';
import type { Statement, Value } from './statement-batch.js';

/** The `NOTIFY` channel that announces durable appends. A payload names a log and its last durable position. */
const durableChannel = 'quorumkit_kept';
/** The minimum interval between announcements in ms. The appends in between share the next one. */
const notifyEveryMs = 5;
/** How long the announcement of an append that no caller awaits is delayed, in ms. */
const quietMs = 250;
/** The poll interval in ms right after a request or report, when a caller is likely to wait for a result. */
const pollMsMin = 15;
/** The poll interval in ms of an idle process that receives requests and reports, which only a leader does. */
const receivingPollMs = 800;
/** The poll interval in ms of any other idle process. Members also poll their group's log themselves. */
const idlePollMs = 30_000;
/** For how long after a request or report a group's appends count as awaited, in ms. */
const awaitedMs = 2000;
/** How long a log that is being closed waits for its last announcement, in ms. */
const closeMsMax = 1000;

/** An open log, as seen by `AppendNotifications`. */
export interface NotifiedLog {
  readonly tables: PostgresTables;
  readonly name: string;
  /** The callbacks to call when the log may have grown. */
  readonly wakes: ReadonlySet<() => void>;
  /** The position of the last append that is known to be durable. */
  readonly durable: { readonly newest: number; note(slot: number): void };
  readonly inbox?: { changeProbe(firstParameter: number): Statement | undefined };
}

/**
 * Announces the appends of this process, and detects those of others. A direct connection uses `LISTEN`. Through a
 * pooler, one query polls the ends of all followed logs, at an interval that grows while nothing happens.
 */
export class AppendNotifications {
  /** The open logs, each with what the last poll has seen of it. */
  private readonly logs = new Map<NotifiedLog, string>();
  private readonly delayed = new Map<NotifiedLog, NodeJS.Timeout>();
  private readonly unannounced = new Set<NotifiedLog>();
  /** The side logs to which this process has appended while it was their reader. */
  private readonly withheld = new WeakSet<NotifiedLog>();
  private announcedAt = -Infinity;
  private lastAnnouncement: Promise<unknown> = Promise.resolve();
  private activeAt = -Infinity;
  private timer: NodeJS.Timeout | undefined;
  /** When the timer fires. It is -Infinity during a poll, and Infinity if none is planned. */
  private pollAt = Infinity;

  constructor(private readonly server: Queries & { isPooled(): boolean }) {}

  add(log: NotifiedLog): void {
    this.logs.set(log, '');
  }

  /** Waits until the last request or report has been announced, because the leader rarely polls for those. */
  async delete(log: NotifiedLog): Promise<void> {
    this.logs.delete(log);
    clearTimeout(this.delayed.get(log));
    this.delayed.delete(log);
    if (isSideLog(log)) await Promise.race([this.lastAnnouncement, sleep(closeMsMax, undefined, { ref: false })]);
  }

  close(): void {
    clearTimeout(this.timer);
  }

  async listen({ session, isPooled }: PrimarySession): Promise<void> {
    if (isPooled) return this.pollLater();
    session.client.on('notification', ({ payload = '' }) => {
      for (const log of this.logs.keys()) {
        if (!payload.startsWith(prefixOf(log))) continue;
        log.durable.note(Number(payload.slice(prefixOf(log).length)));
        wake(log);
      }
    });
    await session.configure(`LISTEN ${durableChannel}`);
    // Notifications are missed while there is no connection. A woken reader opens a new one.
    const wakeAll = (): void => this.followed.forEach(wake);
    session.client.once('end', wakeAll);
    wakeAll();
  }

  /** Through a pooler, polls more often for a while, because another process is likely to append soon. */
  expectAppends(): void {
    this.activeAt = performance.now();
    if (this.server.isPooled()) this.pollLater();
  }

  /** `NOTIFY` never runs in an append's transaction, where it would hold a server-wide lock during the commit. */
  announce(log: NotifiedLog): void {
    clearTimeout(this.delayed.get(log));
    this.delayed.delete(log);
    if (isSideLog(log)) this.expectAppends();
    // Only the leader follows a side log, and it wakes its own reader with `SideLog.grew`.
    if (isSideLog(log) && log.wakes.size > 0) return void this.withheld.add(log);
    // Behind a pooler, only members with a direct connection would receive it, so an idle group saves the statement.
    if (this.server.isPooled() && performance.now() > this.activeAt + awaitedMs) return;
    if (this.unannounced.size === 0) {
      const delayMs = this.announcedAt + notifyEveryMs - performance.now();
      this.lastAnnouncement = (delayMs > 0 ? sleep(delayMs) : Promise.resolve()).then(() => this.notifyAll());
    }
    this.unannounced.add(log);
  }

  announceLater(log: NotifiedLog): void {
    this.delayed.getOrInsertComputed(log, () => setTimeout(() => this.announce(log), quietMs).unref());
  }

  /** Announces the appends that this process meant to read itself, because another may already have been the leader. */
  unfollowed(log: NotifiedLog): void {
    if (this.withheld.delete(log)) this.announce(log);
  }

  /** A notification is only a hint, so it need not be durable and may fail. A member that misses it polls the log. */
  private notifyAll(): Promise<unknown> {
    const text = `SELECT pg_notify($1, $2), set_config('synchronous_commit', 'off', true)`;
    const logs = [...this.unannounced];
    this.unannounced.clear();
    this.announcedAt = performance.now();
    const payloads = logs.map((log) => `${prefixOf(log)}${log.durable.newest}`);
    return Promise.allSettled(payloads.map((payload) => this.server.query(text, [durableChannel, payload])));
  }

  private get followed(): readonly NotifiedLog[] {
    return [...this.logs.keys()].filter(({ wakes }) => wakes.size > 0);
  }

  private pollLater(): void {
    const { followed } = this;
    const now = performance.now();
    const pollMsMax = followed.some(isSideLog) ? receivingPollMs : idlePollMs;
    const delayMs = Math.min(Math.max((now - this.activeAt) / 3, pollMsMin), pollMsMax);
    if (followed.length === 0 || now + delayMs >= this.pollAt) return;
    clearTimeout(this.timer);
    this.pollAt = now + delayMs;
    this.timer = setTimeout(() => {
      this.pollAt = -Infinity;
      // A failure is ignored, because the logs' own reads report it.
      void Promise.allSettled([this.poll(this.followed)]).then(() => {
        this.pollAt = Infinity;
        if (this.server.isPooled()) this.pollLater();
      });
    }, delayMs).unref();
  }

  private async poll(logs: readonly NotifiedLog[]): Promise<void> {
    if (logs.length === 0) return;
    const values: Value[] = [];
    const ends = logs.map(({ tables, name, inbox }, at) => {
      const end = `(SELECT max(slot) FROM ${tables.log} WHERE name = $${values.push(name)})`;
      const rows = inbox?.changeProbe(values.length + 1);
      values.push(...(rows?.values ?? []));
      return `concat(${end}, ' ', ${rows?.text ?? `''`}) AS "${at}"`;
    });
    const { rows } = await this.server.query<Record<number, string>>(`SELECT ${ends.join(', ')}`, values);
    for (const [at, log] of logs.entries()) {
      const [seen, end = ''] = [this.logs.get(log), rows[0]?.[at]];
      if (seen === undefined || seen === end) continue;
      this.logs.set(log, end);
      // New rows of the inbox do not count, because frequent polls would make the leader take them a few at a time.
      if (isSideLog(log) && Number.parseInt(seen) !== Number.parseInt(end)) this.activeAt = performance.now();
      wake(log);
    }
  }
}

/** The prefix includes the table's qualified name, because other schemas may have groups with the same name. */
function prefixOf({ tables, name }: NotifiedLog): string {
  return `${tables.log} ${name} `;
}

/** A group's name has no dot, unlike that of an additional log such as `jobs.requests`. */
export function isSideLog({ name }: { readonly name: string }): boolean {
  return name.includes('.');
}

function wake({ wakes }: NotifiedLog): void {
  for (const each of wakes) each();
}
