import { types } from 'node:util';

import { inspectProvider } from '../fast-path/inspect-provider.js';
import { isCache, type ControllerMethod } from '../fast-path/route-survey.js';

const nestKeyMetadata = 'cache_module:cache_key';

/** The decorators of `@nestjs/cache-manager`, which may not be installed, and the options that replace them. */
const nestDecorators = [
  { decorator: '@CacheKey', metadata: nestKeyMetadata, option: 'key' },
  { decorator: '@CacheTTL', metadata: 'cache_module:cache_ttl', option: 'ttlMs' },
] as const;

/** Returns a warning if a route's caching decorators do not match its interceptors. */
export function bindingAdvice(
  { name, controller, handler, options }: ControllerMethod,
  interceptors: readonly unknown[],
): string | undefined {
  const isExempt = isExemptFromNestCache(handler);
  if (!isExempt && interceptors.some(isNestCache))
    return (
      options &&
      `${name} has @Cached and the CacheInterceptor of @nestjs/cache-manager, which ignores @Cached and can serve stale responses after mutate. Bind only the CacheInterceptor of @quorumkit/cache to this route, or exempt it from the other with @CacheKey(() => undefined)`
    );
  if (!interceptors.some(isCache))
    return (
      options &&
      `${name} has @Cached, which has no effect without the CacheInterceptor of @quorumkit/cache. Add @UseInterceptors(CacheInterceptor) to the controller, or bind it globally`
    );
  const ignored = nestDecorators.filter(
    ({ metadata, option }) =>
      options?.[option] === undefined && [handler, controller].some((target) => Reflect.hasMetadata(metadata, target)),
  );
  if (isExempt || ignored.length === 0) return undefined;
  const decorators = ignored.map(({ decorator }) => decorator).join(' and ');
  const problem = options === undefined ? `is not cached, because it has only ${decorators}` : `has ${decorators}`;
  return `${name} ${problem}, which the CacheInterceptor of @quorumkit/cache ignores. Use @Cached({ ${ignored.map(({ option }) => option).join(', ')} }) instead`;
}

/** Whether the handler has `@CacheKey(() => undefined)`, which makes Nest's interceptor skip it. */
function isExemptFromNestCache(handler: object): boolean {
  const key = Reflect.getMetadata(nestKeyMetadata, handler) as string | (() => unknown) | undefined;
  if (typeof key !== 'function' || key.length > 0 || types.isAsyncFunction(key)) return false;
  return inspectProvider(() => !key(), false);
}

/** Recognizes Nest's interceptor or a subclass by its methods: as a class, as an instance or in a provider's wrapper. */
function isNestCache(step: unknown): boolean {
  return inspectProvider(() => {
    const { prototype, instance } = step as { readonly prototype?: unknown; readonly instance?: unknown };
    return [step, prototype, instance].some(
      (each) => 'trackBy' in Object(each) && 'isRequestCacheable' in Object(each),
    );
  }, false);
}
