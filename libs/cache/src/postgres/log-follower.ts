import { Logger } from '@nestjs/common';

import type { Cancel, Scheduler } from '../calls/scheduler.js';
import { Barrier } from './barrier.js';
import type { Catalog } from './catalog.js';
import { ChangeFeed, checkEveryMs, type ChangeListener } from './change-feed.js';
import { Connection, type CallObserver } from './connection.js';
import type { FollowSettings } from './follow-options.js';
import { Maintenance, needsInstallation } from './maintenance.js';

const maintainEveryMs = 10_000;

/**
 * Follows the change log (the table in which triggers record writes) from startup to shutdown. It polls while the
 * application is idle, reconnects, installs the triggers, and trims the log.
 */
export class LogFollower {
  readonly connection: Connection;
  readonly feed: ChangeFeed;
  readonly barrier: Barrier;
  private readonly maintenance: Maintenance;
  private readonly logger = new Logger('CoherentCache');
  private maintained: { readonly at: number; readonly catalog: Catalog } | undefined;
  private maintaining: Promise<void> | undefined;
  private cancelTimer: Cancel = () => undefined;
  private isReportedDown = false;
  private state: 'starting' | 'running' | 'stopped' = 'starting';

  constructor(
    private readonly settings: FollowSettings,
    listener: ChangeListener,
    private readonly clock: Scheduler & { tick(): number },
    observe: CallObserver,
  ) {
    this.connection = new Connection(settings.connection, observe);
    this.feed = new ChangeFeed(this.connection, settings, listener, () => clock.now());
    this.barrier = new Barrier(() => this.poll(), clock);
    this.maintenance = new Maintenance(this.connection);
  }

  /**
   * Runs the first poll and starts the periodic checks. It never rejects: if the database is unreachable, the
   * application starts and caches nothing.
   */
  async start(): Promise<void> {
    const first = this.feed.catalog;
    await this.barrier.nextPoll();
    if (this.feed.catalog !== first) await this.maintain();
    if (this.state === 'stopped') return;
    this.state = 'running';
    this.report();
    this.scheduleCheck();
  }

  async stop(): Promise<void> {
    if (this.state === 'stopped') return;
    this.state = 'stopped';
    this.cancelTimer();
    this.maintenance.stop();
    await Promise.all([this.barrier.nextPoll(), this.connection.close()]);
  }

  private async poll(): Promise<boolean> {
    if (this.state === 'stopped') return false;
    const isUp = await this.feed.poll();
    if (this.state === 'running') this.report();
    return isUp;
  }

  private report(): void {
    const { failure } = this.feed;
    const { server } = this.connection;
    if (failure !== undefined && !this.isReportedDown)
      this.logger.warn(
        `Cannot follow PostgreSQL at ${server}: ${failure}. Until that is resolved, every request runs its handler`,
      );
    if (failure === undefined && this.isReportedDown) this.logger.log(`Following PostgreSQL at ${server} again`);
    this.isReportedDown = failure !== undefined;
    if (failure === undefined) this.feed.warnOfTables();
  }

  private scheduleCheck(): void {
    this.cancelTimer = this.clock.after(checkEveryMs, () => void this.check());
  }

  private async check(): Promise<void> {
    const before = this.feed.catalog;
    await this.barrier.nextPoll();
    if (this.state === 'stopped') return;
    this.scheduleCheck();
    const { maintained, feed, barrier } = this;
    const isReachable = barrier.isUp || feed.catalog !== before;
    // After the schema was reloaded, install triggers and trim the change log immediately. The exception is a missing
    // change log table: every check then reloads the schema, so maintenance waits for its usual interval.
    const hasChanged =
      maintained === undefined || (maintained.catalog !== feed.catalog && maintained.catalog.facts.hasChangeLog);
    const isDue = hasChanged || this.clock.now() - maintained.at >= maintainEveryMs;
    if (isReachable && isDue) this.maintaining ??= this.maintain().finally(() => (this.maintaining = undefined));
  }

  private async maintain(): Promise<void> {
    const { feed, barrier, maintenance } = this;
    const { catalog } = feed;
    const mustInstall = this.settings.install && needsInstallation(catalog);
    const wasUnsettled = feed.isSchemaChanging || catalog.facts.lacksKey;
    // Do nothing while a dump is being restored, because the restore fails if an object or a row that it is about to
    // create exists. The next check tries again.
    if ((mustInstall || !catalog.facts.isChangeLogCurrent) && (await maintenance.isRestoring({ wasUnsettled }))) return;
    if (mustInstall && (await maintenance.install(catalog))) {
      feed.expireCheck();
      await barrier.nextPoll();
    }
    this.maintained = { at: this.clock.now(), catalog: feed.catalog };
    // Trim the change log even if polls fail, because trimming removes the rows that a database restore added.
    if (!feed.catalog.facts.hasChangeLog) return;
    await maintenance.warnOfBackupRoles();
    await maintenance.trim();
    // Trimming the change log for the first time after PostgreSQL starts makes the next poll empty the cache. Poll now,
    // so that at application startup the cache is emptied before the first request.
    await barrier.nextPoll();
  }
}
