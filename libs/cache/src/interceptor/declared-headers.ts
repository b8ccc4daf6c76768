import { HEADERS_METADATA } from '@nestjs/common/constants.js';

type DeclaredHeader = readonly [name: string, value: string | (() => string)];

/** Returns the headers that `@Header` declares on a handler, with their names in lower case. */
export function declaredHeaders(handler: object): readonly DeclaredHeader[] {
  const written = (Reflect.getMetadata(HEADERS_METADATA, handler) ?? []) as readonly {
    readonly name: string;
    readonly value: string | (() => string);
  }[];
  return written.map(({ name, value }) => [name.toLowerCase(), value] as const);
}

/** Returns the `Cache-Control` value that `@Header` declares on a handler, if there is one. */
export function declaredCacheControl(handler: object): string | undefined {
  const declared = declaredHeaders(handler).findLast(([name]) => name === 'cache-control')?.[1];
  return typeof declared === 'function' ? declared() : declared;
}
