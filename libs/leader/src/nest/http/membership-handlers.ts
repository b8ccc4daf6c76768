import { NotFoundException } from '@nestjs/common';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import type { GroupMember } from '../../primitives/member.js';
import { toHttp } from './leader-error-response.js';
import { type MemberChange, parseMemberChange } from './requests.js';

interface MembersResponse {
  readonly group: string;
  readonly members: readonly GroupMember[];
}

/** Handles the requests with which operators list or change the members of a group. */
export class MembershipHandlers {
  constructor(private readonly groups: LeaderGroups) {}

  /** Returns the members according to this replica's log. */
  members(group?: string): MembersResponse {
    return respond(this.find(group));
  }

  /**
   * Changes the membership, and responds with the new members once the change is committed. Replicas other than the
   * leader respond with 421.
   */
  async change(body: unknown): Promise<MembersResponse> {
    const change = parseMemberChange(body);
    const group = this.find(change.group);
    try {
      await carryOut(group, change);
    } catch (error) {
      throw toHttp(error);
    }
    return respond(group);
  }

  private find(name: string | undefined): HostedGroup {
    const group = this.groups.find(name);
    if (group !== undefined) return group;
    throw new NotFoundException({
      type: 'about:blank',
      title: 'Not Found',
      status: 404,
      detail: 'This process has no such group.',
    });
  }
}

function respond(group: HostedGroup): MembersResponse {
  try {
    return { group: group.config.name, members: group.membership.members() };
  } catch (error) {
    throw toHttp(error);
  }
}

function carryOut({ membership }: HostedGroup, { change, id, url, priority }: MemberChange): Promise<void> {
  switch (change) {
    case 'addLearner':
      return membership.addLearner({ id, url: url ?? '', priority: priority ?? 0 });
    case 'promote':
    case 'demote':
    case 'remove':
      return membership[change](id);
  }
}
