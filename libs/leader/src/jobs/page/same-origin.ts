import type { IncomingHttpHeaders } from 'node:http';
import { ForbiddenException } from '@nestjs/common';
import { problemDetails } from '../../nest/http/problem-details.js';

/** The name of both the cookie and the header in which the page sends the same random value (a double-submit token). */
export const tokenName = 'leader-jobs-token';

/**
 * Rejects cross-site request forgery, in which a page from another origin makes a browser send a request with the
 * visitor's cookies. Requiring a header that forces a CORS preflight would not be enough, because many applications
 * allow every origin (`enableCors`).
 */
export function rejectOtherOrigin(headers: IncomingHttpHeaders): void {
  if (isSameOrigin(headers)) return;
  const detail = `A page from ${headers.origin ?? 'another origin'} is not allowed to control jobs. Nothing was changed. Use the application's own jobs page, with cookies enabled.`;
  throw new ForbiddenException(problemDetails(403, detail));
}

function isSameOrigin({
  origin,
  host,
  cookie = '',
  'sec-fetch-site': site,
  [tokenName]: token,
}: IncomingHttpHeaders): boolean {
  if (site !== undefined) return site === 'same-origin';
  // Browsers send `Origin` with every POST, so a request without it does not come from a browser.
  if (origin === undefined || origin === `http://${host}`) return true;
  // Over plain HTTP, browsers send no `Sec-Fetch-Site`, and a proxy may have changed `Host`. Check the double-submit
  // token instead, because another site cannot set its cookie.
  return typeof token === 'string' && cookie.split(/;\s*/).includes(`${tokenName}=${token}`);
}
