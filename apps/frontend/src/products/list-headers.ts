import type { IncomingHttpHeaders } from 'node:http';
import { productsPagePath, productsPerPage } from '@toystore/contracts';
import { compressedBytesMin } from './compressed-lists.js';
import type { PreparedList } from './prepared-list.js';

type ListHeaders = Record<'etag' | 'cache-control', string> & Partial<Record<'vary' | 'link', string>>;

const pathPrefix = /^(?:\/[\w.~-]+)+$/;

/**
 * Returns the response headers of `GET /products`. A 304 has the same headers as a 200.
 *
 * @param page undefined if the client requested all toys
 */
export function listHeaders(
  { json, etag, total = 0 }: PreparedList,
  page: number | undefined,
  requestHeaders: IncomingHttpHeaders,
): ListHeaders {
  const headers: ListHeaders = { etag, 'cache-control': 'no-cache' };
  if (json.length >= compressedBytesMin) headers.vary = 'accept-encoding';
  const hasNextPage = page !== undefined && total > page * productsPerPage;
  if (hasNextPage) headers.link = `<${forwardedPrefix(requestHeaders)}${productsPagePath(page + 1)}>; rel="next"`;
  return headers;
}

/**
 * Returns the path prefix under which a proxy serves the shop, or an empty string without a valid `X-Forwarded-Prefix`.
 */
function forwardedPrefix(requestHeaders: IncomingHttpHeaders): string {
  const prefix = requestHeaders['x-forwarded-prefix'];
  return typeof prefix === 'string' && pathPrefix.test(prefix) ? prefix : '';
}
