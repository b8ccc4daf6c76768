import { ProblemError, type ProblemExtra } from '@toystore/service';

const shownNameLengthMax = 64;

/** @param similar the name of an existing product that the client may have meant */
export function unknownProduct(name: string | undefined, similar?: string, extra: ProblemExtra = {}): ProblemError {
  const shown = (name ?? '').slice(0, shownNameLengthMax);
  const detail =
    similar === undefined ? `There is no product '${shown}'.` : `There is no '${shown}'; did you mean '${similar}'?`;
  return new ProblemError('unknown-product', detail, extra);
}
