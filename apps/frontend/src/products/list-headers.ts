import type { IncomingHttpHeaders } from 'node:http';
import { type ProductList, productsPagePath, productsPerPage, type StockList } from '@toystore/contracts';
import { compressedBytesMin } from './compressed-lists.js';
import { entityTag } from './entity-tag.js';

interface ListResponse {
  /** The catalog's response, which has its version and the total number of toys. */
  readonly list: StockList;
  /** Undefined if the client requested all toys. */
  readonly page: number | undefined;
  readonly body: ProductList;
}

type ListHeaders = Record<'etag' | 'cache-control', string> & Partial<Record<'vary' | 'link', string>>;

const pathPrefix = /^(?:\/[\w.~-]+)+$/;

/** Returns the response headers of `GET /products`. A 304 has the same headers as a 200. */
export function listHeaders({ list, page, body }: ListResponse, requestHeaders: IncomingHttpHeaders): ListHeaders {
  const json = JSON.stringify(body);
  const headers: ListHeaders = { etag: entityTag(list, json), 'cache-control': 'no-cache' };
  if (json.length >= compressedBytesMin) headers.vary = 'accept-encoding';
  const hasNextPage = page !== undefined && (list.total ?? 0) > page * productsPerPage;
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
