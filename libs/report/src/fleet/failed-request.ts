/**
 * The first of a group of requests that failed in the same way. Its strings are limited in length and contain no
 * control characters.
 */
export interface FailedRequest {
  /** The method, the path and the body, such as `POST /orders {"name":"Tux","quantity":3}`. */
  readonly request: string;
  /** The HTTP status, or null if no complete response arrived. */
  readonly status: number | null;
  /** The beginning of the response body, or null if the client did not receive all of it. */
  readonly body: string | null;
  /** Why no response arrived, or why the client could not use it. Null if the response reports an error itself. */
  readonly error: string | null;
  /** The number of requests that failed in this same way, including retries. */
  readonly count: number;
}

/** Describes a group of failed requests: the request, the response and the number of repetitions. */
export function describeFailedRequest({ request, status, body, error, count }: FailedRequest): readonly string[] {
  const shownBody = body === null ? '' : `: ${body || '(empty body)'}`;
  return [
    `${request}${count > 1 ? ` (and ${count - 1} similar)` : ''}`,
    ...(status === null ? [] : [`status ${status}${shownBody}`]),
    ...(error === null ? [] : [error]),
  ];
}
