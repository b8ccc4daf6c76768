import { type ArgumentMetadata, type PipeTransform, type Type, ValidationPipe } from '@nestjs/common';
import { fieldProblemsOf, isMessageClass, type MessageClass } from '@toystore/contracts';
import { getMetadataStorage, type ValidationError } from 'class-validator';

import type { ProblemError } from '../problem/problem-error.js';

import { parseBody, validationFailed } from './dto.pipe.js';
import type { ListenerKind } from './service-adapter.js';

/** How the values of one declared type are validated. */
type Validator = 'none' | 'class-validator' | 'compiled';

/**
 * The global pipe. It runs Nest's `ValidationPipe`, and so class-validator, on every body, query and set of route
 * parameters that is declared as a class with validation decorators. Unknown properties are rejected in a body and
 * ignored elsewhere. On an internal listener, the messages of @toystore/contracts use their compiled validator.
 *
 * A failure is a `validation-failed` problem, unless the failed decorator has the option
 * `context: { toProblem: (value) => new ProblemError(…) }`.
 */
export class RequestValidationPipe implements PipeTransform {
  private readonly bodies = createValidationPipe({ forbidNonWhitelisted: true });
  private readonly others = createValidationPipe({ forbidNonWhitelisted: false });
  private readonly validators = new Map<Type, Validator>();

  constructor(private readonly kind: ListenerKind) {}

  transform(value: unknown, metadata: ArgumentMetadata): unknown {
    const { type, metatype } = metadata;
    const validator = metatype === undefined ? 'none' : this.validatorOf(metatype);
    if (validator === 'none') return value;
    if (type !== 'body') return this.others.transform(value, metadata);
    if (validator === 'compiled') return parseBody(metatype as MessageClass, value);
    if (typeof value !== 'object' || value === null || Array.isArray(value) || Buffer.isBuffer(value))
      throw validationFailed([{ pointer: '', detail: 'must be a JSON object' }]);
    return this.bodies.transform(value, metadata);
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

function createValidationPipe({ forbidNonWhitelisted }: { readonly forbidNonWhitelisted: boolean }): ValidationPipe {
  return new ValidationPipe({
    transform: true,
    whitelist: true,
    forbidNonWhitelisted,
    exceptionFactory: problemFor,
  });
}

function problemFor(errors: readonly ValidationError[]): ProblemError {
  for (const { contexts = {}, value } of errors) {
    for (const { toProblem } of Object.values(contexts) as { toProblem?: (value: unknown) => ProblemError }[]) {
      if (toProblem !== undefined) return toProblem(value);
    }
  }
  return validationFailed(fieldProblemsOf(errors));
}
