import { types } from 'node:util';

import { inspectProvider } from './inspect-provider.js';

const nestKeyMetadata = 'cache_module:cache_key';

/** The decorators of `@nestjs/cache-manager`, which may not be installed, and the options that replace them. */
export const nestDecorators = [
  { decorator: '@CacheKey', metadata: nestKeyMetadata, option: 'key' },
  { decorator: '@CacheTTL', metadata: 'cache_module:cache_ttl', option: 'ttlMs' },
] as const;

/** Whether the handler has `@CacheKey(() => undefined)`, which makes Nest's interceptor skip it. */
export function isExemptFromNestCache(handler: object): boolean {
  const key = Reflect.getMetadata(nestKeyMetadata, handler) as string | (() => unknown) | undefined;
  if (typeof key !== 'function' || key.length > 0 || types.isAsyncFunction(key)) return false;
  return inspectProvider(() => !key(), false);
}

/** Recognizes Nest's interceptor or a subclass by its methods: as a class, as an instance or in a provider's wrapper. */
export function isNestCache(step: unknown): boolean {
  return inspectProvider(() => {
    const { prototype, instance } = step as { readonly prototype?: unknown; readonly instance?: unknown };
    return [step, prototype, instance].some(
      (each) => 'trackBy' in Object(each) && 'isRequestCacheable' in Object(each),
    );
  }, false);
}
