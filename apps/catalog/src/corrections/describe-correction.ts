import { toDecimal } from '@toystore/contracts';
import type { Correction, CorrectionOutcome, Delivery } from '@toystore/domain/catalog';

const kinds = { set: 'Correction', add: 'Delivery', remove: 'Removal' } as const;

/** Returns the log line of an applied correction, delivery or removal. A retry has the figures of its first attempt. */
export function describeCorrection(
  { action, name }: Correction | Delivery,
  { before, after, replayed }: Extract<CorrectionOutcome, { kind: 'corrected' }>,
): string {
  const price = (cents: number): string => toDecimal(cents).toFixed(2);
  const changes = [after ? `stock ${before.quantity} to ${after.quantity}` : `stock was ${before.quantity}`];
  if (after && after.priceCents !== before.priceCents)
    changes.push(`price ${price(before.priceCents)} to ${price(after.priceCents)}`);
  return `${kinds[action]} of ${JSON.stringify(name)}: ${changes.join(', ')}${replayed ? ' (repeated)' : ''}`;
}
