import { Module, type DynamicModule, type FactoryProvider, type ModuleMetadata } from '@nestjs/common';

import { CALL_AUTHENTICATION, CallAuthGuard } from '../calls/call-auth.guard.js';
import type { CallAuthentication } from '../calls/call-authenticator.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { INVALIDATED_CACHE, InvalidationController } from './invalidation.controller.js';

/** The options of {@link CacheInvalidationModule}. */
export interface CacheInvalidationOptions {
  /**
   * The cache to invalidate. It usually comes from the public application in the same process:
   * `publicApp.get(CoherentCache)`.
   */
  readonly cache: CoherentCache;
  /**
   * Authenticates incoming calls, or `'none'` to disable authentication. Omit the authenticator's `verify` method if
   * the importing application already verifies every call.
   */
  readonly auth: CallAuthentication;
}

/** The options of `CacheInvalidationModule.forRootAsync`. */
export interface CacheInvalidationAsyncOptions extends Pick<ModuleMetadata, 'imports'> {
  readonly inject?: FactoryProvider['inject'];
  readonly useFactory: (...injected: never[]) => CacheInvalidationOptions | Promise<CacheInvalidationOptions>;
}

const OPTIONS = Symbol.for('@quorumkit/cache:invalidation-options');

/**
 * Adds HTTP routes that invalidate and explain cache keys:
 *
 * - `DELETE /cache/:collection/:key` invalidates one key.
 * - `DELETE /cache/:collection` invalidates a whole collection.
 * - `DELETE /cache/groups/:group` invalidates every entry in a group.
 * - `GET /cache/explain/:collection/:key` returns the {@link CacheExplanation} of a key.
 *
 * Import this module only in an internal application. In a subscriber, `callbackUrl` must point to that application's
 * listener.
 *
 * @example
 * ```ts
 * const cache = app.get(CoherentCache);
 * const internal = await NestFactory.create(CacheInvalidationModule.forRoot({ cache, auth }), { rawBody: true });
 * await internal.listen(8081, '127.0.0.1');
 * ```
 */
@Module({})
export class CacheInvalidationModule {
  /** Registers the module for the given cache. */
  static forRoot(options: CacheInvalidationOptions): DynamicModule {
    return CacheInvalidationModule.forRootAsync({ useFactory: () => options });
  }

  /** Like `forRoot`, but takes the options from a factory, which can inject other providers. */
  static forRootAsync(options: CacheInvalidationAsyncOptions): DynamicModule {
    return {
      module: CacheInvalidationModule,
      imports: options.imports ?? [],
      controllers: [InvalidationController],
      providers: [
        {
          provide: OPTIONS,
          inject: options.inject ?? [],
          useFactory: options.useFactory as FactoryProvider['useFactory'],
        },
        { provide: INVALIDATED_CACHE, inject: [OPTIONS], useFactory: ({ cache }: CacheInvalidationOptions) => cache },
        { provide: CALL_AUTHENTICATION, inject: [OPTIONS], useFactory: ({ auth }: CacheInvalidationOptions) => auth },
        CallAuthGuard,
      ],
    };
  }
}
