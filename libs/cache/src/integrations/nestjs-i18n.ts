import { variantOf, type CacheKey } from '../core/cache-key.js';

/** Where nestjs-i18n stores the language. On Fastify, its middleware and its interceptor each resolve their own. */
interface TranslatedRequest {
  i18nLang?: unknown;
  readonly raw?: { readonly i18nLang?: unknown };
}

const languagesLengthMax = 600;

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
