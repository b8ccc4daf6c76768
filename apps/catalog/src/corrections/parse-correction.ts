import type { ToyCorrection } from '@toystore/contracts';
import type { Correction, Delivery } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';

/**
 * Converts a request to a correction, which sets a toy's figures or removes the toy, or to a delivery, which adds units
 * to its stock. The pipe has validated each field by itself.
 *
 * @throws ProblemError 400 if the key or the combination of fields is invalid
 */
export function parseCorrection({
  key,
  action,
  name,
  quantity,
  add,
  priceCents,
}: ToyCorrection): Correction | Delivery {
  if (!/^[!-~]+$/.test(key)) throw new ProblemError('validation-failed', 'A key consists of visible ASCII characters.');
  const figures = { ...(quantity !== undefined && { quantity }), ...(priceCents !== undefined && { priceCents }) };
  if (add !== undefined) {
    if (action === 'set' && quantity === undefined && add !== 0) return { action: 'add', name, units: add, ...figures };
    throw new ProblemError('validation-failed', "'add' must not be 0, and needs the action 'set' without a quantity.");
  }
  const hasFigures = Object.keys(figures).length > 0;
  if (action === 'set' && hasFigures) return { action, name, ...figures };
  if (action === 'remove' && !hasFigures) return { action, name };
  throw new ProblemError('validation-failed', "'set' needs a quantity, a price or both, and 'remove' takes neither.");
}
