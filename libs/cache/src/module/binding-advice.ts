import { inspectProvider } from '../integrations/inspect-provider.js';
import { isExemptFromNestCache, isNestCache, nestDecorators } from '../integrations/nestjs-cache-manager.js';
import { isCache, type ControllerMethod } from '../interceptor/route-survey.js';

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
  if (!interceptors.some((step) => isCache(step) || injectsCache(step)))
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

/** An interceptor that injects `CacheInterceptor` is assumed to call it. A request-scoped one has no instance yet. */
function injectsCache(step: unknown): boolean {
  return inspectProvider(() => {
    const { metatype, constructor } = step as { readonly metatype?: object; readonly constructor: object };
    return ((Reflect.getMetadata('design:paramtypes', metatype ?? constructor) ?? []) as readonly unknown[]).some(
      isCache,
    );
  }, false);
}
