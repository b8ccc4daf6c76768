import { randomBytes, randomUUID } from 'node:crypto';
import { untilTrue } from '../counting.js';
import { type Blog, type Reply, request } from './blog.js';

export const paths: readonly string[] = [
  ...['/articles', '/categories', '/articles/1', '/articles/2'],
  ...['/articles/1/byline', '/articles/2/byline', '/articles/3/byline'],
];

export interface Probe {
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Compares the responses of the cached instances with those of the uncached one, while no write is in flight. */
export class Comparison {
  compared = 0;
  hits = 0;
  private probes: readonly Probe[] = paths.map((path) => ({ path }));

  constructor(private readonly blog: Blog) {}

  /** While `work` runs, cached and uncached responses are compared for the requests in `probes` instead of `paths`. */
  async using(probes: readonly Probe[], work: () => Promise<void>): Promise<void> {
    const previous = this.probes;
    this.probes = probes;
    await work().finally(() => (this.probes = previous));
  }

  /**
   * Requests every path from every instance concurrently. Resolves to whether all cached instances served only hits.
   * @param after the preceding write, for the error message
   */
  async expectSame(after: string): Promise<boolean> {
    const { cached, uncached } = this.blog;
    const [expected = [], ...actual] = await Promise.all(
      [uncached, ...cached].map((url) => Promise.all(this.probes.map((probe) => send(url, probe)))),
    );
    for (const [instance, url] of cached.entries())
      for (const [offset, { path, headers = {} }] of this.probes.entries()) {
        const [reply, reference] = [actual[instance]?.[offset] as Reply, expected[offset] as Reply];
        if (reply.status >= 500 || reply.status !== reference.status || reply.body !== reference.body)
          throw new Error(
            `GET ${path} ${JSON.stringify(headers)} differs on instance ${instance} after ${after}.\n` +
              `Cached: ${JSON.stringify(reply)}\nUncached: ${JSON.stringify(reference)}\n${await this.blog.logOf(url)}`,
          );
        this.compared += 1;
        this.hits += Number(reply.isHit);
      }
    return actual.flat().every(({ isHit }) => isHit);
  }

  /** Compares cached with uncached responses until all cached instances serve only hits. Rejects if they differ. */
  async untilAllHit(after: string): Promise<void> {
    let attempt = Promise.resolve(false);
    await untilTrue(() => (attempt = this.expectSame(after)).catch(() => true));
    await attempt;
  }
}

/** Adds the headers that a proxy generates for each request. They must not prevent hits. */
function send(url: string, { path, headers }: Probe): Promise<Reply> {
  const traceparent = `00-${randomBytes(16).toString('hex')}-${randomBytes(8).toString('hex')}-01`;
  return request(url + path, { headers: { ...headers, 'x-request-id': randomUUID(), traceparent } });
}
