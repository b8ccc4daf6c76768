import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import type { GroupMember } from '../../primitives/member.js';
import { parseMemberChange, requestedGroup } from './requests.js';

interface MembersResponse {
  readonly group: string;
  readonly members: readonly GroupMember[];
}

/** Handles the requests with which operators list or change the members of a group. */
export class MembershipHandlers {
  constructor(private readonly groups: LeaderGroups) {}

  /** Returns the members according to this replica's log. */
  members(group?: string): MembersResponse {
    return respond(requestedGroup(this.groups, group));
  }

  /**
   * Changes the membership, and responds with the new members once the change is committed. Replicas other than the
   * leader respond with 421.
   */
  async change(body: unknown): Promise<MembersResponse> {
    const { group: name, change, id, url = '', priority = 0 } = parseMemberChange(body);
    const group = requestedGroup(this.groups, name);
    if (change === 'addLearner') await group.membership.addLearner({ id, url, priority });
    else await group.membership[change](id);
    return respond(group);
  }
}

function respond(group: HostedGroup): MembersResponse {
  return { group: group.config.name, members: group.membership.members() };
}
