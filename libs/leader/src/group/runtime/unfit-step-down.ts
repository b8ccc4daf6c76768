import type { Fitness } from '../election/fitness.js';
import type { GroupReplica } from './group-replica.js';
import { handOverLeadership } from './hand-over.js';

/** How often each member calls its own `@FitToLead` methods. */
const intervalMs = 1000;

/**
 * Implements `@FitToLead` for engines whose members do not know each other. The leader cannot look for a fit successor
 * there, so each member checks its own application. An unfit member does not seek leadership, and gives it up if it is
 * the leader.
 */
export class UnfitStepDown {
  private checkStartedAt = -Infinity;
  private isChecking = false;
  private unfitReason: string | undefined;

  constructor(
    private readonly replica: GroupReplica,
    private readonly fitness: Fitness,
  ) {}

  /** Whether the last check failed. */
  get isUnfit(): boolean {
    return this.unfitReason !== undefined;
  }

  /** Keeps the replica from leading until its `@FitToLead` checks first pass. Call it before its driver starts. */
  begin(): void {
    if (this.fitness.hasChecks) this.replica.running.setUnfit?.(true);
  }

  /** Runs the application's `@FitToLead` checks if they are due. Call it frequently. */
  consider(): void {
    const { replica } = this;
    const now = replica.ports.clock.now();
    if (!this.fitness.hasChecks || this.isChecking || now - this.checkStartedAt < intervalMs) return;
    if (replica.status === undefined || replica.running.setUnfit === undefined) return;
    this.isChecking = true;
    this.checkStartedAt = now;
    this.check()
      .catch((error: unknown) =>
        replica.user.observer.problem?.('leadership could not be given up (the application is not fit to lead)', error),
      )
      .finally(() => (this.isChecking = false));
  }

  private async check(): Promise<void> {
    const { replica } = this;
    const unfitReason = await this.fitness.unfitReason();
    if (replica.status === undefined) return;
    if (unfitReason !== this.unfitReason) replica.user.observer.fitness?.(unfitReason);
    this.unfitReason = unfitReason;
    if (unfitReason !== undefined && replica.status.role === 'leader')
      await handOverLeadership(replica, undefined, 'unfit');
    if (replica.status !== undefined) replica.running.setUnfit?.(unfitReason !== undefined);
  }
}
