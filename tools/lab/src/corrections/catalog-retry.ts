import { type CatalogClient, isDefiniteFailure, UnexpectedAnswerError } from '@toystore/contracts';
import { LabError, messageOf } from '../lab-error.js';

/** Finds the current catalog leader. Rejects if there is none. */
export type FindCatalog<Method extends keyof CatalogClient> = () => Promise<{
  readonly catalog: Pick<CatalogClient, Method>;
}>;

/** Retries stop once this time has passed since the first attempt. */
const retryForMs = 30_000;
/** The time limit for all attempts together. It is shorter than the time for which the CLI waits for the lab. */
const totalMs = 55_000;
const retryDelayMs = 250;

export type Attempt<Result> =
  | { readonly kind: 'done'; readonly result: Result }
  /** A retry would only repeat the error. `isVerdict`: the error also proves that no earlier attempt changed anything. */
  | { readonly kind: 'rejected'; readonly error: LabError; readonly isVerdict?: boolean }
  /** A retry may succeed. `definite`: this attempt changed nothing. */
  | { readonly kind: 'failed'; readonly why: string; readonly definite: boolean };

/** A request to the catalog that is safe to send more than once. */
export interface CatalogRequest<Method extends keyof CatalogClient, Result> {
  /** The name of the request in error messages, such as "correction". */
  readonly name: string;
  readonly send: (
    catalog: Pick<CatalogClient, Method>,
    state: { readonly remainingMs: number; readonly mayBeApplied: boolean },
  ) => Promise<Attempt<Result>>;
  /** Builds the error for a write that may have been applied. Read-only requests omit this function. */
  readonly unknownOutcome?: ((why: string) => LabError) | undefined;
}

/** Sends a request to the leading catalog, and retries through a restart or failover. */
export async function retryOnCatalog<Method extends keyof CatalogClient, Result>(
  findCatalog: FindCatalog<Method>,
  { name, send, unknownOutcome }: CatalogRequest<Method, Result>,
): Promise<Result> {
  const startMs = performance.now();
  const elapsedMs = (): number => performance.now() - startMs;
  // Why an attempt may have been applied. A later attempt's "Nothing was written" is true only of that attempt.
  let doubt: string | undefined;
  for (;;) {
    const mayBeApplied = doubt !== undefined;
    const outcome: Attempt<Result> = await findCatalog().then(
      ({ catalog }) =>
        send(catalog, { remainingMs: Math.ceil(totalMs - elapsedMs()), mayBeApplied }).catch(failedAttempt),
      notFound,
    );
    if (outcome.kind === 'done') return outcome.result;
    if (outcome.kind === 'rejected') {
      const { error, isVerdict = false } = outcome;
      throw unknownOutcome && mayBeApplied && !isVerdict
        ? unknownOutcome(`${doubt}; only a later attempt was rejected: ${error.message}`)
        : nothingChanged(error);
    }
    if (!outcome.definite && unknownOutcome) doubt ??= outcome.why;
    if (elapsedMs() >= retryForMs) {
      if (unknownOutcome && doubt !== undefined) throw unknownOutcome(doubt);
      throw nothingChanged(new LabError('no-answer', `No catalog accepted the ${name} (${outcome.why}).`));
    }
    await new Promise((resolve) => setTimeout(resolve, retryDelayMs));
  }
}

function nothingChanged(error: LabError): LabError {
  return /nothing was changed/i.test(error.message) ? error : error.reworded((text) => `${text} Nothing was changed.`);
}

function notFound(cause: unknown): Attempt<never> {
  const code = cause instanceof LabError ? cause.code : 'no-answer';
  if (code === 'no-leader') return { kind: 'failed', why: 'no catalog is the leader', definite: true };
  return { kind: 'rejected', error: new LabError(code, messageOf(cause), { cause }) };
}

function failedAttempt(cause: unknown): Attempt<never> {
  // The write may have been applied: a catalog also responds with 421 (not the leader) if it is deposed mid-write.
  if (cause instanceof UnexpectedAnswerError && cause.status === 421)
    return { kind: 'failed', why: 'the catalog is no longer the leader', definite: false };
  if (cause instanceof UnexpectedAnswerError && cause.definite)
    return { kind: 'rejected', error: new LabError('no-answer', cause.message, { cause }) };
  return { kind: 'failed', why: messageOf(cause), definite: isDefiniteFailure(cause) };
}
