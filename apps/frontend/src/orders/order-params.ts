import { randomUUID } from 'node:crypto';
import {
  describeKeyProblem,
  type OrderNumber,
  parseIdempotencyKey,
  parseMaxCost,
  parseOrderNumber,
} from '@toystore/contracts';
import { ParsedBy, ProblemError } from '@toystore/service';

export class OrderParams {
  @ParsedBy(parseOrderNumber, () => new ProblemError('order-not-found', 'Order numbers are 0, 1, 2, …'))
  readonly number!: OrderNumber;
}

/**
 * Returns the key in an `Idempotency-Key` header, or a new key if the header is missing. The handler calls this instead
 * of a pipe, so that an invalid body is reported before an invalid key.
 */
export function parseOrGenerateKey(header: string | undefined): string {
  if (header === undefined) return randomUUID();
  const key = parseIdempotencyKey(header);
  if (key === undefined)
    throw new ProblemError('invalid-idempotency-key', `${describeKeyProblem(header)} Nothing was placed.`);
  return key;
}

/** Parses the optional `Max-Cost` header of an order as cents, or throws a 400 `ProblemError`. */
export function requireMaxCost(header: string | undefined): number | undefined {
  const parsed = parseMaxCost(header);
  if (!parsed.ok) throw new ProblemError('bad-request', parsed.detail);
  return parsed.cents;
}
