import { expect } from '@jest/globals';
import { untilTrue } from '../counting.js';
import { type Blog, request } from './blog.js';

export interface Sharers {
  /** The URL path of the first request, which creates the in-flight promise that two requests share. */
  readonly starter: string;
  /** The URL path of the second request, which awaits the shared promise after that promise's first query has ended. */
  readonly joiner: string;
}

/**
 * Makes two requests share one in-flight promise on each instance that has a cache. Neither URL path may be cached yet.
 * The response bodies are not checked, because even without a cache they may predate a write made by `whilePaused`.
 */
export async function sharePromise(
  blog: Blog,
  { starter, joiner }: Sharers,
  whilePaused?: () => Promise<void>,
): Promise<void> {
  const onEach = <T>(work: (url: string) => Promise<T>): Promise<T[]> => Promise.all(blog.cached.map(work));
  await onEach((url) => blog.post(url, '/digests/pause', {}));

  const replies = await Promise.all([
    onEach((url) => request(url + starter)),
    onEach((url) => untilTrue(() => blog.post<boolean>(url, '/digests/is-paused', {})))
      .then(whilePaused)
      .then(() => onEach((url) => request(url + joiner))),
  ]);

  for (const reply of replies.flat()) expect(reply).toMatchObject({ status: 200, isHit: false });
}
