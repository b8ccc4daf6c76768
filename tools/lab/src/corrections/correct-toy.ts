import type { CatalogClient, ToyCorrection, ToyCorrectionReport } from '@toystore/contracts';
import { LabError } from '../lab-error.js';
import { type Attempt, type FindCatalog, retryOnCatalog } from './catalog-retry.js';

const attemptDeadlineMs = 10_000;

/**
 * Sends a correction (a toy's new stock or price, or its removal) to the leading catalog, and retries through a restart
 * or failover. All attempts carry the same idempotency key, so the catalog applies the correction once.
 */
export function correctToy(
  findCatalog: FindCatalog<'correctToy'>,
  correction: ToyCorrection,
): Promise<ToyCorrectionReport> {
  return retryOnCatalog(findCatalog, {
    name: 'correction',
    send: async (catalog) =>
      attemptOf(await catalog.correctToy(correction, { deadlineMs: attemptDeadlineMs }), correction),
    unknownOutcome: (why) => unknownOutcome(correction, why),
  });
}

/** The error for a change to a toy that may have been applied. It names the idempotency key for a safe retry. */
export function unknownOutcome({ key }: ToyCorrection, why: string): LabError {
  return new LabError(
    'no-answer',
    `It is not known whether the correction was applied (${why}). Repeat the command with --key ${key} within 24 hours: it is then applied at most once.`,
    { definite: false },
  );
}

/**
 * Classifies the catalog's response. `isVerdict` marks a final rejection: the catalog has stored it in its log, so it
 * is also the outcome of any earlier attempt with the same idempotency key.
 */
function attemptOf(
  result: Awaited<ReturnType<CatalogClient['correctToy']>>,
  { add }: ToyCorrection,
): Attempt<ToyCorrectionReport> {
  switch (result.kind) {
    case 'corrected':
      return { kind: 'done', result: result.report };
    case 'unknown_product':
      return { kind: 'rejected', error: new LabError('unknown-name', result.detail), isVerdict: true };
    case 'rejected':
      // Before the first delivery, a rejection is not stored, and a delayed attempt may find another stock.
      return { kind: 'rejected', error: new LabError('invalid-command', result.detail), isVerdict: add === undefined };
    case 'unsupported': {
      const message = `The first ${add === undefined ? 'correction' : '--add'} needs the support of every catalog, but ${result.detail}. Repeat the command when that is resolved.`;
      return { kind: 'rejected', error: new LabError('not-ready', message) };
    }
    case 'unavailable':
    case 'outcome_unknown':
      return { kind: 'failed', why: result.detail, definite: result.kind === 'unavailable' };
  }
}
