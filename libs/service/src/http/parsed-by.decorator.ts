import { applyDecorators } from '@nestjs/common';
import { Transform } from 'class-transformer';
import { ValidateBy } from 'class-validator';

import type { ProblemError } from '../problem/problem-error.js';

/** Takes the place of a value that could not be parsed, so that the error response can quote it. */
class InvalidValue {
  constructor(readonly raw: unknown) {}
}

/**
 * Parses a route or query parameter of a DTO, so that the handler receives the result of `parse`.
 *
 * A missing parameter is invalid, unless the property has a default or `@IsOptional()`. If several parameters are
 * invalid, the one that is declared first is reported.
 *
 * @param parse returns a string or a number, or `undefined` if the parameter is invalid
 * @param toProblem creates the response to an invalid parameter, in place of the usual `validation-failed`
 * @example
 * class ListQuery {
 *   @ParsedBy(parsePage, () => new ProblemError('bad-request', 'The page must be a whole number of at least 1.'))
 *   readonly page: number = 1;
 * }
 */
export function ParsedBy(
  parse: (raw: unknown) => string | number | undefined,
  toProblem: (raw: unknown) => ProblemError,
): PropertyDecorator {
  const isValid = (value: unknown): boolean => value !== undefined && !(value instanceof InvalidValue);
  const context = { toProblem: (invalid?: InvalidValue) => toProblem(invalid?.raw) };
  return applyDecorators(
    Transform(({ value }) => (value === undefined ? undefined : (parse(asSent(value)) ?? new InvalidValue(value)))),
    ValidateBy({ name: 'parsedBy', validator: { validate: isValid } }, { message: 'is not valid', context }),
  );
}

/** A URL contains only text. A number is the result of an earlier pipe, such as an additional `ValidationPipe`. */
function asSent(value: unknown): unknown {
  return typeof value === 'number' ? String(value) : value;
}
