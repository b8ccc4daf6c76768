import type { IncomingMessage } from 'node:http';
import type { CallHeaders } from './call-authenticator.js';
import { removeHeader } from './request-headers.js';

export const secretHeader = 'x-leader-secret';

/** The removed values, by request and by its `headers`, which are all that an authenticator receives. */
const withheld = new WeakMap<object, string | string[]>();

/**
 * Removes the secret from a request's headers. Only `withSecret` can read it afterwards. A process without a secret
 * needs that too, because the other members may already have one.
 */
export function withholdSecret(request: IncomingMessage): void {
  const { headers } = request;
  const secret = headers[secretHeader];
  if (secret === undefined) return;
  withheld.set(request, secret).set(headers, secret);
  removeHeader(request, secretHeader);
}

/** Returns the headers, including the secret that `withholdSecret` has removed from them or from `request`. */
export function withSecret(headers: CallHeaders, request: object = headers): CallHeaders {
  const secret = withheld.get(request);
  return secret === undefined ? headers : { ...headers, [secretHeader]: secret };
}
