import { readdir } from 'node:fs/promises';
import { Injectable, Logger, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { LeaderGroups, LeaderHealthIndicator } from '@quorumkit/leader';
import { Readiness } from '@toystore/service';
import { removeLossMarker, writeLossMarker } from './loss-marker.js';

const intervalMs = 500;

/**
 * After this many checks, a leader that has lost its files at the same time has stepped down. A leader that is still in
 * contact therefore has its files.
 */
const checksUntilSettled = 8;

const advice =
  'the files of its log were deleted, moved or replaced. If the store no longer accepts orders, stop no process, because the data may exist only in memory: export the store now, and import the file into a new folder (docs/store/backup.md). Otherwise, rebuild this member (docs/store/runbook.md#rebuild-a-member)';

/**
 * Reports in readiness and in the log that this member's log files have disappeared. Unless its group continues without
 * it, the monitor also leaves a marker that prevents the next start from opening an empty store.
 */
@Injectable()
export class LostFilesMonitor implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger(LostFilesMonitor.name);
  /** Undefined if the log is not in the data folder, as with PostgreSQL or etcd. */
  private dataDir: string | undefined;
  private timer: NodeJS.Timeout | undefined;
  private checksSinceLoss = 0;
  private hasGroupContinued = false;
  private isMarked = false;
  private marking: Promise<void> = Promise.resolve();

  constructor(
    private readonly groups: LeaderGroups,
    private readonly health: LeaderHealthIndicator,
    private readonly readiness: Readiness,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const config = this.groups.all[0]?.config;
    if (config === undefined || config.sharedLog !== undefined || !(await hasSegments(config.dataDir))) return;
    this.dataDir = config.dataDir;
    this.readiness.register('files', () => (this.isMissing ? { ready: false, reason: advice } : { ready: true }));
    this.timer = setInterval(() => this.check(), intervalMs).unref();
  }

  async onModuleDestroy(): Promise<void> {
    clearInterval(this.timer);
    if (this.dataDir === undefined) return;
    // The log store may not have noticed a deletion that has just happened.
    const isLost = this.isMissing || !(await hasSegments(this.dataDir));
    if (isLost && !this.hasGroupContinued) this.mark(writeLossMarker);
    await this.marking;
  }

  private get isMissing(): boolean {
    return this.health.check()[0]?.storage === 'missing';
  }

  private check(): void {
    this.checksSinceLoss = this.isMissing ? this.checksSinceLoss + 1 : 0;
    if (this.checksSinceLoss === 1) this.logger.error(`This member cannot store anything: ${advice}.`);
    const isLost = this.checksSinceLoss > 0;
    const hasLeader = this.health.check()[0]?.hasQuorum === true;
    this.hasGroupContinued =
      isLost && (this.hasGroupContinued || (hasLeader && this.checksSinceLoss >= checksUntilSettled));
    const needsMarker = isLost && !this.hasGroupContinued && (this.isMarked || !hasLeader);
    if (needsMarker === this.isMarked) return;
    this.isMarked = needsMarker;
    this.mark(needsMarker ? writeLossMarker : removeLossMarker);
  }

  private mark(change: (dataDir: string) => Promise<void>): void {
    this.marking = this.marking
      .then(() => change(this.dataDir as string))
      .catch((error: unknown) =>
        this.logger.warn(`The loss of the log cannot be recorded for the next start: ${String(error)}`),
      );
  }
}

async function hasSegments(dataDir: string): Promise<boolean> {
  try {
    return (await readdir(dataDir)).some((name) => name.endsWith('.wal'));
  } catch (error) {
    // Any other error does not prove that the files are gone.
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}
