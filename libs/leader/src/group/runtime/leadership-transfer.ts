import type { RaftStatus, ReplicaId } from '@quorumkit/raft';
import type { HandOver, HandOverReason } from '@quorumkit/raft/internal';
import { Fitness } from '../election/fitness.js';
import type { StoreCondition } from '../../log-store/log-store.js';
import type { GroupReplica } from './group-replica.js';
import { handOverLeadership } from './hand-over.js';
import { storeObstacles } from './obstacle.js';
import { RetryPause } from './retry-pause.js';
import type { StepDownReason } from './step-down-reason.js';

/** How often a leader runs its `@FitToLead` checks, and queries those of possible successors while none is fit. */
const fitnessIntervalMs = 1000;

const reasons: Record<HandOverReason, string> = {
  slowDisk: "this member's disk is slow",
  unfit: "this member's application is not fit to lead",
  priority: 'another member has a higher priority',
};

/**
 * Carries out the leadership transfers that the Raft core recommends in `handOverDue`. It checks which applications are
 * fit to lead (`@FitToLead`), and stops the application's leader work *before* leadership moves. A leader that cannot
 * write its log gives up leadership even if there is no successor.
 */
export class LeadershipTransfer {
  storeCondition: StoreCondition = 'writable';
  readonly fitness: Fitness;
  private hasServed = false;
  private checkedAt = -Infinity;
  private yielding = false;
  /** The reason why this application should not lead, from the last check during the current leadership. */
  private unfitReason: string | undefined;
  private checkStartedAt = -Infinity;
  private checkCount = 0;
  // Each reason for a leadership transfer has its own backoff, so that a failed transfer for a slow disk does not delay
  // one for another reason. The Raft core handles the backoff of transfers to a higher-priority member.
  private readonly pauses: Partial<Record<HandOverReason, RetryPause>> = {
    slowDisk: new RetryPause(),
    unfit: new RetryPause(),
  };

  constructor(private readonly replica: GroupReplica) {
    const { config, ports, user } = replica;
    const settings = { clock: ports.clock, timeoutMs: config.limits.fitnessTimeoutMs };
    this.fitness = new Fitness(user.fitness ?? [], settings, ports.builtInChecks);
  }

  statusChanged(before: RaftStatus | undefined, { role }: RaftStatus): void {
    if (role === before?.role) return;
    this.hasServed = false;
    this.unfitReason = undefined;
    this.checkStartedAt = -Infinity;
    for (const pause of Object.values(this.pauses)) pause.reset();
  }

  conditionChanged(condition: StoreCondition): void {
    this.storeCondition = condition;
    this.consider();
  }

  /** Checks whether to transfer leadership, at most once per heartbeat interval. Call it frequently while leading. */
  consider(): void {
    const { replica } = this;
    if (!this.leads() || this.yielding) return;
    if (this.storeCondition !== 'writable') {
      this.giveUp({ reason: 'disk', why: storeObstacles[this.storeCondition].why });
      return;
    }
    const now = replica.ports.clock.now();
    const isReluctant = replica.reluctance !== undefined && !replica.leadership.isReleased;
    if (!(replica.leadership.isServing || isReluctant)) return;
    if (now - this.checkedAt < replica.config.raft.heartbeatIntervalMs) return;
    this.checkedAt = now;
    this.checkOwnFitness(now);
    if (!this.hasServed) {
      // Restart the wait before a member with a higher priority takes over, so that an application that was slow to
      // start serving is not stopped again immediately.
      this.hasServed = true;
      replica.running.postponeTakeover?.();
      return;
    }
    const due = replica.running.handOverDue?.({ isFit: this.unfitReason === undefined && !isReluctant });
    if (due === undefined) return;
    // While backing off after a failed transfer, keep restarting the wait before a higher-priority member takes over.
    if (this.pauses[due.reason]?.isOver(now) === false) replica.running.postponeTakeover?.();
    else this.yieldFor(due);
  }

