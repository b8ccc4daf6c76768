import type { Socket } from 'node:net';
import { BadRequestException, NotFoundException } from '@nestjs/common';
import { InvalidCallError, parseCall } from '../../wire/calls/parse-call.js';
import { problemDetails, problemException } from './problem-details.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import type { LeaderGroups } from '../hosting/leader-groups.js';

export interface RouteRequest {
  readonly groups: LeaderGroups;
  readonly query: { readonly group?: string; readonly name?: string; readonly after?: string };
  /** The parsed body, or undefined if the request has none. */
  readonly body: unknown;
  readonly socket: Socket;
}

/** The handlers of routes, by method and path. Each returns the body of the response. */
export type RouteHandlers = Readonly<Record<string, (request: RouteRequest) => unknown>>;

/** Body of `POST /leader/members`. */
interface MemberChange {
  readonly group: string | undefined;
  readonly change: 'addLearner' | 'promote' | 'demote' | 'remove';
  readonly id: string;
  /** The URL of a new member. Like `priority`, it is set only for `addLearner`. */
  readonly url: string | undefined;
  readonly priority: number | undefined;
}

const changes = ['addLearner', 'promote', 'demote', 'remove'];

export function parseMemberChange(body: unknown): MemberChange {
  const parsed = parseCall<MemberChange>(body, {
    group: 'optionalName',
    change: 'name',
    id: 'name',
    url: 'optionalName',
    priority: 'optionalTerm',
  });
  const { change, url, priority } = parsed;
  if (!changes.includes(change)) throw new InvalidCallError(`change: must be one of ${changes.join(', ')}`);
  const isNew = change === 'addLearner';
  if (isNew !== (url !== undefined) || isNew !== (priority !== undefined))
    throw new InvalidCallError(
      isNew ? 'url and priority: required for a new member' : 'url and priority: allowed only for a new member',
    );
  return parsed;
}

/** Builds a 400 error with an RFC 9457 body, for a request that was not executed. */
export function badRequest(problem: string): BadRequestException {
  return new BadRequestException(problemDetails(400, problem));
}

/** @throws NotFoundException if this process has no group with the name that a request specifies. */
export function namedGroup(groups: LeaderGroups, name: string | undefined): HostedGroup {
  const group = groups.find(name);
  if (group === undefined || group.config.isSingleProcess)
    throw new NotFoundException(problemDetails(404, 'This process has no such group.'));
  return group;
}

/**
 * Returns the group for a call that reads its log or changes it.
 *
 * @throws HttpException with status 403 if the group serves no such calls, or 404 if there is no such group.
 */
export function requestedGroup(groups: LeaderGroups, name: string | undefined): HostedGroup {
  const group = namedGroup(groups, name);
  if (!group.config.isClosed) return group;
  throw problemException(
    403,
    `Group ${group.config.name} has no secret, so it serves only its status and fitness. Nothing was done. To use this ` +
      'route, set LEADER_SECRET on all instances, and send it in the header x-leader-secret.',
  );
}
