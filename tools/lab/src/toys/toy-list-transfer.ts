import type { ToyImportReport, ToyListOptions } from '@toystore/contracts';
import { type FindCatalog, retryOnCatalog } from '../corrections/catalog-retry.js';
import { LabError } from '../lab-error.js';

export interface ToyImport {
  readonly list: Uint8Array;
  /** If false, the import only reports what would change. */
  readonly apply: boolean;
  /** The list's encoding, if it is not UTF-8. */
  readonly encoding?: string | undefined;
  /** Which columns and rows of the toy list to import. */
  readonly listOptions?: ToyListOptions | undefined;
}

/** The toys of a store as a list that can be imported again. */
export interface ToyExport {
  readonly list: string;
}

export interface RetriedImportReport extends ToyImportReport {
  /** Set if an earlier import attempt had an unknown outcome, and the last retry found nothing left to change. */
  readonly mayBeAppliedEarlier?: true;
}

/**
 * Imports a list, and retries through a restart or failover of the catalog. A retry needs no idempotency key, because an
 * import is atomic, sets absolute prices, and never changes the stock of a toy that exists.
 */
export function importToys(
  findCatalog: FindCatalog<'importToys'>,
  { list, ...how }: ToyImport,
): Promise<RetriedImportReport> {
  return retryOnCatalog<'importToys', RetriedImportReport>(findCatalog, {
    name: 'import',
    unknownOutcome: how.apply ? unknownImportOutcome : undefined,
    send: async (catalog, { remainingMs, mayBeApplied }) => {
      // An import waits for the disk, and for each cache until it responds or its lease expires.
      const result = await catalog.importToys(list, { ...how, deadlineMs: remainingMs });
      if (result.kind === 'refused') return { kind: 'rejected', error: new LabError('invalid-command', result.detail) };
      // The import may have been applied: the catalog also sends 503 if it stops between commit and invalidation.
      if (result.kind === 'unavailable') return { kind: 'failed', why: result.detail, definite: false };
      const { report } = result;
      const isEmpty = report.added.length + report.repriced.length + (report.updated ?? 0) === 0;
      return { kind: 'done', result: mayBeApplied && isEmpty ? { ...report, mayBeAppliedEarlier: true } : report };
    },
  });
}

export function exportToys(findCatalog: FindCatalog<'exportToys'>): Promise<ToyExport> {
  return retryOnCatalog<'exportToys', ToyExport>(findCatalog, {
    name: 'export',
    send: async (catalog, { remainingMs }) => {
      const result = await catalog.exportToys({ deadlineMs: remainingMs });
      if (result.kind === 'unavailable') return { kind: 'failed', why: result.detail, definite: true };
      return { kind: 'done', result: { list: result.list } };
    },
  });
}

export function unknownImportOutcome(why: string): LabError {
  return new LabError(
    'no-answer',
    `It is not known whether the import was applied (${why}). Repeat the command before you correct any of its toys: no stock is added twice.`,
    { definite: false },
  );
}
