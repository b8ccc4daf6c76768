import type { ProblemCode } from '../problem/problem-types.js';
import { problemCodeOf } from '../problem/problem-types.js';
import type { TransportResponse } from '../transport/http-transport.js';
import { type CallTarget, UnexpectedAnswerError } from '../transport/transport-error.js';
import { parseResponse } from '../validation/parse-dto.js';
import type { MessageClass } from '../validation/property-spec.js';

/** The peer responded that it is temporarily unavailable (503). Nothing was changed. */
export interface Unavailable {
  readonly kind: 'unavailable';
  readonly detail: string;
  /** How long to wait before a retry, in ms. `undefined` if the response has no usable `Retry-After` header. */
  readonly retryAfterMs: number | undefined;
}

/** The parts of an error response that a client uses. Members with an unexpected type are ignored. */
export interface ProblemResponse {
  readonly status: number;
  readonly code: ProblemCode | undefined;
  readonly detail: string;
  readonly retryAfterMs: number | undefined;
  /** The whole problem document, from which extension members can be read. */
  readonly members: Readonly<Record<string, unknown>>;
}

const wholeSeconds = /^[0-9]{1,6}$/;

/** Parses the body of a successful response and drops unknown fields. Throws `UnexpectedAnswerError` if it is invalid. */
export function readMessage<T extends object>(
  type: MessageClass<T>,
  response: TransportResponse,
  target: CallTarget,
): T {
  const parsed = parseResponse(type, parseBody(response, target));
  if (parsed.ok) return parsed.value;
  const reason = parsed.problems.map(({ pointer, detail }) => `${pointer || 'the body'} ${detail}`).join('; ');
  throw new UnexpectedAnswerError(target, { status: response.status, reason, definite: false });
}

/** Parses an error response. If the body is not a problem document, the result still has the status. */
export function readProblem(response: TransportResponse): ProblemResponse {
  const members = problemMembers(response);
  const detail = members['detail'];
  return {
    status: response.status,
    code: problemCodeOf(members['type']),
    detail: typeof detail === 'string' ? detail : `status ${response.status}`,
    retryAfterMs: retryAfterMsOf(response),
    members,
  };
}

/** Creates the error for a response that the contract does not allow for this call. */
export function unexpected(problem: ProblemResponse, target: CallTarget): UnexpectedAnswerError {
  const { status, detail: reason } = problem;
  // A 401 with the reason `replayed` means that an intermediary sent the call twice. The duplicate was rejected, but
  // the original may have been executed.
  const isDuplicate = status === 401 && problem.members['reason'] === 'replayed';
  return new UnexpectedAnswerError(target, { status, reason, ...(isDuplicate && { definite: false }) });
}

/** Handles an error response that the client method has not mapped: 503 is `Unavailable`, and any other throws. */
export function unavailableOrThrow(problem: ProblemResponse, target: CallTarget): Unavailable {
  if (problem.status !== 503) throw unexpected(problem, target);
  return { kind: 'unavailable', detail: problem.detail, retryAfterMs: problem.retryAfterMs };
}

export function integerMember(problem: ProblemResponse, name: string, fallback: number): number {
  const value = problem.members[name];
  return Number.isSafeInteger(value) && (value as number) >= 0 ? (value as number) : fallback;
}

export function textMember(problem: ProblemResponse, name: string): string | undefined {
  const value = problem.members[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function parseBody(response: TransportResponse, target: CallTarget): unknown {
  try {
    return JSON.parse(response.body.toString('utf8'));
  } catch (cause) {
    throw new UnexpectedAnswerError(target, {
      status: response.status,
      reason: 'its body is not JSON',
      definite: false,
      cause,
    });
  }
}

function problemMembers(response: TransportResponse): Record<string, unknown> {
  const type = response.headers['content-type'];
  if (typeof type !== 'string' || !/^application\/(?:problem\+)?json\b/.test(type)) return {};
  try {
    const value: unknown = JSON.parse(response.body.toString('utf8'));
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
  } catch (error) {
    // An error response with a malformed body is still an error response. It is classified by its status alone.
    return { detail: `its problem document is not JSON (${(error as Error).message})` };
  }
}

function retryAfterMsOf(response: TransportResponse): number | undefined {
  const value = response.headers['retry-after'];
  return typeof value === 'string' && wholeSeconds.test(value) ? Number(value) * 1000 : undefined;
}
