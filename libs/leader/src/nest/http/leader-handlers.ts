import { NotFoundException } from '@nestjs/common';
import type { GroupMember } from '../../primitives/member.js';
import { parseMeasurements } from '../../wire/calls/measurements.js';
import { InvalidCallError, parseCall } from '../../wire/calls/parse-call.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import type { ReplicaStatus } from '../hosting/replica-status.js';
import { serviceCallPath } from '../hosting/service-calls/service-call.js';
import { type RouteHandlers, namedGroup, parseMemberChange, requestedGroup } from './requests.js';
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

/** The routes for status, snapshots, leadership and membership, which directories, operators and other members call. */
export const leaderHandlers: RouteHandlers = {
  'GET /leader/status': ({ groups, query }) => {
    const group = namedGroup(groups, query.group);
    const status = group.status();
    return group.config.auth === 'none' ? { ...status, obstacle: publicObstacle(status.obstacle) } : status;
  },

  'GET /leader/fitness': ({ groups, query }) => {
    const group = namedGroup(groups, query.group);
    return group.fitness({ isPublic: group.config.auth === 'none' });
  },

  /** Receives another member's measurements, and responds with this replica's. */
  'POST /leader/measurements': ({ groups, query, body }) => {
    const placement = requestedGroup(groups, query.group).replica?.placement;
    if (placement === undefined) throw new NotFoundException(problemDetails(404, 'This member takes no measurements.'));
    return placement.exchange(parseMeasurements(body));
  },

  /**
   * Returns a part of the snapshot that this replica is sending, encoded as Base64. The member that lacks the part
   * requests it.
   */
  'GET /leader/snapshot-part': ({ groups, query }) => {
    const bytes = requestedGroup(groups, query.group).replica?.snapshotPart(query.name ?? '');
    if (bytes === undefined)
      throw new NotFoundException(problemDetails(404, 'No snapshot on this member refers to this part.'));
    return { base64: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64') };
  },

  /**
   * Handles a client's request for an election. The member named as `nominee` starts one, and every other member
   * forgets the leader. A member does neither if it has just received a message from a leader.
   */
  'POST /leader/nominations': ({ groups, body }) => {
    const nomination = parseCall(body, {
      group: 'optionalName',
      // The highest term that the sender has seen.
      observedTerm: 'term',
      nominee: 'name',
      // The leader that the sender suspects has failed.
      suspect: 'optionalName',
    });
    const group = requestedGroup(groups, nomination.group);
    checkMember(group, 'nominee', nomination.nominee);
    return respond(group, group.nominated(nomination));
  },

  /**
   * Handles a caller's claim about who the leader is. The claim changes nothing, because a replica follows only a
   * leader that contacts it directly, with a term at least as high as its own. The response shows the caller how its
   * view differs from this replica's.
   */
  'POST /leader/hints': ({ groups, body }) => {
    const hint = parseCall(body, { group: 'optionalName', term: 'term', leader: 'name' });
    const group = requestedGroup(groups, hint.group);
    checkMember(group, 'leader', hint.leader);
    const { term, leader } = group.election.state();
    const why =
      hint.term < term
        ? `this replica is in term ${term}`
        : leader === hint.leader
          ? undefined
          : `this replica has received no message from leader ${hint.leader}`;
    return respond(group, why);
  },

  /** Transfers leadership, and responds when another member has become the leader. */
  'POST /leader/transfers': async ({ groups, body }) => {
    const { group: name, to } = parseCall(body ?? {}, { group: 'optionalName', to: 'optionalName' });
    const group = requestedGroup(groups, name);
    if (to !== undefined) checkMember(group, 'to', to);
    await group.election.transferLeadership(to);
    return respond(group, undefined);
  },

  /** Returns the members according to this replica's log. */
  'GET /leader/members': ({ groups, query }) => membersOf(requestedGroup(groups, query.group)),

  /**
   * Changes the membership, and responds with the new members once the change is committed. Replicas other than the
   * leader respond with 421.
   */
  'POST /leader/members': async ({ groups, body }) => {
    const { group: name, change, id, url = '', priority = 0 } = parseMemberChange(body);
    const group = requestedGroup(groups, name);
    if (change === 'addLearner') await group.membership.addLearner({ id, url, priority });
    else await group.membership[change](id);
    return membersOf(group);
  },

  /** Serves a call of a `StreamService` from a member that has no stream to this one. */
  [`POST ${serviceCallPath}`]: ({ groups, query, body, socket }) =>
    groups.memberStreams.posted.handle(requestedGroup(groups, query.group), body, socket),
};

function checkMember(group: HostedGroup, property: string, id: string): void {
  const members = group.replica?.members ?? group.config.members;
  if (!members.some((member) => member.id === id))
    throw new InvalidCallError(`${property}: not a member of group ${group.config.name}`);
}

function respond(group: HostedGroup, why: string | undefined): HintResponse {
  const { id, term, role, leader } = group.status();
  return { id, accepted: why === undefined, why: why ?? null, term, role, leader };
}

function membersOf(group: HostedGroup): MembersResponse {
  return { group: group.config.name, members: group.membership.members() };
}
