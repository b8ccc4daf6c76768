import { PublisherNotOpenError, PublisherOverloadedError, PublisherStoppedError } from '@quorumkit/cache';
import { LeaderError } from '@quorumkit/leader';
import type { CatalogLeadership } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { notLeader } from './leader.guard.js';

/** Another process may do it, where there is one. */
const ofThisProcess = [LeaderError, PublisherNotOpenError, PublisherStoppedError] as const;

/**
 * Whatever changes the stock may always be repeated, so every failure of log and publisher is answered alike: try again,
 * and where there are other catalogs, at the one that leads. Other errors come back as they are.
 */
export function repeatLater(
  what: string,
  error: unknown,
  { hasStandBys }: Pick<CatalogLeadership, 'hasStandBys'>,
): unknown {
  if (!(error instanceof Error)) return error;
  const isOfThisProcess = ofThisProcess.some((kind) => error instanceof kind);
  if (isOfThisProcess && hasStandBys) return notLeader(error);
  if (!isOfThisProcess && !(error instanceof PublisherOverloadedError)) return error;
  return new ProblemError('unavailable', `${what}: ${error.message}`, { retryAfterMs: 1_000, cause: error });
}
