import type { TransportResponse } from '../transport/http-transport.js';

type Members = Readonly<Record<string, unknown>>;

/** A response of any store that implements the three basic routes: get a product, place an order, get an order. */
export interface AssignmentResponse {
  /** The HTTP status, or `error.code` if a response with status 2xx contains an error. */
  readonly status: number;
  readonly isSuccess: boolean;
  /** The JSON body's `data` field, or the whole body if there is none. Undefined if the body is not JSON. */
  readonly payload: unknown;
  /** The store's error message, or the beginning of the body. */
  readonly message: string;
}

const messageLengthMax = 200;

/** Reads a response whatever its `Content-Type` is, with or without the `data` and `error` envelopes. */
export function readAssignmentResponse({ status, body }: TransportResponse): AssignmentResponse {
  const text = body.toString('utf8');
  const document = parseJson(text);
  const { data, error } = membersOf(document);
  const hasError = Boolean(error) && (typeof error !== 'object' || Object.keys(membersOf(error)).length > 0);
  const code = integerMember(error, ['code']);
  // An error body without a valid HTTP status code counts as 500, because the order may or may not have been placed.
  const embedded = code !== undefined && code >= 400 && code <= 599 ? code : 500;
  const effective = status < 300 && hasError ? embedded : status;
  const message = textMember(error, ['message']) ?? (typeof error === 'string' ? error : text);
  return {
    status: effective,
    isSuccess: effective < 300,
    payload: data ?? document,
    message:
      message
        .replace(/[\p{Cc}\s]+/gu, ' ')
        .trim()
        .slice(0, messageLengthMax) || 'the body is empty',
  };
}

/** Returns the first of the named properties that is a number or a numeric string. */
export function numberMember(value: unknown, names: readonly string[]): number | undefined {
  return names
    .map((name) => membersOf(value)[name])
    .map((member) => (typeof member === 'string' && /^\s*-?\d+(\.\d+)?\s*$/.test(member) ? Number(member) : member))
    .find((member): member is number => typeof member === 'number');
}

export function integerMember(value: unknown, names: readonly string[]): number | undefined {
  const number = numberMember(value, names);
  return Number.isSafeInteger(number) ? number : undefined;
}

export function textMember(value: unknown, names: readonly string[]): string | undefined {
  return names.map((name) => membersOf(value)[name]).find((member): member is string => typeof member === 'string');
}

function membersOf(value: unknown): Members {
  return typeof value === 'object' && value !== null ? (value as Members) : {};
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
