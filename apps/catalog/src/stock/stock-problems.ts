// The error responses of a catalog that cannot serve or change the stock at the moment. All of them invite a retry.
import { PublisherNotOpenError, PublisherOverloadedError, PublisherStoppedError } from '@quorumkit/cache';
import { LeaderError } from '@quorumkit/leader';
import type { CatalogEpoch, CatalogLeadership } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';

/**
 * Returns the epoch of the catalog's stock versions: the Raft term in which this process became ready.
 *
 * @throws ProblemError 503 while the log is still being applied
 */
export function requireEpoch(epoch: CatalogEpoch): number {
  if (epoch.current === undefined) throw catalogStarting();
  return epoch.current;
}

export function catalogStarting(): ProblemError {
  return new ProblemError('unavailable', 'The catalog is starting; its log is not applied yet.', {
    retryAfterMs: 1_000,
  });
}

/** Builds the 421 error that directs the caller to the leading catalog. */
export function notLeader(cause: Error): ProblemError {
  const { leader, term } = cause as { readonly leader?: { readonly id: string; readonly url: string }; term?: number };
  return new ProblemError('not-leader', cause.message, {
    extensions: { leader: leader?.id ?? null, leaderUrl: leader?.url ?? null, ...(term !== undefined && { term }) },
    cause,
  });
}

/** The errors that are specific to this process, so that another catalog may be able to handle the request. */
const processLocalErrors = [LeaderError, PublisherNotOpenError, PublisherStoppedError] as const;

/**
 * Translates an error of the log or the cache publisher to a response that asks the caller to retry, at the leader if
 * there are several catalogs. One translation fits all of them, because every change to the stock is safe to retry.
 * Other errors are returned unchanged.
 *
 * @param failure the start of the error message, such as "The correction was not applied"
 */
export function toRetryableProblem(
  failure: string,
  error: unknown,
  { hasStandbys }: Pick<CatalogLeadership, 'hasStandbys'>,
): unknown {
  if (!(error instanceof Error)) return error;
  const isProcessLocal = processLocalErrors.some((kind) => error instanceof kind);
  if (isProcessLocal && hasStandbys) return notLeader(error);
  if (!isProcessLocal && !(error instanceof PublisherOverloadedError)) return error;
  return new ProblemError('unavailable', `${failure}: ${error.message}`, { retryAfterMs: 1_000, cause: error });
}
