import { isDeepStrictEqual, types } from 'node:util';

import { HttpException } from '@nestjs/common';

import type { Payload } from './response/payload.js';
import { BufferedStream } from './response/streamed-body.js';
import { UnshareableResponse } from './response/unshareable-response.js';

type Result = { readonly kind: 'value'; readonly value: Payload } | { readonly kind: 'absence' };

/**
 * The outcome of comparing a cached result with a fresh one. `path` names a property of the body, or a header. It is
 * empty if the results differ as a whole, and it never contains a value, because that may be personal data.
 */
export type Comparison =
  { readonly kind: 'equal' | 'inconclusive' } | { readonly kind: 'different'; readonly path: string };

export const inconclusive: Comparison = { kind: 'inconclusive' };

/** These headers describe when or how fast the handler ran, so they differ between any two loads. */
const timingHeaders: ReadonlySet<string> = new Set(['date', 'expires', 'server-timing', 'x-response-time']);

/** Compares two results: their values and their stored headers. */
export function compareResults(cached: Result, fresh: Result): Comparison {
  try {
    const path = differenceOf(cached, fresh);
    return path === undefined ? { kind: 'equal' } : { kind: 'different', path };
  } catch (error) {
    // The comparison is recursive, and linked rows can be deeper than the stack.
    if (types.isNativeError(error) && error.name === 'RangeError') return inconclusive;
    throw error;
  }
}

/**
 * Compares a cached result with the error of a fresh load. A 4xx error is a result, and so is a response that cannot be
 * shared. Other failures reveal nothing about the data.
 */
export function compareWithError(error: unknown): Comparison {
  if (error instanceof UnshareableResponse && (error.because === 'ended' || error.because === 'head'))
    return inconclusive;
  const status = statusOf(error) ?? 500;
  // A 206 or a 304 responds to the range or the precondition of one request.
  const isResult =
    error instanceof UnshareableResponse
      ? status < 500 && status !== 206 && status !== 304
      : status >= 400 && status < 500;
  return isResult ? { kind: 'different', path: '' } : inconclusive;
}

/**
 * The status with which Nest responds to an error, or undefined if an exception filter may choose any. It also accepts
 * the `statusCode` of the package `http-errors`.
 */
export function statusOf(error: unknown): number | undefined {
  if (error instanceof UnshareableResponse) return error.status ?? 200;
  if (error instanceof HttpException) return error.getStatus();
  const { statusCode } = Object(error) as { readonly statusCode?: unknown };
  return typeof statusCode === 'number' ? statusCode : undefined;
}

function differenceOf(cached: Result, fresh: Result): string | undefined {
  if (cached.kind === 'absence' || fresh.kind === 'absence') return cached.kind === fresh.kind ? undefined : '';
  return valueDifference(cached.value, fresh.value) ?? headerDifference(cached.value, fresh.value);
}

function headerDifference({ headers: one }: Payload, { headers: other }: Payload): string | undefined {
  const name = [...(one?.keys() ?? []), ...(other?.keys() ?? [])].find(
    (each) => !timingHeaders.has(each) && one?.get(each)?.toString() !== other?.get(each)?.toString(),
  );
  return name && `header ${name}`;
}

/** Compares whole values, because the caller or an interceptor may use any part of them. */
function valueDifference({ held: one }: Payload, { held: other }: Payload): string | undefined {
  if (one instanceof BufferedStream && other instanceof BufferedStream)
    return isDeepStrictEqual(one.asSent, other.asSent) ? undefined : '';
  if (one instanceof BufferedStream || other instanceof BufferedStream) return '';
  return isDeepStrictEqual(one, other) ? undefined : pathTo(one, other);
}

function pathTo(one: unknown, other: unknown): string {
  let path = '';
  for (let depth = 0; depth < 10 && isRecord(one) && isRecord(other); depth++) {
    const [left, right] = [one, other];
    const name = Object.keys({ ...left, ...right }).find((each) => !isDeepStrictEqual(left[each], right[each]));
    if (name === undefined) break;
    path += Array.isArray(left)
      ? `[${name}]`
      : `${path === '' ? '' : '.'}${JSON.stringify(name.slice(0, 50)).slice(1, -1)}`;
    [one, other] = [left[name], right[name]];
  }
  return path;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
