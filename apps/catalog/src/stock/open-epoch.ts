import type { CatalogEpoch } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';

/**
 * Returns the epoch of the catalog's stock versions: the Raft term in which this process became ready.
 *
 * @throws ProblemError 503 while the log is still being applied
 */
export function openEpoch(epoch: CatalogEpoch): number {
  if (epoch.current === undefined) throw catalogStarting();
  return epoch.current;
}

export function catalogStarting(): ProblemError {
  return new ProblemError('unavailable', 'The catalog is starting; its log is not applied yet.', {
    retryAfterMs: 1_000,
  });
}
