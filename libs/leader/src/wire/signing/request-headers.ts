import type { IncomingMessage } from 'node:http';

/** Removes a header from every view of a request's headers. Requests of HTTP/2 and serverless adapters lack some. */
export function removeHeader({ headers, headersDistinct, rawHeaders = [] }: IncomingMessage, name: string): void {
  delete headers[name];
  // Node.js builds this view on first use, and expects `rawHeaders` to have its original length.
  delete headersDistinct?.[name];
  for (let at = rawHeaders.length - 2; at >= 0; at -= 2)
    if (rawHeaders[at]?.toLowerCase() === name) rawHeaders.splice(at, 2);
}

/** Sets a header in every view of a request's headers. */
export function replaceHeader(request: IncomingMessage, name: string, value: string): void {
  removeHeader(request, name);
  request.headers[name] = value;
  request.rawHeaders?.push(name, value);
  if (request.headersDistinct !== undefined) request.headersDistinct[name] = [value];
}
