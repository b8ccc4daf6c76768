import { type CanActivate, type ExecutionContext, Injectable } from '@nestjs/common';
import { LeaderError } from '@quorumkit/leader';
import { catalogRoutes } from '@toystore/contracts';
import { CatalogLeadership } from '@toystore/domain/catalog';
import type { FastifyRequest } from 'fastify';
import { notLeader } from './stock-problems.js';

/**
 * The routes that serve stock or renew leases. For these, a quorum must confirm that this catalog is still the leader.
 * Each entry includes the paths below it, so `toys` also covers imports and corrections.
 */
const quorumCheckedRoutes: readonly string[] = [
  catalogRoutes.products,
  catalogRoutes.store,
  catalogRoutes.toys,
  catalogRoutes.subscribers,
];
/**
 * The routes that only need a local leadership check. The log itself rejects the writes of a deposed leader, so the
 * check only makes them fail earlier. The audit is the order leader's probe, and promises no current stock.
 */
const locallyCheckedRoutes: readonly string[] = [
  catalogRoutes.debits,
  catalogRoutes.sessions,
  catalogRoutes.sales,
  catalogRoutes.logVersion,
  catalogRoutes.audit,
];

/**
 * If there are several catalogs, only the one serving as leader handles requests for the stock, and the others respond
 * with 421. Every process still serves the routes about itself: health, metrics, the group's own routes, and the audit
 * of its own copy.
 */
@Injectable()
export class LeaderGuard implements CanActivate {
  constructor(private readonly leadership: CatalogLeadership) {}

  async canActivate(context: ExecutionContext): Promise<boolean> {
    if (!this.leadership.hasStandbys) return true;
    // Match the route pattern instead of the URL, because the same URL can be spelled in many ways.
    const pattern = context.switchToHttp().getRequest<FastifyRequest>().routeOptions.url ?? '';
    if (quorumCheckedRoutes.some((route) => pattern === route || pattern.startsWith(`${route}/`))) {
      await this.leadership.confirm().catch((error: unknown) => {
        throw error instanceof LeaderError ? notLeader(error) : error;
      });
    } else if (locallyCheckedRoutes.includes(pattern) && !this.leadership.isServing)
      throw notLeader(this.leadership.notLeader());
    return true;
  }
}
