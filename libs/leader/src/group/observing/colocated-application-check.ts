import { anyMember } from '../../wire/calls/member-status.js';
import type { FitnessCheck } from '../election/fitness.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import type { LeaderRef } from '../../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../../primitives/member.js';
import type { GroupReplica } from '../runtime/group-replica.js';
import type { GroupCalls } from './group-calls.js';

const requestTimeoutMs = 2000;
/** How long to wait for the log to show which member is the leader. */
const leaderKnownMs = 5000;
/**
 * How long the application must be down before a script that runs alongside it may become the leader. A restart during
 * a deployment takes less time.
 */
const goneMs = 30_000;

/**
 * A fitness check that keeps a script from leading while it runs alongside its application. It applies to PostgreSQL
 * and etcd, where any process that can reach the server may lead. As the leader, the script would run the application's
 * jobs and interrupt them when it exits.
 *
 * If the application is not running, or has been gone for `goneMs`, this process permanently becomes an ordinary
 * member.
 */
export class ColocatedApplicationCheck implements FitnessCheck {
  private seenAt = -Infinity;
  private isGone = false;

  constructor(
    private readonly replica: () => GroupReplica | undefined,
    private readonly calls: Pick<GroupCalls, 'responds' | 'status' | 'isFit'>,
  ) {}

  get isObserver(): boolean {
    return !this.isGone;
  }

  get name(): string {
    return `the check that this process is not an observer alongside the application at ${this.replica()?.config.self.url}`;
  }

  readonly run = async (): Promise<boolean> => {
    const replica = this.replica();
    if (replica === undefined || this.isGone) return this.isGone;
    const now = (): number => replica.ports.clock.now();
    if (await this.wouldLead(replica)) this.seenAt = now();
    this.isGone = now() - this.seenAt > goneMs;
    return this.isGone;
  };

  private async wouldLead(replica: GroupReplica): Promise<boolean> {
    const { self } = replica.config;
    const anyone = { ...self, id: anyMember };
    if (!(await this.calls.responds(anyone, requestTimeoutMs))) return false;
    const deadline = replica.ports.clock.now() + Math.max(leaderKnownMs, replica.ports.engine.leaderSeenWithinMs ?? 0);
    const isDecided = (): boolean => replica.leaderRef() !== undefined || !replica.isOpen;
    await Promise.allSettled([replica.changes.until(isDecided, deadline, 'a leader')]);
    const leader = replica.leaderRef();
    return leader !== undefined && this.follows(self, leader);
  }

  /** Whether the application responds at this process's URL, has this leader, and is fit to lead. */
  async follows(self: MemberOptions, leader: LeaderRef): Promise<boolean> {
    // If this process's URL has no route prefix, use that of the leader, which runs the same application.
    const url = splitMemberUrl(self.url).path === '' ? self.url + splitMemberUrl(leader.url).path : self.url;
    const reply = await this.calls.status({ ...self, id: anyMember, url }, requestTimeoutMs);
    // Compare the leaders, to rule out a group with the same name whose log is on another server.
    if (reply.kind !== 'status' || reply.status.standalone !== false || reply.status.leader !== leader.id) return false;
    return this.calls.isFit({ ...self, url, id: reply.status.id }, requestTimeoutMs).catch(() => false);
  }
}
