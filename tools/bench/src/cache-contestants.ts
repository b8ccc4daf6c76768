/** The modes in which `cache-server.js` can serve a product. */
export const contestantTitles = {
  raw: 'raw fast path, all headers',
  hook: '@Cached({ fastPath: true }), all headers',
  interceptor: 'the default, behind a guard, all headers',
  pipeline: 'CacheInterceptor among other interceptors',
  plain: 'Nest handler behind a guard, without a cache',
  plainWithHeaders: 'the same handler, sending the same headers',
  floor: 'an interceptor behind a guard that only returns the text',
  stock: "Nest's CacheInterceptor behind a guard, LRU store",
} as const;

export type CacheContestant = keyof typeof contestantTitles;

export const cacheContestants = Object.keys(contestantTitles) as readonly CacheContestant[];
