export const platforms = ['Express', 'Fastify'] as const;
export const rowCounts = [1, 100] as const;

/** A configuration of `cache-server.js`. */
export interface CacheContestant {
  readonly platform: (typeof platforms)[number];
  readonly rows: (typeof rowCounts)[number];
  readonly cache: '@Cached()' | "Nest's CacheInterceptor";
}

export const cacheContestants: readonly CacheContestant[] = platforms.flatMap((platform) =>
  rowCounts.flatMap((rows): CacheContestant[] => [
    { platform, rows, cache: '@Cached()' },
    { platform, rows, cache: "Nest's CacheInterceptor" },
  ]),
);

export function titleOf({ platform, rows, cache }: CacheContestant): string {
  return `${platform}, ${rows === 1 ? 'one row' : `${rows} rows`}, ${cache}`;
}

/** Returns the JSON of a result with this number of rows. */
export function bodyOf(row: string, rows: number): string {
  return rows === 1 ? row : `[${Array<string>(rows).fill(row).join(',')}]`;
}
