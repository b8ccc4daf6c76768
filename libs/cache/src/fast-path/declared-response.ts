import { HTTP_CODE_METADATA } from '@nestjs/common/constants.js';

import { declaredCacheControl, declaredHeaders } from '../interceptor/declared-headers.js';
import { headersOfHits } from './hit.js';

/** The status and headers that a handler declares with `@HttpCode` and `@Header`. */
export interface DeclaredResponse {
  readonly status: number;
  readonly contentType: string | undefined;
  /**
   * Returns the declared `Cache-Control` value. It is called for each response, because `@Header` accepts a function.
   */
  readonly cacheControl: () => string | undefined;
  /**
   * The declared headers with lower-case names, except for those that the cache sets on every hit (`headersOfHits`).
   */
  readonly headers: readonly (readonly [name: string, value: string | (() => string)])[];
}

export function declaredResponse(handler: object): DeclaredResponse {
  const status = Reflect.getMetadata(HTTP_CODE_METADATA, handler) as number | undefined;
  const headers = declaredHeaders(handler);
  const [, contentType] = headers.findLast(([name]) => name === 'content-type') ?? [];
  return {
    status: status ?? 200,
    contentType: withCharset(typeof contentType === 'function' ? contentType() : contentType),
    cacheControl: () => declaredCacheControl(handler),
    headers: headers.filter(([name]) => !headersOfHits.has(name)),
  };
}

/**
 * Returns whether the framework serializes an object as JSON under the declared content type. Fastify rejects an object
 * under any other type.
 */
export function isForJson({ contentType }: DeclaredResponse): boolean {
  return contentType === undefined || contentType.includes('json');
}

/** Adds the default charset to a content type, as Fastify does. */
function withCharset(contentType: string | undefined): string | undefined {
  return contentType === undefined || contentType.includes('charset') ? contentType : `${contentType}; charset=utf-8`;
}
