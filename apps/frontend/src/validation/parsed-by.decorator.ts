import type { ProblemError } from '@toystore/service';
import { ValidateBy } from 'class-validator';

/**
 * A class-validator rule for a route or query parameter: the value is valid unless `parse` returns `undefined`.
 *
 * @param toProblem the response to an invalid value, in place of the usual `validation-failed`
 */
export function ParsedBy(
  parse: (raw: unknown) => unknown,
  toProblem: (value: unknown) => ProblemError,
): PropertyDecorator {
  const validator = { validate: (value: unknown): boolean => parse(value) !== undefined };
  return ValidateBy({ name: 'parsedBy', validator }, { message: 'is not valid', context: { toProblem } });
}
