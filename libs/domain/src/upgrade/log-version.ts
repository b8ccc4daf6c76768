import { type OnApplicationBootstrap, type OnModuleDestroy, type Provider } from '@nestjs/common';
import { type HostedGroup, LeaderGroups, type ReplicatedLog } from '@quorumkit/leader';
import { logVersionMax } from '@toystore/contracts';

/**
 * Raises the log version. After this entry, the log may contain the features of `version`. A member that does not
 * support that version stops at this entry without changing anything.
 */
export interface VersionCommand {
  readonly kind: 'version';
  readonly version: number;
}

export interface VersionedGroup extends Pick<HostedGroup, 'commandsNeeded' | 'commandsOfOthers'> {
  readonly log: Pick<ReplicatedLog<VersionCommand>, 'propose'>;
}

/** The interval at which the members are queried until all of them support the newest version, in ms. */
const retryIntervalMs = 500;

/**
 * Tracks the format version of a group's log, which determines the kinds of entries that it may contain. The version is
 * raised when a new feature is first used, not when the release is installed. Until then, a downgrade is possible.
 *
 * For a member that does not respond, the version that it last reported is used, so one dead member does not block a
 * new feature. If that member restarts without support for the feature, it stops at the entry that raised the version.
 */
export class LogVersion implements OnApplicationBootstrap, OnModuleDestroy {
  /**
   * The version that each other member last reported, or undefined if it has not responded since this process started.
   */
  private reported = new Map<string, number | undefined>();
  private timer: NodeJS.Timeout | undefined;
  private isStopped = false;

  constructor(private readonly group: VersionedGroup) {}

  /** The format version of the replicated log, according to the entries that this member has applied. */
  get current(): number {
    return this.group.commandsNeeded;
  }

  /**
   * Returns a message that names the members that prevent raising the log to `version`, or undefined if there are none.
   * Never rejects.
   */
  async upgradeBlockerFor(version: number): Promise<string | undefined> {
    if (version <= this.current) return undefined;
    if (version > logVersionMax) return `a leader supports the log only up to version ${logVersionMax}, not ${version}`;
    await this.queryMembers();
    const lacking = [...this.reported]
      .filter(([, known = 0]) => known < version)
      .map(([id, known]) => `${id} ${known === undefined ? 'does not respond' : 'is of an earlier release'}`);
    return lacking.length === 0 ? undefined : lacking.join(', ');
  }

  /**
   * Raises the log to `version`. Only the leader may call it, after `upgradeBlockerFor` has found no obstacle.
   *
   * @throws Any error of `ReplicatedLog.propose`.
   */
  async raiseTo(version: number): Promise<void> {
    if (version > this.current) await this.group.log.propose({ kind: 'version', version }, { needs: version });
  }

  onApplicationBootstrap(): void {
    void this.watchMembers();
  }

  onModuleDestroy(): void {
    this.isStopped = true;
    clearTimeout(this.timer);
  }

  /**
   * Polls the members until all of them support the newest version. Followers poll too, because a follower that takes
   * over from a dead leader can no longer query that leader.
   */
  private async watchMembers(): Promise<void> {
    if ((await this.upgradeBlockerFor(logVersionMax)) === undefined || this.isStopped) return;
    this.timer = setTimeout(() => void this.watchMembers(), retryIntervalMs).unref();
  }

  /** Queries which log versions the other members support. Never rejects. */
  private async queryMembers(): Promise<void> {
    const responses = await this.group.commandsOfOthers();
    this.reported = new Map(responses.map(({ id, commands }) => [id, commands ?? this.reported.get(id)]));
  }
}

export function logVersionProvider(name: string): Provider {
  return {
    provide: LogVersion,
    inject: [LeaderGroups],
    useFactory: (groups: LeaderGroups): LogVersion => {
      const group = groups.find(name);
      if (group === undefined) throw new Error(`The LeaderModule has no group '${name}'.`);
      return new LogVersion(group);
    },
  };
}
