import type { Election } from '../../group/election/election.js';
import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { longWaitSeconds, warnOfLongWait } from './long-waits.js';
import { waitUnlessServerFails } from './server-waits.js';

interface StoppingGroup {
  readonly replica: GroupReplica | undefined;
  readonly election: Election;
}

type Report = (what: string, error: unknown) => void;

/** Runs the shutdown steps of one group that precede stopping its replica. */
export class GroupShutdown {
  /** Tasks that must run before this process gives up leadership. */
  readonly before: (() => Promise<void>)[] = [];
  /** Functions that wait for running jobs to finish. They are called after leadership has been handed over. */
  readonly after: (() => Promise<void>)[] = [];
  private handedOver: Promise<void> | undefined;

  constructor(
    private readonly group: StoppingGroup,
    private readonly isServerOptional: () => boolean,
  ) {}

  get hasBegun(): boolean {
    return this.handedOver !== undefined;
  }

  /** Hands over leadership and waits for pending work. Later calls return the promise of the first call. */
  handOver(report: Report): Promise<void> {
    this.handedOver ??= this.handOverOnce(report);
    return this.handedOver;
  }

  private async handOverOnce(report: Report): Promise<void> {
    for (const work of this.before) {
      const endWait = warnOfLongWait(() =>
        report('the shutdown is still waiting', new Error(`a beforeHandOver task has run for ${longWaitSeconds} s`)),
      );
      await work().catch((error: unknown) => report('a task that runs before the shutdown failed', error));
      endWait();
    }
    const { replica } = this.group;
    if (replica?.isOpen !== true) return;
    const term = replica.status?.term;
    const wait = (step = Promise.resolve()): Promise<void> =>
      this.isServerOptional() ? waitUnlessServerFails(step, this.group.replica ?? replica) : step;
    replica.stopServing();
    await wait(this.passOn(replica, report));
    await Promise.all(this.after.map((finished) => finished()));
    await wait(replica.extension.finish?.());
    // The replica has been replaced if the server has lost writes in the meantime.
    const current = this.group.replica ?? replica;
    // While its jobs finished, this process may have been re-elected because no member took over. Hand over again.
    if (current !== replica || current.status?.term !== term) await wait(this.passOn(current, report));
    current.quiesce();
    await current.idle(replica.ports.clock.now() + replica.config.limits.handoverGraceMs);
  }

  private async passOn(replica: GroupReplica, report: Report): Promise<void> {
    if (replica.status?.role !== 'leader') return;
    if (replica.running.isSole) return replica.leadership.release();
    await this.group.election
      .transferLeadership()
      .catch((error: unknown) => report('leadership could not be handed over before the shutdown', error));
  }
}
