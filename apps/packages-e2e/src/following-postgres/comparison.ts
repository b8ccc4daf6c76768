import { untilTrue } from '../counting.js';
import { type Blog, type Reply, request } from './blog.js';

export const paths: readonly string[] = [
  ...['/articles', '/categories', '/articles/1', '/articles/2'],
  ...['/articles/1/byline', '/articles/2/byline', '/articles/3/byline'],
];

/** Compares the responses of the cached instances with those of the uncached one, while no write is in flight. */
export class Comparison {
  compared = 0;
  hits = 0;

  constructor(private readonly blog: Blog) {}

  /**
   * Requests every path from every instance concurrently. Resolves to whether all cached instances served only hits.
   * @param after the preceding write, for the error message
   */
  async expectSame(after: string): Promise<boolean> {
    const { cached, uncached } = this.blog;
    const [expected = [], ...actual] = await Promise.all(
      [uncached, ...cached].map((url) => Promise.all(paths.map((path) => request(url + path)))),
    );
    for (const [instance, url] of cached.entries())
      for (const [offset, path] of paths.entries()) {
        const [reply, reference] = [actual[instance]?.[offset] as Reply, expected[offset] as Reply];
        if (reply.status >= 500 || reply.status !== reference.status || reply.body !== reference.body)
          throw new Error(
            `GET ${path} differs on instance ${instance} after ${after}.\n` +
              `Cached: ${JSON.stringify(reply)}\nUncached: ${JSON.stringify(reference)}\n${await this.blog.logOf(url)}`,
          );
        this.compared += 1;
        this.hits += Number(reply.isHit);
      }
    return actual.flat().every(({ isHit }) => isHit);
  }

  /** Compares until every path is a hit on every cached instance. A difference fails it, even if the next would match. */
  async untilAllHit(after: string): Promise<void> {
    let attempt = Promise.resolve(false);
    await untilTrue(() => (attempt = this.expectSame(after)).catch(() => true));
    await attempt;
  }
}
