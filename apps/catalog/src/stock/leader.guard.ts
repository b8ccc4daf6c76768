import { type CanActivate, type ExecutionContext, Injectable } from '@nestjs/common';
import { LeaderError } from '@quorumkit/leader';
import { catalogRoutes } from '@toystore/contracts';
import { CatalogLeadership } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import type { FastifyRequest } from 'fastify';

/** They show stock or renew leases: a quorum has to say that no other catalog leads. */
const showing: readonly string[] = [catalogRoutes.products, catalogRoutes.toys, catalogRoutes.subscribers];
/** The log refuses a deposed leader by itself; what is asked here only spares the way to it. */
const changing: readonly string[] = [
  catalogRoutes.debits,
  catalogRoutes.sessions,
  catalogRoutes.sales,
  catalogRoutes.logVersion,
  catalogRoutes.audit,
];

/**
 * Where there are several catalogs, lets only the one serving as leader answer for the stock; the others answer 421. Every
 * process answers for itself: health, metrics, its part in the group, and its own copy of the books.
 */
@Injectable()
export class LeaderGuard implements CanActivate {
  constructor(private readonly leadership: CatalogLeadership) {}

  async canActivate(context: ExecutionContext): Promise<boolean> {
    if (!this.leadership.hasStandBys) return true;
    // The router's pattern, not the address: that can be spelled in many ways.
    const pattern = context.switchToHttp().getRequest<FastifyRequest>().routeOptions.url ?? '';
    if (showing.some((route) => pattern === route || pattern.startsWith(`${route}/`))) {
      await this.leadership.confirm().catch((error: unknown) => {
        throw error instanceof LeaderError ? notLeader(error) : error;
      });
    } else if (changing.includes(pattern) && !this.leadership.isServing) throw notLeader(this.leadership.notLeader());
    return true;
  }
}

/** Whoever asked is to ask the catalog that leads. */
export function notLeader(cause: Error): ProblemError {
  const { leader, term } = cause as { readonly leader?: { readonly id: string; readonly url: string }; term?: number };
  return new ProblemError('not-leader', cause.message, {
    extensions: { leader: leader?.id ?? null, leaderUrl: leader?.url ?? null, ...(term !== undefined && { term }) },
    cause,
  });
}
