import {
  type CanActivate,
  type ExecutionContext,
  Injectable,
  SetMetadata,
  UseFilters,
  UseGuards,
  applyDecorators,
} from '@nestjs/common';
import { ModuleRef, Reflector } from '@nestjs/core';
import { electionToken } from '../tokens.js';
import type { Election } from '../../group/election/election.js';
import { MisdirectedMessageError, MisdirectedMessageFilter } from './misdirected-message.js';
import { problemException } from '../http/problem-details.js';

export const leaderOnlyMetadata = Symbol.for('@quorumkit/leader:leader-only');

/** The guard that `@LeaderOnly` applies. */
@Injectable()
export class LeaderOnlyGuard implements CanActivate {
  constructor(
    private readonly modules: ModuleRef,
    private readonly reflector: Reflector,
  ) {}

  canActivate(context: ExecutionContext): boolean {
    const { group } = this.reflector.getAllAndOverride<{ readonly group?: string }>(leaderOnlyMetadata, [
      context.getHandler(),
      context.getClass(),
    ]);
    const election = this.modules.get<Election>(electionToken(group), { strict: false });
    const { id, serving, leader, leaderUrl, term } = election.state();
    if (serving && election.isLeader()) return true;
    if (context.getType() !== 'http') {
      const known = leader === undefined || leaderUrl === undefined ? undefined : { id: leader, url: leaderUrl };
      throw new MisdirectedMessageError(id, known, term);
    }
    throw problemException(421, 'This replica is not the leader; nothing was done.', {
      code: 'NOT_LEADER',
      leader: leader ?? null,
      leaderUrl: leaderUrl ?? null,
      term,
    });
  }
}

/**
 * Restricts a controller or handler to the serving leader.
 *
 * On any other replica, an HTTP request is rejected with status 421 and a body that contains `leader`, `leaderUrl` and
 * `term`. A microservice or WebSocket message is rejected with an error that contains `code: 'NOT_LEADER'` and the
 * leader.
 *
 * Like `Election.isLeader()`, the check is local and cheap, but only advisory: leadership can end while the handler
 * runs.
 *
 * Guards do not run for event handlers or `@nestjs/schedule` jobs, so using the decorator on those stops the startup
 * with an `InvalidOptionsError`.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export function LeaderOnly(group?: string): ClassDecorator & MethodDecorator {
  return applyDecorators(
    SetMetadata(leaderOnlyMetadata, { group }),
    UseGuards(LeaderOnlyGuard),
    UseFilters(MisdirectedMessageFilter),
  );
}
