import type { ReplicaId } from '@quorumkit/raft';
import type { MembershipChange } from '@quorumkit/raft/internal';
import { MembershipRefusedError } from '../../primitives/errors/leader-errors.js';
import { membersProblems } from '../options/parse-group-options.js';
import { type GroupReplica, requireOpen } from '../runtime/group-replica.js';
import { type ChangeOptions, Membership } from './membership.js';
import type { GroupMember } from '../../primitives/member.js';

export class GroupMembership extends Membership {
  constructor(
    private readonly replica: () => GroupReplica | undefined,
    private readonly group: string,
  ) {
    super();
  }

  members(): readonly GroupMember[] {
    return requireOpen(this.replica(), this.group).members;
  }

  addLearner({ id, url, priority }: Omit<GroupMember, 'kind'>, options?: ChangeOptions): Promise<void> {
    const problems = membersProblems([{ id, url, priority }]).map((problem) => problem.replace('members[0].', ''));
    if (this.replica()?.config.isClosed === true)
      problems.push(
        'members call each other, so restart this one with LEADER_SECRET, and give the new one the same secret',
      );
    if (problems.length > 0) return Promise.reject(new MembershipRefusedError('impossible', problems.join('; ')));
    const context = url.replace(/\/$/, '');
    return this.change({ kind: 'addLearner', member: id as ReplicaId, priority, context }, options);
  }

  promote(id: string, options?: ChangeOptions): Promise<void> {
    return this.change({ kind: 'promote', member: id as ReplicaId }, options);
  }

  demote(id: string, options?: ChangeOptions): Promise<void> {
    return this.change({ kind: 'demote', member: id as ReplicaId }, options);
  }

  remove(id: string, options?: ChangeOptions): Promise<void> {
    return this.change({ kind: 'remove', member: id as ReplicaId }, options);
  }

  private async change(change: MembershipChange, { deadline }: ChangeOptions = {}): Promise<void> {
    const replica = requireOpen(this.replica(), this.group);
    await replica.changeMembers(change, deadline ?? replica.ports.clock.now() + replica.config.limits.deadlineMs);
  }
}
