import { PublisherNotOpenError, PublisherOverloadedError, PublisherStoppedError } from '@quorumkit/cache';
import { LeaderError } from '@quorumkit/leader';
import type { CatalogLeadership } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { notLeader } from './leader.guard.js';

/** The errors that are specific to this process, so that another catalog may be able to handle the request. */
const processLocalErrors = [LeaderError, PublisherNotOpenError, PublisherStoppedError] as const;

/**
 * Translates an error of the log or the cache publisher to a response that asks the caller to retry, at the leader if
 * there are several catalogs. One translation fits all of them, because every change to the stock is safe to retry.
 * Other errors are returned unchanged.
 */
export function toRetryableProblem(
  what: string,
  error: unknown,
  { hasStandBys }: Pick<CatalogLeadership, 'hasStandBys'>,
): unknown {
  if (!(error instanceof Error)) return error;
  const isOfThisProcess = processLocalErrors.some((kind) => error instanceof kind);
  if (isOfThisProcess && hasStandBys) return notLeader(error);
  if (!isOfThisProcess && !(error instanceof PublisherOverloadedError)) return error;
  return new ProblemError('unavailable', `${what}: ${error.message}`, { retryAfterMs: 1_000, cause: error });
}
