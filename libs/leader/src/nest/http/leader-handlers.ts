import { NotFoundException } from '@nestjs/common';
import type { GroupMember } from '../../primitives/member.js';
import { type Measurements, parseMeasurements } from '../../wire/calls/measurements.js';
import { InvalidCallError, parseCall } from '../../wire/calls/parse-call.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import type { ReplicaFitness, ReplicaStatus } from '../hosting/replica-status.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import {
  type LeaderHint,
  type Nomination,
  type TransferRequest,
  namedGroup,
  parseMemberChange,
  requestedGroup,
} from './requests.js';
import { problemDetails } from './problem-details.js';
import { publicObstacle } from './public-text.js';

/**
 * The response to `POST /leader/nominations`, `/leader/hints` and `/leader/transfers`: whether this replica accepted
 * the request, and its own view of the group.
 */
interface HintResponse {
  readonly id: string;
  readonly accepted: boolean;
  readonly why: string | null;
  readonly term: number;
  readonly role: string;
  readonly leader: ReplicaStatus['leader'];
}

interface MembersResponse {
  readonly group: string;
  readonly members: readonly GroupMember[];
}

/** Handles the routes for status, snapshots, leadership and membership, which directories, operators and other members call. */
export class LeaderHandlers {
  constructor(private readonly groups: LeaderGroups) {}

  status(name?: string): ReplicaStatus {
    const group = namedGroup(this.groups, name);
    const status = group.status();
    return group.config.auth === 'none' ? { ...status, obstacle: publicObstacle(status.obstacle) } : status;
  }

  async fitness(name?: string): Promise<ReplicaFitness> {
    const group = namedGroup(this.groups, name);
    return group.fitness({ isPublic: group.config.auth === 'none' });
  }

  /** Receives another member's measurements, and responds with this replica's. */
  measurements(group: string | undefined, body: unknown): Measurements {
    const placement = requestedGroup(this.groups, group).replica?.placement;
    if (placement === undefined) throw new NotFoundException(problemDetails(404, 'This member takes no measurements.'));
    return placement.exchange(parseMeasurements(body));
  }

  /**
   * Returns a part of the snapshot that this replica is sending, encoded as Base64. The member that lacks the part
   * requests it.
   */
  snapshotPart(group?: string, name?: string): { readonly base64: string } {
    const bytes = requestedGroup(this.groups, group).replica?.snapshotPart(name ?? '');
    if (bytes === undefined)
      throw new NotFoundException(problemDetails(404, 'No snapshot on this member refers to this part.'));
    return { base64: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64') };
  }

  /**
   * Handles a client's request for an election. The member named as `nominee` starts one, and every other member
   * forgets the leader. A member does neither if it has just received a message from a leader.
   */
  nominate(body: unknown): HintResponse {
    const nomination = parseCall<Nomination>(body, {
      group: 'optionalName',
      observedTerm: 'term',
      nominee: 'name',
      suspect: 'optionalName',
    });
    const group = requestedGroup(this.groups, nomination.group);
    this.checkMember(group, 'nominee', nomination.nominee);
    return respond(group, group.nominated(nomination));
  }

  /**
   * Handles a caller's claim about who the leader is. The claim changes nothing, because a replica follows only a
   * leader that contacts it directly, with a term at least as high as its own. The response shows the caller how its
   * view differs from this replica's.
   */
  hint(body: unknown): HintResponse {
    const hint = parseCall<LeaderHint>(body, { group: 'optionalName', term: 'term', leader: 'name' });
    const group = requestedGroup(this.groups, hint.group);
    this.checkMember(group, 'leader', hint.leader);
    const { term, leader } = group.election.state();
    const why =
      hint.term < term
        ? `this replica is in term ${term}`
        : leader === hint.leader
          ? undefined
          : `this replica has received no message from leader ${hint.leader}`;
    return respond(group, why);
  }

  /** Transfers leadership, and responds when another member has become the leader. */
  async transfer(body: unknown): Promise<HintResponse> {
    const { group: name, to } = parseCall<TransferRequest>(body ?? {}, { group: 'optionalName', to: 'optionalName' });
    const group = requestedGroup(this.groups, name);
    if (to !== undefined) this.checkMember(group, 'to', to);
    await group.election.transferLeadership(to);
    return respond(group, undefined);
  }

  /** Returns the members according to this replica's log. */
  members(group?: string): MembersResponse {
    return membersOf(requestedGroup(this.groups, group));
  }

  /**
   * Changes the membership, and responds with the new members once the change is committed. Replicas other than the
   * leader respond with 421.
   */
  async changeMembers(body: unknown): Promise<MembersResponse> {
    const { group: name, change, id, url = '', priority = 0 } = parseMemberChange(body);
    const group = requestedGroup(this.groups, name);
    if (change === 'addLearner') await group.membership.addLearner({ id, url, priority });
    else await group.membership[change](id);
    return membersOf(group);
  }

  private checkMember(group: HostedGroup, property: string, id: string): void {
    const members = group.replica?.members ?? group.config.members;
    if (!members.some((member) => member.id === id))
      throw new InvalidCallError(`${property}: not a member of group ${group.config.name}`);
  }
}

function respond(group: HostedGroup, why: string | undefined): HintResponse {
  const { id, term, role, leader } = group.status();
  return { id, accepted: why === undefined, why: why ?? null, term, role, leader };
}

function membersOf(group: HostedGroup): MembersResponse {
  return { group: group.config.name, members: group.membership.members() };
}
