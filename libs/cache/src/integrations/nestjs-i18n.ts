import type { CallHandler, ExecutionContext, NestInterceptor } from '@nestjs/common';
import { EMPTY } from 'rxjs';

import { variantOf, type CacheKey } from '../core/cache-key.js';

/** Where nestjs-i18n stores the language. On Fastify, its middleware and its interceptor each resolve their own. */
interface TranslatedRequest {
  i18nLang?: unknown;
  readonly raw?: { readonly i18nLang?: unknown };
}

const languagesLengthMax = 600;

/** The class name of the global interceptor of nestjs-i18n. */
export const languageInterceptor = 'I18nLanguageInterceptor';

/** nestjs-i18n creates this object again whenever it resolves the language. */
export const languageContext = 'request.i18nContext';

/**
 * Adds the language of nestjs-i18n to the key, because a resolver may read something that the key lacks, such as a
 * cookie. Returns undefined if the language is too long to be valid.
 */
export function keyForLanguage(key: CacheKey, request: object): CacheKey | undefined {
  const { i18nLang, raw } = request as TranslatedRequest;
  if (i18nLang === undefined && raw?.i18nLang === undefined) return key;
  const languages = JSON.stringify([i18nLang, raw?.i18nLang ?? i18nLang]);
  return languages.length > languagesLengthMax ? undefined : variantOf(key, `language=${languages}`);
}

/** Resolves the language before the lookup if the global interceptor of nestjs-i18n comes after the cache. */
export class LanguageResolver {
  private readonly interceptor: NestInterceptor | undefined;

  constructor(globalInterceptors: readonly NestInterceptor[]) {
    this.interceptor = globalInterceptors.find((each) => each.constructor?.name === languageInterceptor);
  }

  isPending(context: ExecutionContext): boolean {
    return this.interceptor !== undefined && !context.switchToHttp().getRequest<TranslatedRequest>().i18nLang;
  }

  /** Sets the language on the request, and returns the handler to use in place of `next`. */
  async resolve(context: ExecutionContext, next: CallHandler): Promise<CallHandler> {
    try {
      await this.interceptor?.intercept(context, { handle: () => EMPTY });
    } catch {
      // The resolver may depend on an interceptor that has not run yet. If not, it throws again in its usual place.
      return next;
    }
    return {
      handle: () => {
        // The interceptor opens the handler's `I18nContext` only for a request that has no language yet.
        context.switchToHttp().getRequest<TranslatedRequest>().i18nLang = undefined;
        return next.handle();
      },
    };
  }
}
