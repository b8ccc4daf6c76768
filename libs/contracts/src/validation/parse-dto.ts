import 'reflect-metadata';

import { plainToInstance } from 'class-transformer';
import { validateSync, type ValidationError } from 'class-validator';

import type { FieldProblem } from './field-problem.js';

import { buildMessage, isPlainObject, type UnknownProperties } from './build-message.js';
import { escapePointer, findHostileStructure } from './hostile-structure.js';
import type { MessageClass } from './property-spec.js';

export type ParsedDto<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problems: readonly FieldProblem[] };

export const fieldProblemsMax = 50;

/**
 * Validates a JSON value as a message of the given class, and returns either the message or its problems.
 *
 * - Only declared properties are accepted. An unknown property is a problem at every depth.
 * - Values are not coerced: `"5"`, `true` and `[1]` are not valid numbers.
 * - Product names are normalized to NFC.
 * - The result is an instance of the class, and shares no object with the input.
 * - Hostile input never makes it throw, regardless of its depth or keys.
 *
 * It cannot detect duplicate properties, because `JSON.parse` has already dropped them. Check the JSON text for them
 * first.
 */
export function parseDto<T extends object>(type: MessageClass<T>, value: unknown): ParsedDto<T> {
  const built = buildMessage(type, value);
  return built === undefined ? parseWithClassValidator(type, value) : { ok: true, value: built };
}

/**
 * Parses a response like `parseDto`, but drops unknown properties instead of rejecting them, so that a later release
 * can add fields to its responses.
 */
export function parseResponse<T extends object>(type: MessageClass<T>, value: unknown): ParsedDto<T> {
  const built = buildMessage(type, value, 'ignore');
  return built === undefined ? parseWithClassValidator(type, value, 'ignore') : { ok: true, value: built };
}

/** The slow path of `parseDto`. Unlike the fast path, it reports why a value is invalid. */
export function parseWithClassValidator<T extends object>(
  type: MessageClass<T>,
  value: unknown,
  unknownProperties: UnknownProperties = 'reject',
): ParsedDto<T> {
  if (!isPlainObject(value)) return invalid([{ pointer: '', detail: 'must be a JSON object' }]);
  const hostile = findHostileStructure(value);
  if (hostile !== undefined) return invalid([hostile]);
  const message = plainToInstance(type, value, { enableImplicitConversion: false, exposeDefaultValues: false });
  const forbidNonWhitelisted = unknownProperties === 'reject';
  const errors = validateSync(message, { whitelist: true, forbidNonWhitelisted, forbidUnknownValues: true });
  return errors.length === 0 ? { ok: true, value: message } : invalid(fieldProblemsOf(errors));
}

/** Converts class-validator's errors to JSON pointers with messages, at most `fieldProblemsMax` of them. */
export function fieldProblemsOf(errors: readonly ValidationError[]): FieldProblem[] {
  return flatten(errors, '').slice(0, fieldProblemsMax);
}

function invalid(problems: FieldProblem[]): { ok: false; problems: readonly FieldProblem[] } {
  return { ok: false, problems };
}

function flatten(errors: readonly ValidationError[], parent: string): FieldProblem[] {
  return errors.flatMap((error) => {
    const pointer = `${parent}/${escapePointer(error.property)}`;
    const own = error.constraints === undefined ? [] : [{ pointer, detail: detailOf(error.constraints) }];
    return [...own, ...flatten(error.children ?? [], pointer)];
  });
}

function detailOf(constraints: Record<string, string>): string {
  if (constraints['whitelistValidation'] !== undefined) return 'is not a property of this message';
  // If the value is not an array or object at all, the error about its contents is redundant.
  const { nestedValidation, ...others } = constraints;
  const details = Object.values(others);
  return details.length > 0 ? [...new Set(details)].join('; ') : (nestedValidation ?? 'is not valid');
}
