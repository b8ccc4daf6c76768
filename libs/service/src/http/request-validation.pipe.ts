import type { ArgumentMetadata, PipeTransform, Type } from '@nestjs/common';
import { fieldProblemsOf, isMessageClass, type MessageClass } from '@toystore/contracts';
import { plainToInstance } from 'class-transformer';
import { getMetadataStorage, validate, type ValidationError, type ValidatorOptions } from 'class-validator';

import type { ProblemError } from '../problem/problem-error.js';

import { parseBody, validationFailed } from './parse-body.js';
import type { ListenerKind } from './service-adapter.js';

/** How the values of one declared type are validated. */
type Validator = 'none' | 'class-validator' | 'compiled';

const strict: ValidatorOptions = { whitelist: true, forbidNonWhitelisted: true };
const lenient: ValidatorOptions = { whitelist: true };

/**
 * The global pipe. It runs class-transformer and class-validator on every body, query and set of route parameters whose
 * declared type is a class with validation decorators. Unknown properties are rejected in a body and removed elsewhere.
 * On an internal listener, the messages of @toystore/contracts use the validator that is compiled from their decorators.
 *
 * A failure is a `validation-failed` problem, unless the failed decorator has the option
 * `context: { toProblem: (value) => new ProblemError(…) }`, as `ParsedBy` does.
 *
 * Nest's `ValidationPipe` makes several more passes over each value, against input that `ServiceAdapter` has already
 * rejected. It can be bound in addition.
 */
export class RequestValidationPipe implements PipeTransform {
  private readonly validators = new Map<Type, Validator>();
  /**
   * The DTO classes for which an empty query has passed validation. Most requests have an empty query, so it is
   * validated only once per class.
   */
  private readonly acceptEmptyQuery = new Set<Type>();

  constructor(private readonly kind: ListenerKind) {}

  transform(value: unknown, { type, metatype, data }: ArgumentMetadata): unknown {
    if (metatype === undefined || type === 'custom') return value;
    const validator = this.validatorOf(metatype);
    if (validator === 'none') return value;
    if (type === 'body' && validator === 'compiled') return parseBody(metatype as MessageClass, value);
    if (typeof value !== 'object' || value === null || Array.isArray(value) || Buffer.isBuffer(value))
      throw validationFailed([{ pointer: data === undefined ? '' : `/${data}`, detail: 'must be a JSON object' }]);
    if (type === 'query' && Object.keys(value).length === 0) return this.emptyQuery(metatype);
    return validated(metatype, value, type === 'body' ? strict : lenient);
  }

  private emptyQuery(type: Type<object>): object | Promise<object> {
    if (this.acceptEmptyQuery.has(type)) return plainToInstance(type, {});
    return validated(type, {}, lenient).then((query) => {
      this.acceptEmptyQuery.add(type);
      return query;
    });
  }

  private validatorOf(type: Type): Validator {
    let validator = this.validators.get(type);
    if (validator === undefined) this.validators.set(type, (validator = this.chooseValidator(type)));
    return validator;
  }

  private chooseValidator(type: Type): Validator {
    if (this.kind === 'internal' && isMessageClass(type)) return 'compiled';
    const rules = getMetadataStorage().getTargetValidationMetadatas(type, '', true, false);
    return rules.length === 0 ? 'none' : 'class-validator';
  }
}

async function validated(type: Type<object>, value: object, options: ValidatorOptions): Promise<object> {
  const instance = plainToInstance(type, value);
  const errors = await validate(instance, options);
  if (errors.length > 0) throw problemFor(errors);
  return instance;
}

function problemFor(errors: readonly ValidationError[]): ProblemError {
  for (const { contexts = {}, value } of errors) {
    for (const { toProblem } of Object.values(contexts) as { toProblem?: (value: unknown) => ProblemError }[]) {
      if (toProblem !== undefined) return toProblem(value);
    }
  }
  return validationFailed(fieldProblemsOf(errors));
}
