import type { IncomingMessage } from 'node:http';
import type { CallHeaders } from './call-authenticator.js';

export const secretHeader = 'x-leader-secret';

/** The removed values, by request and by its `headers`, which are all that an authenticator receives. */
const withheld = new WeakMap<object, string | string[]>();

/** Removes the secret from every view of a request's headers. Only `withSecret` can read it afterwards. */
export function withholdSecret(request: IncomingMessage): void {
  // Requests of HTTP/2 and of serverless adapters lack some of these views.
  const { headers, rawHeaders = [] } = request;
  const secret = headers[secretHeader];
  if (secret === undefined) return;
  withheld.set(request, secret).set(headers, secret);
  delete headers[secretHeader];
  // Node.js builds this view on first use, and expects `rawHeaders` to have its original length.
  delete request.headersDistinct?.[secretHeader];
  for (let at = rawHeaders.length - 2; at >= 0; at -= 2)
    if (rawHeaders[at]?.toLowerCase() === secretHeader) rawHeaders.splice(at, 2);
}

/** Returns the headers, including the secret that `withholdSecret` has removed from them or from `request`. */
export function withSecret(headers: CallHeaders, request: object = headers): CallHeaders {
  const secret = withheld.get(request);
  return secret === undefined ? headers : { ...headers, [secretHeader]: secret };
}