  private leads(term = this.replica.status?.term): boolean {
    const { status } = this.replica;
    return status?.role === 'leader' && status.term === term;
  }

  private checkOwnFitness(now: number): void {
    const { running, reluctance } = this.replica;
    if (!this.fitness.hasChecks || running.setUnfit !== undefined || reluctance !== undefined) return;
    if (now - this.checkStartedAt < fitnessIntervalMs) return;
    this.checkStartedAt = now;
    void this.isUnfit();
  }

  private async isUnfit(options?: { readonly fresh: boolean }): Promise<boolean> {
    const term = this.replica.status?.term;
    const checkNumber = ++this.checkCount;
    const unfitReason = await this.fitness.unfitReason(options);
    // A late result must not overwrite the result of a check that started after it.
    const isNewest = checkNumber === this.checkCount;
    if (isNewest && this.leads(term) && unfitReason !== this.unfitReason) {
      this.unfitReason = unfitReason;
      this.replica.user.observer.fitness?.(unfitReason);
    }
    return unfitReason !== undefined;
  }

  private yieldFor({ successors, reason }: HandOver): void {
    this.yielding = true;
    this.handOver(successors, reason)
      .catch((error: unknown) => {
        this.pauses[reason]?.failed(this.replica.ports.clock.now());
        this.replica.user.observer.problem?.(`leadership could not be handed over (${reasons[reason]})`, error);
      })
      .finally(() => {
        if (this.leads()) this.replica.running.postponeTakeover?.();
        this.yielding = false;
        this.consider();
      });
  }

  private async handOver(successors: readonly ReplicaId[], reason: HandOverReason): Promise<void> {
    const term = this.replica.status?.term;
    const connected = successors.filter((id) => this.replica.placement?.isPoorlyConnected(id) !== true);
    const successor = await this.firstFit(connected, reason);
    if (!this.leads(term)) return;
    if (successor === undefined) {
      // No successor is fit. A transfer to a higher-priority member is retried after another
      // `priorityTakeoverStableMs`, and any other transfer after this pause.
      this.pauses[reason]?.again(this.replica.ports.clock.now(), fitnessIntervalMs);
      return;
    }
    // Repeat the leader's own `@FitToLead` check before it steps down. If a shared dependency was down, the successor
    // may be fit only because that dependency has since recovered for all members.
    if (reason === 'unfit' && this.replica.reluctance === undefined && !(await this.isUnfit({ fresh: true }))) return;
    // While the fitness checks ran, leadership may have moved and members may have left the group.
    if (this.leads(term) && this.replica.running.status().voters.includes(successor))
      await handOverLeadership(this.replica, successor, reason === 'slowDisk' ? 'disk' : reason, reason);
  }

  /** Returns the first successor whose application is fit to lead. Without `queryFitness`, every member counts as fit. */
  private async firstFit(successors: readonly ReplicaId[], reason: HandOverReason): Promise<ReplicaId | undefined> {
    const { members, ports } = this.replica;
    const { queryFitness } = ports;
    if (queryFitness === undefined) return successors[0];
    const fit = await Promise.all(
      successors.map(async (successor) => {
        const member = members.find(({ id }) => id === successor);
        // A member that takes over because of its higher priority must also declare all of the leader's jobs.
        // Otherwise, it would pass leadership back.
        return member !== undefined && (await queryFitness(member, { jobs: reason === 'priority' }).catch(() => false));
      }),
    );
    return successors.find((_, position) => fit[position]);
  }

  /**
   * Gives up leadership even if the transfer fails. A leader that cannot write its log must acknowledge nothing, and one
   * behind a slow link cannot complete a transfer in time.
   */
  giveUp({ reason, why, to }: { readonly reason: StepDownReason; readonly why: string; readonly to?: string }): void {
    this.yielding = true;
    handOverLeadership(this.replica, to, reason)
      .catch((error: unknown) => {
        this.replica.user.observer.problem?.(`no member took over leadership immediately (${why})`, error);
        this.replica.stepDown(why, reason);
      })
      .finally(() => (this.yielding = false));
  }
}
