import { Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { Interval, SchedulerRegistry } from '@nestjs/schedule';
import { type Leader, LeaderDirectory } from '@quorumkit/leader';
import { JsonLogger, Readiness } from '@toystore/service';
import { type FrontendConfig, frontendConfig, heartbeatIntervalMsDefault } from '../config/frontend.config.js';
import { leaderReadiness } from './leader-readiness.js';
import { findMissedLeader, type MissedLeader } from './missed-leader.js';

export const heartbeatName = 'leader-heartbeat';

/**
 * Tracks the leader of the order replicas. `LeaderDirectory` finds the leader, or asks a replica to start an election,
 * at startup, after every failed heartbeat, and as soon as a request fails on a dead connection.
 */
@Injectable()
export class LeaderWatch implements OnApplicationBootstrap {
  /** The leader that a majority follows, as of the last heartbeat or failed call; undefined while there is none. */
  leader: Leader | undefined;
  /** A working leader that this frontend cannot use. It is looked for only while `leader` is undefined. */
  missedLeader: MissedLeader | undefined;
  /** Whether a leader was ever found. The frontend stays ready after losing it, as requests wait for the next one. */
  hasFoundLeader = false;
  /** Before the first heartbeat, a missing leader may only mean that discovery has not finished. */
  hasHeartbeatStarted = false;
  private isHeartbeatRunning = false;

  constructor(
    private readonly directory: LeaderDirectory,
    private readonly scheduler: SchedulerRegistry,
    private readonly readiness: Readiness,
    private readonly logger: JsonLogger,
    @Inject(frontendConfig.KEY) private readonly config: Pick<FrontendConfig, 'heartbeatIntervalMs'>,
  ) {}

  onApplicationBootstrap(): void {
    this.readiness.register('leader', () => leaderReadiness(this));
    this.directory.leader$().subscribe((leader) => {
      this.leader = leader;
      this.missedLeader = undefined;
      if (leader) this.hasFoundLeader = true;
      this.logger.write('info', leader ? 'leader known' : 'leader unknown', { leader: leader?.id, term: leader?.term });
    });
    this.directory.start();

    // A decorator cannot read the configuration, so the job's timer is replaced here if HEARTBEAT_INTERVAL_MS differs
    // from the default.
    const { heartbeatIntervalMs } = this.config;
    if (heartbeatIntervalMs === heartbeatIntervalMsDefault) return;
    this.scheduler.deleteInterval(heartbeatName);
    this.scheduler.addInterval(
      heartbeatName,
      setInterval(() => void this.heartbeat(), heartbeatIntervalMs),
    );
  }

  /** Checks the leader, and starts an election if it does not respond. Heartbeats do not overlap. */
  @Interval(heartbeatName, heartbeatIntervalMsDefault)
  async heartbeat(): Promise<void> {
    this.hasHeartbeatStarted = true;
    if (this.isHeartbeatRunning) return;
    this.isHeartbeatRunning = true;
    await this.directory.checkLeader();
    if (this.leader === undefined) await this.lookForMissedLeader();
    this.isHeartbeatRunning = false;
  }

  private async lookForMissedLeader(): Promise<void> {
    const reports = await this.directory.survey();
    const missed = findMissedLeader(reports, this.missedLeader, performance.now());
    // The cause contains internal addresses, so it stays out of the public readiness report.
    if (missed?.isConfirmed && !this.missedLeader?.isConfirmed)
      this.logger.write('warn', 'this frontend cannot use the order leader', { leader: missed.id, why: missed.why });
    this.missedLeader = missed;
  }
}
