import { Injectable, type PipeTransform } from '@nestjs/common';
import {
  describeKeyProblem,
  type IdempotencyKey,
  type OrderNumber,
  ordersPerPageMax,
  parseDeadlineMs,
  parseIdempotencyKey,
  parseMaxCost,
  parseOrderNumber,
} from '@toystore/contracts';
import { ParsedBy, ProblemError } from '@toystore/service';

/** The deadline of an order without a `Deadline-Ms` header, in ms. */
const deadlineMsDefault = 10_000;

/** Lookups are frequent, and this pipe costs less than a DTO, which would run class-validator for each of them. */
@Injectable()
export class ParseOrderNumberPipe implements PipeTransform {
  /** @param raw a number if a global `ValidationPipe` has already converted the parameter */
  transform(raw: string | number): OrderNumber {
    const number = parseOrderNumber(String(raw));
    if (number === undefined) throw badRequest('An order number is written in plain decimal digits, such as 0 or 17.');
    return number;
  }
}

export class OrdersPageQuery {
  @ParsedBy(parseAfter, () => badRequest('The query parameter after must be an order number, or -1 for all.'))
  readonly after: number = -1;

  @ParsedBy(parseLimit, () =>
    badRequest(`The query parameter limit must be a whole number from 1 to ${ordersPerPageMax}.`),
  )
  readonly limit: number = ordersPerPageMax;
}

/** Parses the `Idempotency-Key` header of an order, or throws a 400 `ProblemError`. */
export function requireKey(header: string | undefined): IdempotencyKey {
  const key = parseIdempotencyKey(header);
  if (key === undefined)
    throw new ProblemError('invalid-idempotency-key', `${describeKeyProblem(header)} Nothing was placed.`);
  return key;
}

/** Parses the optional `Deadline-Ms` header of an order, or throws a 400 `ProblemError`. */
export function requireDeadline(header: string | undefined): number {
  const deadlineMs = header === undefined ? deadlineMsDefault : parseDeadlineMs(header);
  if (deadlineMs === undefined) throw badRequest('The Deadline-Ms header must be a whole number of milliseconds.');
  return deadlineMs;
}

/** Parses the optional `Max-Cost` header of an order as cents, or throws a 400 `ProblemError`. */
export function requireMaxCost(header: string | undefined): number | undefined {
  const parsed = parseMaxCost(header);
  if (!parsed.ok) throw badRequest(parsed.detail);
  return parsed.cents;
}

function parseAfter(raw: unknown): number | undefined {
  return raw === '-1' ? -1 : parseOrderNumber(raw);
}

/** A limit above `ordersPerPageMax` is valid, and returns a full page. */
function parseLimit(raw: unknown): number | undefined {
  const limit = parseOrderNumber(raw);
  return limit === 0 ? undefined : limit;
}

function badRequest(detail: string): ProblemError {
  return new ProblemError('bad-request', detail);
}
